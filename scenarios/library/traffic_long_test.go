//go:build long

package library_test

import (
	"math"
	"testing"
)

func TestAggregationAgrees(t *testing.T) {
	exact, estimated := shop{Nodes: 20, Requests: "rate: 5000, for: 15m, exact: true"}.run(t), shop{Nodes: 20, Requests: "rate: 5000, for: 15m"}.run(t)
	a, b := exact.Traffic[0], estimated.Traffic[0]
	if a.Aggregated != 0 || b.Aggregated < b.Sent*2/3 { // The first minutes have too few errors to skip much.
		t.Errorf("%d and %d of %d requests were aggregated, want none and most", a.Aggregated, b.Aggregated, b.Sent)
	}
	agree := func(what string, x, y float64) {
		t.Logf("%s: %.6g exact, %.6g aggregated (%+.2f %%)", what, x, y, 100*(y/x-1))
		if math.Abs(y/x-1) > .02 {
			t.Errorf("%s differs by more than 2 %%", what)
		}
	}
	agree("sent", float64(a.Sent), float64(b.Sent))
	agree("succeeded", float64(a.Succeeded), float64(b.Succeeded))
	agree("mean", a.Mean, b.Mean)
	agree("p50", a.P50, b.P50)
	agree("p90", a.P90, b.P90)
	agree("p99", a.P99, b.P99)
	for i, x := range exact.Applications {
		agree("CPU time of "+x.Name, x.CPU, estimated.Applications[i].CPU)
	}
	t.Logf("failed: %d exact, %d aggregated", a.Failed, b.Failed)
	if off := math.Abs(float64(b.Failed)/float64(a.Failed) - 1); off > .064 {
		t.Error("the number of rare errors is off by more than twice the standard error that traffic-reference.md states")
	}
}
