package drill

import (
	"context"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// A trial of the old version matters only if the same kind of trial has harmed the new one. Most changes therefore need few of them.

// triesOldLater reports whether the trials of the old version can wait for those of the new one. Parts and journals number all trials.
func (d *drill) triesOldLater() bool {
	return d.hasOldVersion() && d.options.Batch.Split == nil && d.options.Batch.Journal == ""
}

// tryNewFirst is try for such a drill.
func (d *drill) tryNewFirst(ctx context.Context) error {
	results, err := d.runAll(ctx, d.plan)
	if err != nil {
		d.stopped(len(d.plan))
		return err
	}
	old := d.options.change.before
	needed := slices.DeleteFunc(slices.Clone(old.plan), func(t trial) bool {
		return !slices.ContainsFunc(results, func(r trialResult) bool { return d.isComparedWith(&r, &t) })
	})
	before, err := d.runAll(ctx, needed)
	if err != nil {
		d.stopped(len(d.plan))
		return err
	}
	for i := range needed {
		old.count(&needed[i], &before[i])
	}
	for i := range d.plan {
		d.count(&d.plan[i], &results[i])
	}
	return nil
}

func (d *drill) runAll(ctx context.Context, trials []trial) ([]trialResult, error) {
	o := d.options.Batch
	o.Jobs = max(o.Jobs, 1)
	results, done := make([]trialResult, len(trials)), 0
	d.progress(0, len(trials))
	notes, err := batch.Run(ctx, o, trials, func(ctx context.Context, t trial) (trialResult, error) { return t.run(ctx) },
		func(i int, r trialResult, err error) error {
			if err != nil {
				return fmt.Errorf("%s %s: %w", trials[i].Name, trials[i].Target, err)
			}
			results[i], done = r, done+1
			d.progress(done, len(trials))
			return nil
		})
	d.result.Notes = append(d.result.Notes, notes...)
	return results, err
}

func (d *drill) progress(done, of int) {
	if d.options.Progress != nil {
		d.options.Progress(done, of)
	}
}

// isComparedWith reports whether judging a result may look at a trial of the old version. It follows isWorse.
func (d *drill) isComparedWith(r *trialResult, old *trial) bool {
	kind := old.Kind
	if r.Of.Kind == kind && (len(r.Findings) > 0 || r.Upgrade != nil && r.Upgrade.Unfinished != "") {
		return true
	}
	if scope := d.options.scope; scope != nil && !old.concerns(scope) {
		return false
	}
	return slices.ContainsFunc(d.inScope(r.Hits), func(h hit) bool {
		w := d.inventory.workloads[h.Workload]
		isHarmed := !h.Recovered || h.Blocked || h.AfterRepair || h.WithoutRoom > 0 || h.Lowest == 0 || w.quorum.needsMajority
		isHarmed = isHarmed || h.LostRequests > 0 && kind.loses() && d.baseline.isScaledDown(w)
		losesRequests := h.Avoidable != avoidable{} && !r.Of.Kind.loses()
		return d.baseline.has(w) && (isHarmed && r.Of.Kind == kind || losesRequests && !kind.loses())
	})
}
