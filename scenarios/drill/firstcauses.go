package drill

import (
	"context"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/sim"
)

// traceFirstRun gives a first run that has failed the causes and fixes that the command run finds. That needs the same cluster, so a
// drill that has adapted it, or that deploys a change, keeps the recorded obstacles.
func (d *drill) traceFirstRun(ctx context.Context) {
	o, report := &d.options, d.result.NotReady
	isAdapted := d.isImported() || d.enlarged > 0 || d.secondNodes
	if !o.TryFixes || o.Batch.Split.Sharding() || o.change != nil || isAdapted {
		return
	}
	_, err := batch.Guard(batch.Label{Repeat: o.Repeat}, func(func(*sim.Simulation)) (*reports.Report, error) {
		scenarios.TraceCauses(ctx, d.scenario, scenarios.Options{Seed: o.Seed, Repeat: o.Repeat, GetFlags: o.GetFlags}, report)
		return report, nil
	})
	if err != nil {
		report.AddNote(reports.Note{Kind: reports.Skipped, Code: reports.CodeNotTraced, Message: err.Error()})
	}
	traced := report.Findings()
	for _, f := range d.tally.Findings {
		isSame := func(other reports.Finding) bool { return other.Key() == f.Key() && other.Object == f.Object }
		if i := slices.IndexFunc(traced, isSame); i >= 0 {
			f.Cause, f.Place, f.Related = traced[i].Cause, traced[i].Place, traced[i].Related
		}
	}
}
