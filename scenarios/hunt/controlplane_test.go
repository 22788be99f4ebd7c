package hunt

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/shrink"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
	"github.com/fauxkube/fauxkube/scenarios/library"
	"github.com/fauxkube/fauxkube/scenarios/observe/feedback"
)

// fixedFault returns a move whose fault is given.
func fixedFault(g *plans.Ground, name, who string, at time.Duration, spec fault.Spec) plans.Move {
	k := *g.FaultNamed(name)
	k.Draw = func(*plans.DrawnFault) fault.Spec { return spec }
	return plans.Move{Kind: plans.Kind{Fault: &k}, Who: who, At: at, Lasts: second}
}

func (h *Hunt) firstFound() *Found { return (&Outcome{Hunt: h}).foundOf(h.Groups()[0]) }

func TestAServiceWithoutEndpointsBehindAFrozenWatchIsTheControlPlanesDoing(t *testing.T) {
	for _, expectation := range []string{"", `  expect: [{name: most succeed, finally: "requests('users').successRate > 0.95"}]`} {
		g := groundOf(t, fourReplicas+`  - {name: users, after: ready+20s, requests: {url: "http://web.default/", rate: 1, for: 1m}}
`+expectation)
		h := New(g, Options{})
		trial := h.trialWith(fixedFault(g, "controller manager with an old view", "", 0, &fault.WatchChaos{
			Action: "freeze", Mode: "all", Component: "controller-manager", Resources: []string{"endpointslices"},
			Duration: format.Duration(12 * minute),
		}))
		h.Done(trial, trial.Run(t.Context()))
		if len(h.Groups()) != 1 || h.Failed() || h.firstFound().Whose != reports.OfControlPlane {
			t.Errorf("with %q: %+v", expectation, h.Groups())
		}
	}
}

func TestNodesThatNoFaultHasHitAreLostByTheControlPlane(t *testing.T) {
	type losses = map[string]time.Duration
	g := groundOf(t, rolling(0))
	crash := fixedFault(g, "node crash", "node-0", minute, &fault.NodeChaos{Action: "crash"})
	kill := fixedFault(g, "controller manager kill", "", minute, &fault.ControlPlaneChaos{Action: "kill"})
	noScheduler := fixedFault(g, "scheduler kill", "", minute, &fault.ControlPlaneChaos{Action: "kill", Component: "scheduler"})
	for _, c := range []struct {
		moves []plans.Move
		lost  losses
		want  reports.Whose
	}{
		{moves: []plans.Move{crash, kill}, lost: losses{"node-0": minute}, want: reports.OfApplication},
		{moves: []plans.Move{crash, kill}, lost: losses{"node-0": minute, "node-1": minute}, want: reports.OfControlPlane},
		{moves: []plans.Move{crash, kill}, lost: losses{"node-0": minute, "node-1": 3 * minute}, want: reports.OfApplication},
		{moves: []plans.Move{crash, noScheduler}, lost: losses{"node-0": minute, "node-1": minute}, want: reports.OfApplication},
		{moves: []plans.Move{crash}, lost: losses{"node-0": minute, "node-1": minute}, want: reports.OfApplication},
	} {
		h := New(g, Options{})
		h.Done(h.trialWith(c.moves...), &trials.Result{
			Finding: &findings.Finding{Class: findings.Expectation, Object: "serves"}, Feedback: &feedback.Record{LostNodes: c.lost},
			FailedAt: 120,
		})
		isExcused := c.want == reports.OfControlPlane
		if got := h.firstFound().Whose; got != c.want || h.Failed() == isExcused {
			t.Errorf("%d moves lose %v: it is %s, and failed is %t", len(c.moves), c.lost, got, h.Failed())
		}
		if triedWithout := len(h.again) == 1; triedWithout != isExcused {
			t.Errorf("%d moves lose %v: the follow-ups are %v", len(c.moves), c.lost, h.again)
		}
	}
}

func libraryGround(t *testing.T, name string) *plans.Ground {
	t.Helper()
	text, err := library.Source(name)
	if err != nil {
		t.Fatal(err)
	}
	return groundOf(t, string(text))
}

// The kubelet evicts old pods that exit with 0, so they end as Succeeded.
func TestAFullDiskDoesNotBreakTheLibrarysRollingUpdate(t *testing.T) {
	h := New(libraryGround(t, "rolling-update"), Options{})
	full := &fault.NodeChaos{
		Action: "disk-full", Selector: fault.Selector{Nodes: []string{"node-1"}}, Duration: format.Duration(52 * second),
	}
	o := &plans.Outline{
		Luck: plans.Luck{Seed: 7014}, Moves: []plans.Move{fixedFault(h.ground, "full disk", "node-1", 300*time.Millisecond, full)},
	}
	r := h.trialOf(trials.ID{Seed: 1}, o.Build(h.ground, h.budget), h.ground).Run(t.Context())
	if r.Finding != nil || !slices.ContainsFunc(r.Marks, func(mark string) bool { return strings.Contains(mark, "a pod is evicted") }) {
		t.Errorf("want an eviction, and no finding: %v, %q", r.Finding, r.Marks)
	}
}

// With some seeds, one replacement has no node yet a second after a drain. No fault has a part in that.
func TestShrinkingTheLibrarysDrainKeepsItsWait(t *testing.T) {
	g := libraryGround(t, "drain")
	for seed := range uint64(100) {
		o := &plans.Outline{Luck: plans.Luck{Seed: 7029 + seed, Rare: []string{"apiserver/late-event"}}}
		trial := New(g, Options{}).trialOf(trials.ID{Seed: 1}, o.Build(g, plans.DefaultBudget), g)
		r := trial.Run(t.Context())
		if r.Finding == nil {
			continue
		}
		small, err := shrink.Shrink(t.Context(), trials.Here{}, trial, r.Finding)
		if err != nil || !strings.Contains(small.Scenario, "name: ready") {
			t.Errorf("seed %d: the wait is gone (%v):\n%s", o.Seed, err, small.Scenario)
		}
		return
	}
	t.Fatal("no seed fails")
}
