package plans

import (
	"context"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/endstate"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/judges/controllercheck"
	"github.com/fauxkube/fauxkube/sim"
)

// leastReferences is the number of runs without faults that a comparison needs.
const leastReferences = 3

// findReference runs the scenario without faults with other seeds. One of these runs goes on for as long as trials do, so that what depends
// on time differs too. first is the end state of the survey.
func (g *Ground) findReference(
	ctx context.Context, seed uint64, first *controllercheck.State, c *surveys.EndStates, watch func(*sim.Simulation),
) error {
	states, courses := []*controllercheck.State{first}, []controllercheck.Course{endstate.CourseOf(first, g.Commands)}
	for n, lasts := range []time.Duration{0, 0, max(g.Window(), LongestWindow) + 5*minute} {
		other := seed + 1_000_000 + uint64(n)
		s, err := g.Apply(&Plan{Steps: []format.Step{g.WaitUntil(lasts)}}, other)
		if err != nil {
			return err
		}
		state, report, err := endstate.RunToEnd(ctx, s, other, nil, watch)
		if err != nil {
			return err
		}
		if report.Held() {
			states, courses = append(states, state), append(courses, endstate.CourseOf(state, surveys.CommandsOf(s, report, nil)))
		}
	}
	if len(states) < leastReferences {
		c.NoReference = "the scenario fails without faults with other seeds"
	} else {
		c.Reference = controllercheck.NewReference(states, g.Scenario.Spec.Hunt.AcceptDifferences)
		c.Deletions = controllercheck.NewHistory(c.Reference, courses)
	}
	return nil
}

// EndStateCheck returns the check for the trial of a plan, or why there is none.
func (g *Ground) EndStateCheck(p *Plan, added []string) (check *endstate.EndStateCheck, whyNot string) {
	c := g.ExpectedEnd()
	if c == nil || c.Reference == nil || c == g.OfPrograms && !p.IsEncounter {
		return nil, ""
	}
	check = &endstate.EndStateCheck{Reference: c.Reference, Added: added, Commands: g.Commands}
	hasApplications := slices.ContainsFunc(g.Workloads, func(w surveys.Workload) bool { return !w.IsController && !w.Operated })
	for _, i := range p.Items {
		alwaysChanges := slices.Contains([]string{"scale", "new disk", "node deletion", replacement.Name}, i.Kind)
		if i.Kind == timeline.RollOut && hasApplications || alwaysChanges {
			return nil, endstate.ChangesDesiredState
		}
		check.HitsPods = check.HitsPods || !IsOfController(i.Kind) && i.Kind != UnseenChanges
	}
	if !check.HitsPods {
		check.History = c.Deletions
	}
	return check, ""
}

// surveyManager finds the end state that a real controller manager must reach after an encounter.
func (g *Ground) surveyManager(ctx context.Context, run *scenarios.Execution, report *reports.Report, watch func(*sim.Simulation)) error {
	if first, _ := g.EncounterAt(1); first == nil || !slices.Contains(g.Replaced, foreign.ControllerManager) {
		return nil
	}
	g.OfPrograms, g.Commands = &surveys.EndStates{}, surveys.CommandsOf(g.Scenario, report, nil)
	state, _ := run.EndState()
	err := g.findReference(ctx, report.Seed, state, g.OfPrograms, watch)
	g.OfPrograms.Deletions = nil // Controllers remove the surplus that a lost answer has caused.
	if r := g.OfPrograms.Reference; r != nil {
		// A controller that is behind skips revisions. The number of slices may vary, and a step checks their addresses.
		r.Accepted = append(slices.Clip(r.Accepted), api.ReplicaSets.Kind, api.ControllerRevisions.Kind, api.EndpointSlices.Kind)
		r.WithoutMetadata = true
	}
	return err
}
