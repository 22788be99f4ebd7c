package helm

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
)

// quotable is what helm may quote in its errors and warnings about a chart.
type quotable struct {
	// Documents are the texts of the chart's own values, and of those that it is given.
	Documents [][]byte
	// Flags are arguments such as --set=KEY=VALUE.
	Flags []string
	// Objects are those that the function lookup can find.
	Objects []api.Object
	// Names are not confidential, even if a value equals one.
	Names []string
}

// helmQuotations are from Helm's coalesce.go, pkg/engine, pkg/strvals and pkg/cli/values.
var helmQuotations = []freetext.Quotation{
	`((?:with non table for \S+|non-table value) )\(.*\)`,
	`(cannot parse template ".*": template: \S+ [^"\n]*").*(")`,
	`(type mismatch on \S+ ).*`,
	`(failed parsing --set\S* data:? ).*`,
}

// Redact hides the values in a message of helm, as a report hides those of Secrets. A template can put any of them into a Secret.
func (v quotable) Redact(message string) string {
	var known freetext.Secrets
	for _, text := range v.Documents {
		known.AddValues(text)
	}
	for _, flag := range v.Flags {
		name, assignment, _ := strings.Cut(flag, "=")
		known.AddAssignments(name, assignment)
		known.AddAssignments(name, strings.ReplaceAll(assignment, `\`, ""))
	}
	for _, o := range v.Objects {
		if secret, ok := o.(*corev1.Secret); ok {
			known.AddSecret(secret)
		}
	}
	for _, name := range v.Names {
		known.AddName(name)
	}
	return known.RedactMessage(message, helmQuotations...)
}
