package scenarios

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins"
	"github.com/fauxkube/fauxkube/scenarios/causes/suspects"
	"github.com/fauxkube/fauxkube/scenarios/causes/variation"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
)

// experiment is a run that repeats a failed one with a variation. The zero value is an ordinary run.
type experiment struct {
	variation.Variation
	// before has the steps of the failed run, by their IDs.
	before map[string]reports.Step
	// least is for how long the run lasts at least, so that it cannot pass by ending before the time of the failure.
	least time.Duration
}

// experimentAfter returns an experiment that changes nothing yet.
func experimentAfter(failed *reports.Report) experiment {
	e := experiment{before: map[string]reports.Step{}}
	for _, s := range failed.Timeline {
		e.before[s.ID] = s
	}
	for _, f := range failed.Findings() {
		if f.Code == reports.CodeExpectationViolated && f.At != nil {
			e.least = max(e.least, inDuration(*f.At))
		}
	}
	if failed.Lead().Source == reports.SourceObject {
		e.least = inDuration(failed.SimulatedSeconds)
	}
	return e
}

func inDuration(seconds float64) time.Duration { return time.Duration(seconds * float64(time.Second)) }

// run returns a partial report if the run takes more than a number of events.
func (e experiment) run(ctx context.Context, s *Scenario, o Options, events uint64) (*reports.Report, error) {
	s, err := e.Scenario(s)
	if err != nil {
		return nil, err
	}
	o.Seed += e.SeedOffset
	o.experiment = &e
	x, err := Start(s, o)
	if err != nil {
		return nil, err
	}
	defer x.Close()
	err = x.advance(ctx, func() (sim.Time, bool) { return x.simulation.Now(), x.ended || x.simulation.Steps() >= events })
	if err != nil {
		return nil, err
	}
	return x.Report(), nil
}

// begin keeps a run going for the least time. e may be nil.
func (e *experiment) begin(r *run) {
	if e == nil || e.least == 0 {
		return
	}
	r.lifts++
	r.simulation.World().After(e.least, func() {
		r.lifts--
		r.endIfDone()
	})
}

// waitSlack is how much longer than in the failed run a step may wait if other steps are left out.
const waitSlack = 10 * time.Second

// vary returns a step as the experiment has it. If steps are left out, the others may wait for something that never comes, or undo
// something that was not done. They may then fail, and the run goes on. e may be nil.
func (e *experiment) vary(planned *steps.Planned) *steps.Planned {
	if e == nil || len(e.Skips) == 0 {
		return planned
	}
	varied, fields, before := *planned, *planned.Step, e.before[planned.ID]
	varied.Step, varied.Operation = &fields, e.operationOf(planned)
	if before.Verdict != reports.Held {
		return &varied
	}
	if _, sends := planned.Operation.(steps.Sender); !sends { // With mayFail, lost requests would be no finding.
		fields.MayFail = true
	}
	if !varied.Disturbs() {
		limit := format.Duration(e.lengthOf(planned.ID) + waitSlack)
		fields.Within = min(cmp.Or(fields.Within, limit), limit)
	}
	return &varied
}

func (e *experiment) operationOf(s *steps.Planned) steps.Operation {
	if slices.Contains(e.Skips, variation.Skip{Step: s.ID}) {
		return steps.LeftOut{Length: e.lengthOf(s.ID), Instead: e.Instead}
	}
	all, isKubectl := s.Operation.(steps.Commands)
	if !isKubectl {
		return s.Operation
	}
	var kept steps.Commands
	for i, c := range all {
		if !slices.Contains(e.Skips, variation.Skip{Step: s.ID, Command: i + 1}) {
			kept = append(kept, c)
		}
	}
	return kept
}

// lengthOf returns how long a step has taken in the failed run.
func (e *experiment) lengthOf(id string) time.Duration {
	if s := e.before[id]; s.Started != nil && s.Ended != nil {
		return inDuration(*s.Ended - *s.Started)
	}
	return 0
}

// delayOf returns how long a step that is due has to wait. Leaving out one step must not make the others earlier. e may be nil.
func (e *experiment) delayOf(id string, now time.Duration) time.Duration {
	if e == nil {
		return 0
	}
	if began := e.before[id].Started; len(e.Skips) > 0 && began != nil {
		return max(inDuration(*began)-now, 0).Truncate(time.Millisecond) + e.Delay(id)
	}
	return e.Delay(id)
}

// changes returns the variation. e may be nil.
func (e *experiment) changes() variation.Variation {
	if e == nil {
		return variation.Variation{}
	}
	return e.Variation
}

// scene describes a failed run for its experiments.
func (r *run) scene(s *Scenario, report *reports.Report) (scene suspects.Scene, err error) {
	tracer := r.tracer(nil)
	scene = suspects.Scene{Report: report, Redact: r.redactor()}
	for _, step := range r.steps {
		if !step.HasBegan {
			continue
		}
		described := steps.DescribeStep(step.Step, scene.Redact)
		lines, _ := step.Operation.(steps.Commands)
		jobs, _ := step.Do.(steps.Jobs)
		scene.Steps = append(scene.Steps, &suspects.Step{
			ID: step.ID, Title: described.Title, What: step.Operation.String(), Kind: steps.KindOfStep(step.Step), IsFault: described.Fault,
			Began: *r.seconds(step.Began), Commands: lines, Actions: tracer.Actions(step.ID), IsDisturbance: step.Disturbance,
			WithoutPodGroups: jobs.WithoutPodGroups,
		})
	}
	slices.SortStableFunc(scene.Steps, func(a, b *suspects.Step) int { return cmp.Compare(a.Began, b.Began) })
	scene.Settings, err = variation.Settings(s)
	return scene, err
}

// describeFailure returns what a run has recorded about one of its findings.
func (r *run) describeFailure(t *origins.Tracer, f *reports.Finding) suspects.Failure {
	failure := suspects.Failure{Finding: *f, Chain: api.Deref(r.traceFinding(t, f), origins.Result{})}
	if f.Cause.Kind == reports.CauseWait && failure.Chain.Cause.Basis == reports.ByRefusal {
		failure.Chain.Story = nil // The refusal was over.
	}
	if f.Code == reports.CodeRequestsFailed || f.Code == reports.CodeRequestsUnsent {
		failure.Traffic = []string{f.Subject}
	}
	if program := planning.ExpressionOf(r.plan, f); program != nil {
		failure.Reads = program.Found.Calls()
		for _, call := range program.Requests {
			failure.Traffic = append(failure.Traffic, call.Step)
		}
	}
	return failure
}
