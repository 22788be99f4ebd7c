package drill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// errDecided ends the trials for Options.StopAtFailure.
var errDecided = errors.New("a trial has failed")

// try runs the trials, after those of the drill without the change if before is not nil. It counts the results in the order of the
// trials, so that they do not depend on which run ends first, and so that the baseline is complete when it is needed.
func (d *drill) try(ctx context.Context, before *drill) error {
	if len(d.plan) == 0 {
		if d.needsTrials() {
			d.nothingTried()
		}
		return nil
	}
	if d.options.Batch.Split.OfOtherBuild() {
		return d.takeParts(before)
	}
	if d.triesOldLater() {
		return d.tryNewFirst(ctx)
	}
	jobs := d.plan
	if before != nil {
		jobs = slices.Concat(before.plan, d.plan)
	}
	d.progress(0, len(jobs))
	o := d.options.Batch
	o.Jobs = cmp.Or(o.Jobs, 1)
	if o.Shard.Of > 1 {
		d.cluster.OfAllShards = len(jobs)
	}
	results, done, counted := make([]*trialResult, len(jobs)), 0, 0
	notes, err := batch.Run(ctx, o, jobs, func(ctx context.Context, t trial) (trialResult, error) { return t.run(ctx) },
		func(i int, r trialResult, err error) error {
			if err != nil {
				return fmt.Errorf("%s %s: %w", jobs[i].Name, jobs[i].Target, err)
			}
			results[i], done = &r, done+1
			for d.progress(done, len(jobs)); counted < len(jobs) && results[counted] != nil; counted++ {
				if jobs[counted].drill.count(&jobs[counted], results[counted]); d.options.StopAtFailure && d.hasFailed() {
					return errDecided
				}
			}
			return nil
		})
	d.result.Notes = append(d.result.Notes, notes...)
	if errors.Is(err, errDecided) {
		if left := len(jobs) - counted - 1; left > 0 {
			d.cutShort(left, "the drill had already failed")
		}
		return nil
	}
	for i := counted; i < len(jobs) && (before == nil || counted >= len(before.plan)); i++ {
		if results[i] != nil {
			d.count(&jobs[i], results[i])
		}
	}
	if err != nil {
		d.stopped(len(d.plan))
	}
	return err
}

// hasFailed reports whether the trials so far fail the drill.
func (d *drill) hasFailed() bool {
	return slices.ContainsFunc(d.tally.Findings, func(f *reports.Tallied) bool { return f.Excuse == "" }) ||
		slices.ContainsFunc(d.weaknesses, func(w weakness) bool { return w.fails() })
}

func (d *drill) nothingTried() {
	d.add(reports.Finding{Source: reports.SourceRun, Code: CodeNothingTried, Message: "nothing was tried: no workload can be drilled", Undecided: true})
}

// requireNodeLoss keeps a drill from holding if its whole plan has no loss of a node. A shard with a verdict of its own only warns.
func (d *drill) requireNodeLoss() {
	const why = "no ready node runs a workload that could move to another"
	switch {
	case !d.lacksNodeLoss || d.result.Trials == 0 || d.hasFailed() || !d.needsTrials():
	case d.options.Batch.Shard.Of > 1:
		d.result.leaveOut(nodeLoss, why)
	default:
		message := "no loss of a node was tried: " + why
		d.add(reports.Finding{Source: reports.SourceRun, Code: CodeNothingTried, Message: message, Undecided: true})
	}
}

// stopped records that an error has ended the trials.
func (d *drill) stopped(planned int) {
	d.result.partial = true
	d.add(reports.Finding{
		Source: reports.SourceRun, Code: reports.CodeStopped, Undecided: true,
		Message: fmt.Sprintf("the drill stopped after %d of %s", d.result.Trials, units.Count(planned, "trial")),
	})
}

