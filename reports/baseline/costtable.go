package baseline

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
)

// codeOtherCosts is the code of the note that the baseline has another cost table.
const codeOtherCosts reports.Code = "other-cost-table"

const otherCostsFormat = "The baseline has another cost table, so latencies and CPU times may differ for that reason alone: " +
	"it is %s, and was %s"

// compareCostTables adds a sentence to OtherCosts unless all runs of a scenario have the table of the baseline's.
func (r *Result) compareCostTables(before, after []*reports.Report) {
	for _, run := range after {
		earlier := find(before, run.Seed)
		if earlier == nil || earlier.CostTable.Same(run.CostTable) {
			continue
		}
		r.OtherCosts = appendNew(r.OtherCosts, fmt.Sprintf(otherCostsFormat, run.CostTable, earlier.CostTable))
	}
}

// withOtherCosts returns a failure's message after what is known about other cost tables.
func (r *Result) withOtherCosts(failures []string) []string {
	if len(failures) == 0 || len(r.OtherCosts) == 0 {
		return failures
	}
	return slices.Concat([]string{strings.Join(r.OtherCosts, ". ") + ". " + failures[0]}, failures[1:])
}
