package judges

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster/invariants"
	"github.com/fauxkube/fauxkube/reports"
)

// CoverageFigures returns a row for each check of a run that took the time total.
func CoverageFigures(checks []invariants.Coverage, total time.Duration) (all []reports.CheckCoverage) {
	if total == 0 {
		return nil
	}
	for _, c := range checks {
		row, paused := reports.CheckCoverage{Guarantee: reports.Guarantee(c.Guarantee)}, time.Duration(0)
		for _, p := range c.Pauses {
			paused += p.Duration
			row.Pauses = append(row.Pauses, reports.CheckPause{Reason: reports.Reason(p.Reason), Seconds: p.Duration.Seconds()})
		}
		row.JudgedShare = float64(total-paused) / float64(total)
		all = append(all, row)
	}
	return all
}
