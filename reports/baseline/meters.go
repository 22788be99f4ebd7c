package baseline

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
)

// meters returns the counts of metered programs. A longer run does not excuse them, because a slower program makes its run longer.
func meters(r *reports.Report) (all []Metric) {
	for _, p := range r.Metered() {
		add := func(what string, count uint64) {
			all = append(all, Metric{Name: what + " of " + p.Name, Value: float64(count), Better: Lower, driver: withPods})
		}
		add("instructions", p.Instructions)
		add("allocations", p.Allocations)
		add("allocated bytes", p.Bytes)
	}
	return all
}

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
