package benchmark

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
)

// A Check names a kind of check by which the tool could fail a benchmark, such as "alerts". It has neither spaces nor commas, because
// users list checks in a flag.
type Check string

// AllChecks in Benchmark.Accepted stands for every check.
const AllChecks Check = "all"

// NotChecked records that a check was not made. The run is then not decided, unless the user has accepted that.
func (r *Run) NotChecked(c Check) {
	if !slices.Contains(r.unchecked, c) {
		r.unchecked = append(r.unchecked, c)
	}
}

// notChecked returns the checks that were not made, in two lists.
func (r *Run) notChecked() (open, accepted []string) {
	all := slices.Concat(r.Benchmark.Unchecked, r.unchecked)
	slices.Sort(all)
	for _, c := range slices.Compact(all) {
		if slices.Contains(r.Benchmark.Accepted, c) || slices.Contains(r.Benchmark.Accepted, AllChecks) {
			accepted = append(accepted, string(c))
		} else {
			open = append(open, string(c))
		}
	}
	return open, accepted
}

func (r *Run) reportUnchecked(report *reports.Report) {
	open, accepted := r.notChecked()
	if list := strings.Join(open, ","); list != "" {
		const name = "checks that were not made"
		report.Measures = append(report.Measures, reports.Measure{
			ID: name, Metric: name, Bound: "none", Verdict: reports.NotSeen,
			Message: fmt.Sprintf("not checked: %s. The benchmark's verdict depends on that; to go without, add --accept-unchecked %s", strings.Join(open, ", "), list),
			Problem: &reports.Problem{Code: reports.CodeNotChecked, Reason: reports.Reason(list)},
		})
	}
	if list := strings.Join(accepted, ", "); list != "" {
		report.AddNote(reports.Note{Kind: reports.Accepted, Code: reports.CodeNotChecked, Subject: list, Message: "accepted as not checked: " + list})
	}
	for _, c := range r.Benchmark.Accepted {
		if c != AllChecks && !slices.Contains(accepted, string(c)) {
			report.AddNote(reports.Note{
				Kind: reports.Remark, Code: codeNothingAccepted, Subject: string(c), Message: fmt.Sprintf("--accept-unchecked %s has no effect on this run", c),
			})
		}
	}
}

const codeNothingAccepted reports.Code = "nothing-accepted"