// addNotes adds the notes of a trial's run. Those about saturation get the trial's name, because their times are of that run.
func (d *drill) addNotes(kind, target string, notes []reports.Note) {
	for _, n := range notes {
		if n.Code == reports.CodeRepeatUnchecked { // The first run has checked whether real controllers repeat.
			continue
		}
		if n.Code == reports.CodeSaturated {
			n.Message += fmt.Sprintf("; trial: %s (%s)", kind, target)
		}
		d.tally.AddNote(n)
	}
}

// addAll adds the findings of a trial's run.
func (d *drill) addAll(kind, target string, findings []reports.Finding) {
	for _, f := range findings {
		if d.options.change.had(&f) {
			continue
		}
		f.Details = append(f.Details, fmt.Sprintf("trial: %s (%s)", kind, target))
		d.add(f, trialKinds[kind])
	}
}

// count adds the result of a trial, and judges it.
func (d *drill) count(planned *trial, r *trialResult) {
	d.addNotes(planned.Name, planned.Target, slices.Concat(r.Saturated, r.Notes))
	c, t := d.cluster, planned.Trial
	d.result.Trials++
	if d.addAll(t.Name, t.Target, r.Findings); r.Aborted {
		d.result.leaveOut(t.Name+" ("+t.Target+")", "its run ended early")
		return
	}
	t.Lost, t.Added, t.ControlPlaneDown, t.Seconds = r.Lost, r.Added, r.ControlPlaneDown, r.Watched.Seconds()
	c.Covered += 1 + len(t.Equivalent)
	for _, h := range d.inScope(r.Hits) {
		w, o := d.inventory.workloads[h.Workload], h.Outcome
		o.watched, o.obstacle, o.avoidable = h.Watched, h.Cause, h.Avoidable
		o.recorded = h.Recorded
		o.collateral = h.Collateral
		o.MajorityLost = o.Lowest < w.Replicas && w.quorum.losesMajority(t.Kind, t.Kind == PoolLoss && d.pools[t.Target].Spot, t.Lost)
		simulated := o
		if t.Kind.loses() && !t.Total && !t.ControlPlaneDown { // Otherwise the pods are not evicted, or not all at once.
			w.gate.correct(&o, w.Replicas)
		}
		if o == simulated { // Otherwise a chart would contradict the outcome.
			d.result.courses[courseOf(&o, w.Name)] = h.Course
		}
		harms := harmsOf(o, w.Replicas)
		t.Victims = append(t.Victims, Victim{Workload: w.Name, Replicas: w.Replicas, Outcome: o, Harm: slices.MaxFunc(harms, compareHarms), Moves: h.Moves})
	}
	slices.SortStableFunc(t.Victims, func(a, b Victim) int { return compareHarms(b.Harm, a.Harm) })
	c.Trials, c.Blockers = append(c.Trials, t), append(c.Blockers, r.Blockers...)
	if u := r.Upgrade; u != nil {
		c.Upgrades = append(c.Upgrades, *u)
		if u.Unfinished != "" && !d.baseline.hadUnfinished(u.Pool) {
			d.addAll(t.Name, t.Target, []reports.Finding{unfinished(t.Kind, u)})
		}
	}
	for i := range t.Victims {
		d.judgeVictim(&t, &t.Victims[i], r.Blockers)
	}
}

// unfinished returns the finding for a drain or an upgrade that did not finish.
func unfinished(kind TrialKind, u *Upgrade) reports.Finding {
	if kind == Drain {
		return reports.Finding{Source: reports.SourceStep, Code: reports.CodeStepFailed, Subject: "trial", Object: "step trial", Message: "the drain of " + u.Pool + " did not finish: " + u.Unfinished}
	}
	return reports.Finding{Source: reports.SourceRun, Code: CodeUpgradeUnfinished, Subject: u.Pool, Object: "pool " + u.Pool, Message: "the upgrade of the pool " + u.Pool + " does not finish: " + u.Unfinished}
}
