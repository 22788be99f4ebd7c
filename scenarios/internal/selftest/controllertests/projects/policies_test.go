//go:build long

package projects

import (
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/compare"
)

func TestKueueAdmitsTheJobsOfATrace(t *testing.T) {
	r := run(t, load(t, "trace.yaml"), scenarios.Options{Seed: 1})
	if !r.Held() || r.Jobs[0].Metrics["waiting_seconds_mean"] < 60 {
		t.Errorf("%v %+v", r.Jobs, r.Findings())
	}
}

// These differences show with every seed. Those in waiting time are small beside what differs between two seeds, and take many seeds.
func TestCompareTellsKueuesPoliciesApart(t *testing.T) {
	need(t, "kueue/kueue")
	o := compare.Options{Scenarios: []string{"teams.yaml"}, Seeds: []uint64{1}}
	o.Load = func(file string) ([]*scenarios.Scenario, error) { return scenarios.Load(file) }
	for _, name := range []string{"quotas", "borrowing", "preemption", "fair-sharing"} {
		o.Schedulers = append(o.Schedulers, "policies/"+name+".yaml")
	}
	subject, err := compare.Policies.Subject(o)
	if err != nil {
		t.Fatal(err)
	}
	d, err := compare.All(t.Context(), subject)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ metric, lower, higher string }{
		{"gpu_use", "quotas", "borrowing"},
		{"fairness", "borrowing", "preemption"},
		{"fairness", "preemption", "fair-sharing"},
		{"preempted_jobs", "borrowing", "preemption"},
	} {
		low, high := d.Summary("teams", c.lower, c.metric, nil), d.Summary("teams", c.higher, c.metric, nil)
		if low == nil || high == nil || low.Median >= high.Median {
			t.Errorf("%s is %+v with %s, which is not below %+v with %s", c.metric, low, c.lower, high, c.higher)
		}
	}
}
