package shrink

import (
	"context"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
)

// NeededSteps returns the IDs of the faults and operations without which the failure is gone. Each is left out in one more run, because
// shrinking also keeps a step if it runs out of attempts, or if the failure only gets later or another cause without it.
func NeededSteps(s *Shrunk, ctx context.Context, r trials.Runner) (needed []string, err error) {
	if s.Unsure || s.Of > 0 { // A single run shows nothing about a trial that does not repeat.
		return nil, nil
	}
	for i, step := range timeline.WithIDs(trials.MustDecode(s.Trial)) {
		if !trials.IsTrigger(s.Trial, &step) {
			continue
		}
		control := s.withoutStep(i)
		if control == nil {
			continue
		}
		result, err := trials.RunOne(ctx, r, control)
		if err != nil {
			return nil, err
		}
		if RulesOut(result, s.Finding) {
			needed = append(needed, step.ID)
		}
	}
	return needed, nil
}

// withoutStep returns the trial without the step at an index. It returns nil if that would also remove an expectation, another of the
// scenario's own steps, or the step that has failed.
func (s *Shrunk) withoutStep(index int) *trials.Trial {
	scenario := trials.MustDecode(s.Trial)
	scenario.Spec.Steps = timeline.WithIDs(scenario)
	before, failed := scenario.Spec, findings.Reported(s.Finding)
	DropSteps(&scenario.Spec, index, index+1)
	if len(scenario.Spec.Expect) < len(before.Expect) {
		return nil
	}
	for i, step := range before.Steps {
		remains := slices.ContainsFunc(scenario.Spec.Steps, func(other format.Step) bool { return other.ID == step.ID })
		hasFailed := failed.Source == reports.SourceStep && failed.Subject == step.ID
		isOwn := i != index && !slices.Contains(s.Origin.Added, step.Name)
		if !remains && (hasFailed || isOwn) {
			return nil
		}
	}
	scenario.Source = nil
	control := *s.Trial
	control.Scenario = string(format.Encode(scenario))
	control.Until, control.Only, control.Recordings = 0, nil, ""
	return &control
}

// RulesOut reports whether a run came to its end, and could have had a finding but did not.
func RulesOut(r *trials.Result, want *findings.Finding) bool {
	if r.Invalid != "" || r.Flooded || slices.Contains(r.Unjudged, want.Object) || r.Unknown[want.Object] != "" {
		return false
	}
	return !slices.ContainsFunc(trials.FindingsOf(r), func(f *findings.Finding) bool {
		mayHideIt := f.Class != findings.Outage && (f.Class != findings.Unsettled || want.Class == findings.Unsettled)
		return mayHideIt || f.Same(want)
	})
}
