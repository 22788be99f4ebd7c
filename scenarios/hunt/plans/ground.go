package plans

import (
	"context"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
	"github.com/fauxkube/fauxkube/sim"
)

// Ground is a scenario with what a hunt can do in it.
type Ground struct {
	surveys.Facts
	// Application says that the hunt is about the user's manifests, and not about Kubernetes.
	Application bool
	// Paused is the ground of the same scenario with a pause for faults, or nil. FaultsInPause is set in that ground. See outside.go.
	Paused        *Ground
	FaultsInPause bool
	// Aimed are the faults of controllers that are tried one by one, in their order.
	Aimed []Aimed
	// Encounters has a list for each real program of the control plane.
	Encounters [][]Encounter
	// serviceKinds are the faults of built servers and clients that have something to hit.
	serviceKinds []*FaultKind
	// otherRuns is Services for runs with other seeds.
	otherRuns []*surveys.Services
}

// IsAimedAt reports whether the plan of a seed aims at a real controller or a built service.
func (g *Ground) IsAimedAt(seed uint64) bool {
	e, _ := g.EncounterAt(seed)
	return e != nil || g.aimedAt(seed) != nil || g.AimsAtServices(seed)
}

// SparesHosts reports whether no fault may hit the control plane, because it is not the user's.
func (g *Ground) SparesHosts() bool {
	return g.Application && (g.Scenario.Spec.Cluster.ControlPlane.External || g.ExternalHosts)
}

// Survey runs a scenario without faults. There is nothing to hunt for in a scenario that fails by itself: its report says why.
func Survey(ctx context.Context, s *scenarios.Scenario, seed uint64) (*Ground, *reports.Report, error) {
	return SurveyWith(ctx, s, scenarios.Options{Seed: seed}, func(*sim.Simulation) {})
}

// SurveyWith passes the simulation to watch before it runs.
func SurveyWith(
	ctx context.Context, s *scenarios.Scenario, o scenarios.Options, watch func(*sim.Simulation),
) (*Ground, *reports.Report, error) {
	if err := CheckOmissions(s); err != nil {
		return nil, nil, err
	}
	if err := planning.Check(s); err != nil { // Errors name the original files.
		return nil, nil, err
	}
	s = compose.Embed(s)
	run, err := scenarios.Start(s, o)
	if err != nil {
		return nil, nil, err
	}
	defer run.Close()
	watch(run.Simulation())
	seen, report, err := surveys.Observe(ctx, run, s)
	if err != nil {
		return nil, nil, err
	}
	g := &Ground{Facts: *seen}
	if g.StoreAlone || !report.Held() {
		return g, report, nil
	}
	g.PlanEncounters(g.ManagerWrites)
	g.Paused = surveyPaused(ctx, s, o.Seed)
	if g.Controllers == nil {
		return g, report, g.surveyManager(ctx, run, report, watch)
	}
	g.FindServiceKinds()
	if g.IsAboutServices() { // They write no objects, so there is no end state to compare.
		g.Nodes = slices.DeleteFunc(g.Nodes, g.hasOnlyClients)
		return g, report, g.surveyOtherRuns(ctx, watch)
	}
	g.Aimed = g.Aim()
	state, _ := run.EndState()
	return g, report, g.findReference(ctx, report.Seed, state, &g.Controllers.EndStates, watch)
}

// SurveyLuck is the luck of runs that repeat the survey until their first fault.
func (g *Ground) SurveyLuck() Luck { return Luck{Seed: g.Seed, LikeSurvey: true} }

// Plant brings back bugs in all trials.
func (g *Ground) Plant(bugs []string) {
	s := *g.Scenario
	s.Spec.Bugs, s.Source = bugs, nil
	g.Scenario = &s
}

// WithoutExpectations returns the ground of a hunt that does not look for them. One that fails would end a run before the cluster recovers.
func (g *Ground) WithoutExpectations() *Ground {
	other, s := *g, *g.Scenario
	s.Spec.Expect, s.Source = nil, nil
	other.Scenario, other.Finally, other.Paused = &s, nil, nil
	other.AtEnd = slices.DeleteFunc(slices.Clone(g.AtEnd), timeline.IsRecheck)
	return &other
}

// WithFaults returns the scenario with the faults and operations of a seed, within a budget. keep is asked about each of them.
func (g *Ground) WithFaults(seed uint64, b Budget, keep func(step string) bool) *scenarios.Scenario {
	p, l := g.RandomPlan(seed, b), NewLedger(g, b)
	p.Keep(slices.DeleteFunc(p.Items, func(i Item) bool { return !keep(i.Step) || !l.Take(i.Class, i.Who, i.When) }))
	s, err := g.Apply(p, seed)
	if err != nil {
		panic(err)
	}
	return s
}
