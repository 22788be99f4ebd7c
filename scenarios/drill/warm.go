package drill

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/webhooks"
	"github.com/fauxkube/fauxkube/scenarios/judges"
)

// A cold trial repeats the first run up to drill.begins. A warm one begins with a checkpoint that the first run has taken at that time.

// leastWarmPods is the number of pods below which a warm start saves only hundredths of a second. The control plane's pods count too.
const leastWarmPods = 50

// errNotResumed ends a warm run whose cluster is not as it was at the checkpoint.
var errNotResumed = errors.New("the warm start has failed")

// finishFirstRun is Execution.Finish, and sets the checkpoint if trials can start warm.
func (d *drill) finishFirstRun(ctx context.Context, run *scenarios.Execution) (*reports.Report, error) {
	var taken time.Duration
	for !d.options.Full && !run.Ended() {
		next := d.begins
		if next <= run.Now() {
			next = run.Now() + pause // No rearrangement can lead to an earlier time.
		}
		if err := run.RunUntil(ctx, scenarios.At(next)); err != nil && !run.Ended() {
			return nil, err
		}
		if taken < d.begins && d.begins <= run.Now() {
			taken = run.Now()
			d.checkpoint = d.checkpointOf(run)
		}
	}
	report, err := run.Finish(ctx)
	if err != nil || taken < d.begins || !report.Held() {
		d.checkpoint = nil
		return report, err
	}
	d.firstFigures = report.Cluster
	return report, nil
}

// checkpointOf returns nil if trials should start cold.
func (d *drill) checkpointOf(run *scenarios.Execution) *cluster.Checkpoint {
	if run.Cluster().Store().Count(api.Pods) < leastWarmPods && !d.options.warmAtAnySize {
		return nil
	}
	checkpoint, err := run.Checkpoint()
	if err != nil {
		return nil
	}
	return checkpoint
}

// run carries out the trial. The judges of a warm run have not seen the steps, so a cold run decides if they find anything.
func (t trial) run(ctx context.Context) (trialResult, error) {
	if t.drill.checkpoint == nil {
		return t.runFrom(ctx, nil)
	}
	result, err := t.runFrom(ctx, t.drill.checkpoint)
	if ctx.Err() == nil && (errors.Is(err, errNotResumed) || result.Aborted || len(result.Findings) > 0) {
		return t.runFrom(ctx, nil)
	}
	result.Notes = slices.DeleteFunc(result.Notes, isAboutUnused)
	return result, err
}

// scenarioOfTrials returns the scenario of a trial that begins with a checkpoint, or of a cold one if that is nil.
// A cold trial has the expectations of the first run. Without their timers, its pods may come to other nodes than the plan assumes.
func (d *drill) scenarioOfTrials(from *cluster.Checkpoint) *scenarios.Scenario {
	s := *d.scenario
	s.Spec.Steps = d.stepsOfTrials()
	isLeftOut := func(name string) bool {
		hasName := func(step format.Step) bool { return step.Name == name }
		return slices.ContainsFunc(d.scenario.Spec.Steps, hasName) && !slices.ContainsFunc(s.Spec.Steps, hasName)
	}
	s.Spec.Expect = slices.DeleteFunc(slices.Clone(s.Spec.Expect), func(e format.Expectation) bool {
		return from != nil || slices.ContainsFunc([]string{e.After.Step, e.From.Step, e.Until.Step}, isLeftOut)
	})
	return &s
}

// isAboutUnused reports whether a note says that a run has not used something. The steps may have, so only the first run can tell.
func isAboutUnused(n reports.Note) bool {
	return slices.Contains([]reports.Code{webhooks.CodeIdle, "policy-unused", "images-unused", "description-unused"}, n.Code)
}

// addImagesOfSteps completes the lists of images of a warm run, so that its notes are not shorter copies of those of the first run.
func (a *attempt) addImagesOfSteps(c *reports.Cluster) {
	if a.cluster.Topology().Checkpoint == nil {
		return
	}
	first := &a.drill.firstFigures
	c.DefaultImages = judges.WithTags(slices.Concat(first.DefaultImages, c.DefaultImages))
	c.AssumedExits = judges.WithTags(slices.Concat(first.AssumedExits, c.AssumedExits))
	c.AssumedUsage = judges.WithTags(slices.Concat(first.AssumedUsage, c.AssumedUsage))
}

// reachBeginning runs the cluster until the trial can begin.
func (a *attempt) reachBeginning(ctx context.Context) error {
	checkpoint := a.cluster.Topology().Checkpoint
	if checkpoint == nil {
		return a.run.RunUntil(ctx, scenarios.At(a.drill.begins))
	}
	if err := a.run.RunUntil(ctx, scenarios.At(0)); err != nil {
		return err
	}
	if err := checkpoint.Verify(a.cluster); err != nil {
		return errors.Join(errNotResumed, err)
	}
	return nil
}
