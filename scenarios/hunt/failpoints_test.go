package hunt

import (
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim/failpoints"
)

func isFailpoint(i item) bool { return i.kind == failpoint }

func TestNamedFailpointsAreInEveryPlan(t *testing.T) {
	g := richField(t)
	g.controllers, g.scenario.Spec.Hunt.Faults = nil, []string{failpoint}
	h := New(g, Options{Random: true})
	var all strings.Builder
	for seed := range uint64(150) {
		trial := h.Plan(seed)
		if !slices.ContainsFunc(trial.items, isFailpoint) {
			t.Errorf("seed %d has no failpoint", seed)
		}
		all.WriteString(trial.Scenario)
	}
	for _, s := range failpoints.Sites() {
		if !strings.Contains(all.String(), s.Name) {
			t.Errorf("no plan has %s", s.Name)
		}
	}
}

func TestFailpointsChangeNoSettingsOfAStoreAlone(t *testing.T) {
	g := field(t)
	g.storeAlone, g.scenario.Spec.Hunt.Faults = true, []string{failpoint}
	for seed := range uint64(30) {
		if p := g.plan(seed, DefaultBudget); len(p.items) == 0 || len(p.settings) > 0 {
			t.Errorf("seed %d: %d faults, and the settings %q", seed, len(p.items), p.settings)
		}
	}
}

func TestAFailpointThatNeverFiresIsReported(t *testing.T) {
	run := func(site, more string) *Result {
		step := "  - {name: failpoint-1, at: 0s, " + more + "chaos: {kind: FailpointChaos, spec: {failpoint: " + site + ", terms: 1*panic, duration: 30s}}}\n"
		return (&Trial{Seed: 1, Scenario: small + step}).Run(t.Context())
	}
	if r := run("attachdetach/after-detach", ""); r.Finding == nil || r.Finding.Reported.Code != reports.CodeFaultIdle {
		t.Errorf("in a scenario: %+v", r)
	}
	if r := run("attachdetach/after-detach", "mayFail: true, "); r.Finding != nil || len(r.Failed) != 1 {
		t.Errorf("in a plan: %+v", r)
	}
	if r := run("scheduler/before-bind", ""); r.Finding != nil || r.Invalid != "" || len(r.Failed) != 0 {
		t.Errorf("one that fires: %+v", r)
	}
}

func TestAimedPlansGetNamedFailpoints(t *testing.T) {
	h, aimed := New(groundOf(t, small+"  hunt: {faults: [failpoint, drain, pod kill]}\n"), Options{}), 0
	for _, seed := range seedsUpTo(8) {
		p := h.Plan(seed).plan
		if !p.hasKind(failpoint) || p.isLearned && len(p.settings) > 0 {
			t.Errorf("seed %d has %v, and the settings %q", seed, p.items, p.settings)
		}
		if p.isLearned {
			aimed++
		}
	}
	if notes := h.ground.namedNotes(h.budget); len(notes) > 0 || aimed == 0 {
		t.Errorf("%d aimed plans, and the notes %v", aimed, notes)
	}
}

func TestARunCountsFirings(t *testing.T) {
	const step = "  - {name: arm, at: 0s, chaos: {kind: FailpointChaos, spec: {failpoint: apiserver/before-answer, terms: 5*sleep(10), duration: 30s}}}\n"
	_, report, err := Survey(t.Context(), decoded(t, small+step), 1)
	if err != nil {
		t.Fatal(err)
	}
	if !slices.ContainsFunc(report.AllNotes(), func(n reports.Note) bool { return n.Message == "step arm: apiserver/before-answer fired 5 times" }) {
		t.Errorf("the notes are %v", report.AllNotes())
	}
}
