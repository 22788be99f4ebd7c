package comparison

import (
	"bytes"
	"testing"

	"github.com/fauxkube/fauxkube/reports/catalogue"
)

func TestWaitingPodsAreNoSaving(t *testing.T) {
	const cost = "cost_dollars_per_hour"
	for _, x := range []struct {
		cost, pending float64
		winner        string
		bound         float64
	}{
		{cost: .988, pending: 5290, winner: "fast", bound: 2.99},
		{cost: 4, pending: 5290, winner: "fast", bound: 2.99},
		{cost: 2, pending: 40, winner: "slow", bound: .987},
	} {
		h := Header{Schedulers: []string{"slow", "fast"}, Scenarios: []Scenario{{Name: "shop", Exact: true}}, Seeds: []uint64{1}}
		run := func(name string, value, bound, pending float64) Run {
			return Run{
				Scheduler: name, Scenario: "shop", Seed: 1, PodTime: &PodTime{Pending: pending, Placed: 5040},
				Measures:    []catalogue.Measure{{Metric: cost, Value: value}, {Metric: pendingPods.Name}},
				LowerBounds: []catalogue.Measure{{Metric: cost, Value: bound}},
			}
		}
		m := MetricOf(cost)
		m.Guard = pendingPods.Name
		runs := []Run{run("slow", x.cost, .987, x.pending), run("fast", 3, 2.99, 0)}
		d, err := Decode(bytes.NewReader(New(h, []Metric{m, pendingPods}, runs).JSON()))
		if err != nil {
			t.Fatal(err)
		}
		if winner, bound := d.Winner("shop"), d.bound("shop", &m).Median; winner != x.winner || bound != x.bound {
			t.Errorf("%+v: %s wins, and the bound is %g", x, winner, bound)
		}
	}
}

func TestPostponedWorkLowersNoMeanButMayLowerATotal(t *testing.T) {
	for metric, want := range map[string]string{"nodes_used": "fast", "cost_dollars": "slow"} {
		h := Header{Schedulers: []string{"slow", "fast"}, Scenarios: []Scenario{{Name: "jobs", Exact: true}}, Seeds: []uint64{1}}
		run := func(name string, value, postponed float64) Run {
			return Run{
				Scheduler: name, Scenario: "jobs", Seed: 1, PodTime: &PodTime{Postponed: postponed, Placed: 540},
				Measures: []catalogue.Measure{{Metric: metric, Value: value}, {Metric: pendingPods.Name}},
			}
		}
		m := MetricOf(metric)
		m.Guard = pendingPods.Name
		if got := New(h, []Metric{m, pendingPods}, []Run{run("slow", 1, 550), run("fast", 3, 0)}).Winner("jobs"); got != want {
			t.Errorf("%s: %q wins, want %q", metric, got, want)
		}
	}
}
