package hunt

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// neededSteps returns the IDs of the faults and operations without which the failure is gone. Each is left out in one more run, because
// shrinking also keeps a step if it runs out of attempts, or if the failure only gets later or another cause without it.
func (s *Shrunk) neededSteps(ctx context.Context, r Runner) (needed []string, err error) {
	if s.Unsure || s.Of > 0 { // A single run shows nothing about a trial that does not repeat.
		return nil, nil
	}
	for i, step := range withIDs(s.mustDecode()) {
		if !s.isTrigger(&step) {
			continue
		}
		control := s.withoutStep(i)
		if control == nil {
			continue
		}
		result, err := runOne(ctx, r, control)
		if err != nil {
			return nil, err
		}
		if result.rulesOut(s.Finding) {
			needed = append(needed, step.ID)
		}
	}
	return needed, nil
}

// expandedSteps returns the steps of a scenario that has run, as its report has them.
func expandedSteps(s *scenarios.Scenario) []format.Step {
	steps, _ := s.ExpandSteps(scenarios.StepKinds()) // They have run.
	return steps
}

// withIDs returns the steps of a scenario as they are written, with their IDs. A group has none, and gets its field instead.
func withIDs(s *scenarios.Scenario) []format.Step {
	ids := map[string]string{}
	for _, step := range expandedSteps(s) {
		ids[step.Field] = step.ID
	}
	steps := slices.Clone(s.Spec.Steps)
	for i := range steps {
		field := fmt.Sprintf("spec.steps[%d]", i)
		steps[i].ID = cmp.Or(steps[i].Name, ids[field], field)
	}
	return steps
}

// isTrigger reports whether a step is a fault, or begins an operation that the hunt has added.
func (t *Trial) isTrigger(step *format.Step) bool {
	_, isFault := step.Do.(scenarios.Chaos)
	return (isFault || slices.Contains(t.added, step.Name)) && !t.endsItem(step.Name)
}

// endsItem reports whether a step only ends a fault or an operation of the hunt.
func (t *Trial) endsItem(step string) bool {
	return slices.ContainsFunc(t.items, func(i item) bool { return isEndOf(i.step, step) })
}

// withoutStep returns the trial without the step at an index. It returns nil if that would also remove an expectation, another of the
// scenario's own steps, or the step that has failed.
func (s *Shrunk) withoutStep(index int) *Trial {
	scenario := s.mustDecode()
	scenario.Spec.Steps = withIDs(scenario)
	before, failed := scenario.Spec, s.Finding.reported()
	dropSteps(&scenario.Spec, index, index+1)
	if len(scenario.Spec.Expect) < len(before.Expect) {
		return nil
	}
	for i, step := range before.Steps {
		remains := slices.ContainsFunc(scenario.Spec.Steps, func(other format.Step) bool { return other.ID == step.ID })
		hasFailed := failed.Source == reports.SourceStep && failed.Subject == step.ID
		isOwn := i != index && !slices.Contains(s.added, step.Name)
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

// rulesOut reports whether a run came to its end, and could have had a finding but did not.
func (r *Result) rulesOut(want *Finding) bool {
	if r.Invalid != "" || r.Flooded || slices.Contains(r.Unjudged, want.Object) {
		return false
	}
	return !slices.ContainsFunc(r.findings(), func(f *Finding) bool {
		mayHideIt := f.Class != Outage && (f.Class != Unsettled || want.Class == Unsettled)
		return mayHideIt || f.Same(want)
	})
}

// findings returns Finding and Later.
func (r *Result) findings() []*Finding {
	if r.Finding == nil {
		return nil
	}
	return append([]*Finding{r.Finding}, r.Later...)
}
