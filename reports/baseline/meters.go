package baseline

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
)

// noteNewMeters names the programs that only the later runs meter. If only the baseline meters one, its missing counts fail the comparison.
func (s *Scenario) noteNewMeters(pairs []pair) {
	var names []string
	for _, p := range pairs {
		for _, program := range p.after.Metered() {
			if !slices.ContainsFunc(p.before.Metered(), func(earlier reports.MeteredProgram) bool { return earlier.Name == program.Name }) {
				names = appendNew(names, program.Name)
			}
		}
	}
	if len(names) > 0 {
		text := "needs a new baseline (--json): the baseline did not meter " + strings.Join(names, ", ") +
			", so its counts are not compared, and metering itself makes latencies longer"
		s.note(reports.Skipped, codeFiguresNotCompared, text)
	}
}
