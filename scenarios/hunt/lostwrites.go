package hunt

import (
	"context"
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
	"github.com/fauxkube/fauxkube/sim"
)

// tryKeepingWrites repeats the trial with disks that keep all writes, because a loss of power also kills, restarts and delays.
func (q *inquiry) tryKeepingWrites(ctx context.Context, d *diagnosis, losses []containers.PowerLoss) {
	var control *reports.Report
	hasLost := len(d.finding.PowerLosses) > 0 && slices.ContainsFunc(losses, func(l containers.PowerLoss) bool { return len(l.Lost) > 0 })
	if hasLost && q.Experiments && !q.floods && q.Trial.Origin.Replay == "" {
		keepWrites := func(c *cluster.Cluster) { c.Containers().KeepUnsyncedWrites() }
		o := scenarios.Options{Seed: q.Trial.Seed, NoExperiments: true, Placed: keepWrites}
		report, err := batch.Guard(trials.Label(q.Trial), func(func(*sim.Simulation)) (*reports.Report, error) {
			return scenarios.Run(ctx, q.scenario, o)
		})
		if err == nil { // An error must not cost the finding.
			control = report
		}
	}
	d.judgeWrites(control, q.Finding)
	q.LostWrites = d.finding.PowerLosses
}

// judgeWrites keeps the lost writes only if the run without them has no finding at all. control is nil if there was no such run.
func (d *diagnosis) judgeWrites(control *reports.Report, f *findings.Finding) {
	if control != nil && len(control.Findings()) == 0 {
		d.writes = sheet.Fact{Label: "confirmed", Text: "the failure is gone if the disks keep the unsynced writes", Whole: true}
		return
	}
	d.finding.PowerLosses = nil
	isSame := func(other reports.Finding) bool { return f.Same(findings.Of(&other)) }
	if control != nil && slices.ContainsFunc(control.Findings(), isSame) {
		d.writes = sheet.Fact{Label: "ruled out", Text: "the failure remains if the disks keep the unsynced writes", Whole: true}
	}
}
