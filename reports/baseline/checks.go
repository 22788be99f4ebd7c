package baseline

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
)

const codeChecksChanged reports.Code = "checks-changed"

// noteChangedChecks names the expectations and measures of the baseline that the scenario no longer has in that form.
func (s *Scenario) noteChangedChecks(pairs []pair) {
	var names []string
	for _, p := range pairs {
		for _, was := range p.before.Expectations {
			isSame := func(e reports.Expectation) bool { return e.Kind == was.Kind && e.Text == was.Text }
			if !slices.ContainsFunc(p.after.Expectations, isSame) {
				names = appendNew(names, "“"+was.Title()+"”")
			}
		}
		for _, was := range p.before.Measures {
			isSame := func(m reports.Measure) bool { return m.Metric == was.Metric && m.Bound == was.Bound }
			if !slices.ContainsFunc(p.after.Measures, isSame) {
				names = appendNew(names, was.Title())
			}
		}
	}
	if len(names) > 0 {
		s.note(reports.Skipped, codeChecksChanged, "the change removes or edits these checks: "+nameList(names))
	}
}
