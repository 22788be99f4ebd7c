package cli

import (
	"encoding/json"

	"github.com/itchyny/gojq"
	"github.com/rogpeppe/go-internal/testscript"
)

// jqHelpers may be used in the expressions of scripts. findings, codes and notes read a file of --findings.
// near allows a difference of 2 %.
const jqHelpers = `
	def findings: [.subjects[].findings[]];
	def codes: [findings[].code] | unique;
	def notes: [.notes[]?.code, .subjects[].notes[]?.code] | unique;
	def near($want): (tonumber - $want | fabs) <= 0.02 * ($want | fabs);
`

// checkJSON is the script command `json FILE EXPRESSION`. The expression must have at least one result, and each must be true.
func checkJSON(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: json FILE EXPRESSION")
	}
	query, err := gojq.Parse(jqHelpers + args[1])
	ts.Check(err)
	var document any
	ts.Check(json.Unmarshal([]byte(ts.ReadFile(args[0])), &document))
	results := query.Run(document)
	result, more := results.Next()
	if !more {
		ts.Fatalf("the expression has no result")
	}
	for ; more; result, more = results.Next() {
		if holds, _ := result.(bool); !holds {
			ts.Fatalf("got %v, want true; %s begins with:\n%.4000s", result, args[0], ts.ReadFile(args[0]))
		}
	}
}
