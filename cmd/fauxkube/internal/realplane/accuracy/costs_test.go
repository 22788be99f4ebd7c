package accuracy

import (
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/sim/host"
)

// decide returns the mean time of a decision in milliseconds, among three pods like the new one on each node.
func decide(t *testing.T, kind Kind, cores int, costs map[string]host.Cost) float64 {
	t.Helper()
	const nodes = 300
	results, err := Simulate(Cluster{
		Nodes: nodes, QPS: unlimited, Residents: []Load{{Kind: kind, Count: 3 * nodes}}, Loads: []Load{{Kind: kind, Count: 20, PerSecond: 10}},
	}, Machine{Cores: cores, Costs: costs})
	check(t, err)
	return decision(results[0])
}

// With 1000 nodes, kube-scheduler took 3.2 ms for a plain pod, 8.5 ms for a spread one, and 13.4 ms with preferred anti-affinity.
func TestDecisionsTakeLongerWithSpreadingAndLongestWithAntiAffinity(t *testing.T) {
	plain, spread, apart := decide(t, Plain, 2, nil), decide(t, Spread, 2, nil), decide(t, PreferredAnti, 2, nil)
	if plain <= 0 || spread < 1.5*plain || apart < 1.25*spread || apart > 8*plain {
		t.Errorf("plain %.2f ms, spread %.2f ms, preferred anti-affinity %.2f ms", plain, spread, apart)
	}
	if faster := decide(t, Spread, 16, nil); faster > .9*spread {
		t.Errorf("%.2f ms on 16 cores, %.2f ms on 2", faster, spread)
	}
}

func TestFreeRowsMakeTheirPartsFree(t *testing.T) {
	free := map[string]host.Cost{"scheduler.cycle": {}, "scheduler.filter": {}, "scheduler.score": {}}
	for _, kind := range []Kind{Spread, PreferredAnti} {
		if took := decide(t, kind, 2, free); took != 0 {
			t.Errorf("%s: a free scheduler takes %v ms", kind, took)
		}
	}
	free["scheduler.selector"] = host.Cost{PerUnit: time.Microsecond}
	if decide(t, Spread, 2, free) == 0 {
		t.Error("a part that is named is free too")
	}
}

// Of 100 nodes with room for two pods, 60 have a pod with required anti-affinity. The first preemptor tries all nodes. The plugins'
// state is copied for each, and once more for its nominated node.
func TestDryRunsOfPreemptionCostByPlugin(t *testing.T) {
	const nodes, apart, copies = 100, 60, 101
	for kind, want := range map[Kind]map[string]float64{
		Plain:        {},
		Spread:       {"scheduler.preempt.plugin": 3 * nodes, "scheduler.preempt.spread": 3 * copies},
		HostSpread:   {"scheduler.preempt.plugin": 3 * nodes, "scheduler.preempt.spread": nodes * copies},
		RequiredAnti: {"scheduler.preempt.plugin": 3 * nodes, "scheduler.preempt.affinity": 2 * apart * copies},
	} {
		app := "api"
		if kind == RequiredAnti {
			app = "db"
		}
		results, err := Simulate(Cluster{
			Nodes: nodes, PodsPerNode: 2, QPS: unlimited, Loads: []Load{{Kind: kind, Count: 1, App: app, Urgent: true}},
			Residents: []Load{{Kind: RequiredAnti, Count: apart, App: "db"}, {Kind: Plain, Count: 2*nodes - apart - warmUpPods}},
		}, Machine{Cores: 2})
		check(t, err)
		for _, row := range []string{"scheduler.preempt.plugin", "scheduler.preempt.spread", "scheduler.preempt.affinity"} {
			// The victim may be one of the pods with anti-affinity. The last copy then has two counts less.
			if got := results[0].Units[row]; got != want[row] && (kind != RequiredAnti || got != want[row]-2) {
				t.Errorf("%s: %v units of %s, want %v", kind, got, row, want[row])
			}
		}
	}
}

func TestListsCostByObjectsTestedAndReturned(t *testing.T) {
	lists := []Load{{Kind: ListByApp, Count: 1, App: "none"}, {Kind: ListByApp, Count: 1, App: "none", Namespace: "data"}, {Kind: List, Count: 1}}
	results, err := Simulate(Cluster{Nodes: 10, Residents: []Load{{Kind: Plain, Count: 100}}, Loads: lists}, Machine{Cores: 2})
	check(t, err)
	for i, want := range [][2]float64{{100 + warmUpPods, 0}, {0, 0}, {0, 100 + warmUpPods}} {
		if got := [2]float64{results[i].Units["apiserver.list.selector"], results[i].Units["apiserver.list.item"]}; got != want {
			t.Errorf("%+v: %v objects tested and returned, want %v", lists[i], got, want)
		}
	}
}
