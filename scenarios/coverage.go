package scenarios

import (
	"time"

	"github.com/fauxkube/fauxkube/reports"
)

// reportCoverage adds for how much of the run each check was judging. The checks of a run on the store alone never pause.
func (r *run) reportCoverage(report *reports.Report) {
	total := r.simulation.Now().Duration()
	if r.store != nil || total == 0 {
		return
	}
	var all []reports.CheckCoverage
	for _, c := range r.cluster.Coverage() {
		row, paused := reports.CheckCoverage{Guarantee: reports.Guarantee(c.Guarantee)}, time.Duration(0)
		for _, p := range c.Pauses {
			paused += p.Duration
			row.Pauses = append(row.Pauses, reports.CheckPause{Reason: reports.Reason(p.Reason), Seconds: p.Duration.Seconds()})
		}
		row.JudgedShare = float64(total-paused) / float64(total)
		all = append(all, row)
	}
	report.SetChecks(all)
}
