package hunt

import (
	"slices"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
	"github.com/fauxkube/fauxkube/scenarios/observe/knownbugs"
)

// groundWithEncounters plans as for real programs. The models run, which have the same faults of watches.
func groundWithEncounters(t *testing.T, replaced ...foreign.Component) *plans.Ground {
	t.Helper()
	all, err := scenarios.Decode("web.yaml", []byte(`{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: web},
  spec: {steps: [{kubectl: [create deployment web --image=web --replicas=8, expose deployment web --port=80,
    rollout status deployment/web]}]}}`))
	if err != nil {
		t.Fatal(err)
	}
	g, _, err := plans.Survey(t.Context(), all[0], 1)
	if err != nil {
		t.Fatal(err)
	}
	g.Replaced = replaced
	g.PlanEncounters(surveys.ManagerWrites{api.Deployments.Name: {second}, api.EndpointSlices.Name: {second}})
	return g
}

func TestEncountersMeetKnownBugs(t *testing.T) {
	g := groundWithEncounters(t, foreign.ControllerManager)
	h := New(g, Options{})
	found := map[knownbugs.Name]bool{}
	for seed := uint64(1); seed <= 100 && len(found) < 2; seed++ {
		if e, _ := g.EncounterAt(seed); e == nil || e.Fault.Name != plans.UnseenChanges {
			continue
		}
		switch r := h.Plan(seed).Run(t.Context()); {
		case r.Invalid != "", r.Finding != nil && r.Finding.Upstream == "":
			t.Errorf("seed %d ends with %v %s", seed, r.Finding, r.Invalid)
		case r.Finding != nil:
			found[knownbugs.Name(r.Finding.Upstream)] = true
		}
	}
	if !found[knownbugs.LeakedReplicaSet] || !found[knownbugs.StaleEndpoints] {
		t.Errorf("found only %v", found)
	}
}

func TestEachEncounterComesOnceInARound(t *testing.T) {
	g := groundWithEncounters(t, foreign.Components()...)
	met := map[*plans.Encounter]uint64{}
	for seed := uint64(1); seed <= 1000; seed++ {
		e, round := g.EncounterAt(seed)
		if (e == nil) != (seed%plans.EncounterEvery == 0) || e != nil && met[e] != round {
			t.Fatalf("seed %d has the encounter %v in round %d, which came %d times before", seed, e, round, met[e])
		}
		if e != nil {
			met[e]++
		}
	}
	if all := slices.Concat(g.Encounters...); len(met) != len(all) {
		t.Errorf("%d of %d encounters came", len(met), len(all))
	}
}

func TestAnEncountersFaultHitsItsProgram(t *testing.T) {
	g := groundWithEncounters(t, foreign.Scheduler)
	for seed := uint64(1); seed <= 100; seed++ {
		p := g.EncounterPlan(seed, plans.DefaultBudget, plans.NewDraws(seed, "plan"))
		if p == nil {
			continue
		}
		hit := ""
		switch f := p.Faults[p.Items[0].Step].(type) {
		case *fault.WatchChaos:
			hit = "kube-" + f.Component
		case *fault.ControllerChaos:
			hit = f.Image
		}
		if hit != foreign.Scheduler.Program() {
			t.Errorf("seed %d hits %q", seed, hit)
		}
	}
}

// A pod is refused until the controller manager has given its namespace a service account, and has counted its quota.
func TestAStepWaitsForALateControllerManager(t *testing.T) {
	for _, late := range []string{"namespaces", "resourcequotas"} {
		trial := &trials.Trial{Seed: 1,
			Scenario: `{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: late}, spec: {steps: [
  {chaos: {kind: WatchChaos, spec: {action: freeze, component: controller-manager, mode: all, resources: [` + late + `], duration: 1m}}},
  {kubectl: [create namespace a, create quota q -n a --hard=pods=5]},
  {at: 10s, kubectl: run p -n a --image=p, retry: true, within: 2m}]}}`}
		if r := trial.Run(t.Context()); r.Finding != nil || r.Invalid != "" {
			t.Errorf("with late %s, the run ends with %v %s", late, r.Finding, r.Invalid)
		}
	}
}
