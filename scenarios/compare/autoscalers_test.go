package compare_test

import (
	"math"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/compare"
)

func TestAutoscalersAreComparedOverEqualTimes(t *testing.T) {
	s, err := compare.Autoscalers.Subject(compare.Options{
		Scenarios: []string{"costly-consolidation"}, Seeds: []uint64{1},
		Schedulers: []string{"idle=karpenter:disruption.budgets=[{nodes: 0, reasons: [Underutilized]}],limits.cpu=99", "karpenter", "none"},
	})
	if err != nil {
		t.Fatal(err)
	}
	d, err := compare.All(t.Context(), s)
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]float64{}
	for _, r := range d.Runs() {
		for _, m := range r.Measures {
			got[r.Scheduler+" "+m.Metric] = m.Value
		}
	}
	if cost, want := got["fixed-nodes node_cost_dollars"], (.40+.40+.05)*35/60; math.Abs(cost-want) > 1e-6 {
		t.Errorf("three nodes cost $%v in 35 minutes, want $%v", cost, want)
	}
	if !strings.Contains(string(d.JSON()), `"metric":"failed: `) {
		t.Error("no row names an expectation that failed without consolidation")
	}
	for _, metric := range []string{"node_cost_dollars", "node_churn", "evicted_pods", "unavailability_seconds", "lost_requests"} {
		if with, without := got["karpenter "+metric], got["idle "+metric]; with <= without {
			t.Errorf("%s: %v with consolidation, %v without", metric, with, without)
		}
	}
}
