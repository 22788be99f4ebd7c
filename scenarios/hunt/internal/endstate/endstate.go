package endstate

import (
	"context"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/judges/controllercheck"
	"github.com/fauxkube/fauxkube/sim"
)

// Reasons why the end state of a trial was not compared.
const (
	ChangesDesiredState = "an operation changes the desired state"
	endedOtherwise      = "the run ended with another finding"
	stepsDisturbed      = "faults made the scenario's steps fail or change their order"
	podsLost            = "a fault ended pods of Jobs, or pods without a controller"
	PodsSpared          = "a fault let pods of Jobs succeed that fail without faults"
	differsAnyway       = "it differs without faults too, with that seed or after that time"
)

// EndStateCheck is what a trial needs to compare its end state with that of runs without faults.
type EndStateCheck struct {
	Reference *controllercheck.Reference `json:"reference"`
	// Added are the names of the steps that are not the scenario's own, and Commands its own commands in the run without faults.
	Added    []string          `json:"added,omitempty"`
	Commands []surveys.Command `json:"commands,omitempty"`
	// HitsPods says that a fault or an operation can end pods.
	HitsPods bool `json:"hitsPods,omitempty"`
	// History is nil unless all faults are those of controllers. A deletion can be the right answer to any other.
	History controllercheck.History `json:"history,omitempty"`
}

// RunToEnd returns the end state of a run. With a reference, the report has the differences.
func RunToEnd(
	ctx context.Context, s *scenarios.Scenario, seed uint64, reference *controllercheck.Reference, watch func(*sim.Simulation),
) (*controllercheck.State, *reports.Report, error) {
	run, err := scenarios.Start(s, scenarios.Options{Seed: seed})
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = run.Close() }() // There is no trace that could fail.
	watch(run.Simulation())
	run.FollowEndState(reference)
	report, err := run.Finish(ctx)
	state, _ := run.EndState()
	return state, report, err
}

// keepOrder reports whether the same commands succeeded as without faults, and none began before the end of one that it followed then.
func keepOrder(bare, disturbed []surveys.Command) bool {
	if !slices.EqualFunc(bare, disturbed, func(a, b surveys.Command) bool { return (a == surveys.Command{}) == (b == surveys.Command{}) }) {
		return false
	}
	for i := range bare {
		for j := range bare {
			if bare[i].Ended < bare[j].Began && disturbed[i].Ended > disturbed[j].Began {
				return false
			}
		}
	}
	return true
}

// Judge returns the findings of a trial without the differences of its end state that say nothing, and why that was not compared.
func Judge(
	ctx context.Context, c *EndStateCheck, s *scenarios.Scenario, state *controllercheck.State, report *reports.Report,
	watch func(*sim.Simulation),
) ([]reports.Finding, string, error) {
	all := report.Findings()
	others := slices.DeleteFunc(slices.Clone(all), findings.IsOtherEndState)
	switch {
	case slices.ContainsFunc(others, func(f reports.Finding) bool { return !f.Undecided }) || report.Partial != "":
		return others, endedOtherwise, nil
	case len(all) == len(others):
		return all, "", nil
	case !keepOrder(c.Commands, surveys.CommandsOf(s, report, c.Added)):
		return others, stepsDisturbed, nil
	case c.HitsPods && state.LostPods > c.Reference.LostPods:
		return others, podsLost, nil
	case c.HitsPods && state.FailedAttempts < c.Reference.FailedAttempts: // A pod may finish before its kubelet learns of its deletion.
		return others, PodsSpared, nil
	}
	// The same seed without faults, up to when the trial began to wait for its end state.
	waited := max(timeline.Seconds(*all[slices.IndexFunc(all, findings.IsOtherEndState)].At)-timeline.Convergence, 0)
	_, control, err := RunToEnd(ctx, c.withoutFaults(s, waited), report.Seed, c.Reference, watch)
	if err != nil {
		return nil, "", err
	}
	if slices.ContainsFunc(control.Findings(), findings.IsOtherEndState) {
		return others, differsAnyway, nil
	}
	return all, "", nil
}

// withoutFaults returns the scenario of a trial without what the hunt has added. It lasts at least until a time.
func (c *EndStateCheck) withoutFaults(s *scenarios.Scenario, until time.Duration) *scenarios.Scenario {
	bare := *s
	bare.Source, bare.Spec.Steps = nil, slices.DeleteFunc(slices.Clone(s.Spec.Steps), func(step format.Step) bool {
		return slices.Contains(c.Added, step.Name)
	})
	bare.Spec.Steps = append(bare.Spec.Steps, (&surveys.Facts{Scenario: s}).WaitUntil(until.Truncate(time.Second)))
	return &bare
}
