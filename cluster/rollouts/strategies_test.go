package rollouts

import "testing"

func TestPodsAreSplitNearestToTheWeight(t *testing.T) {
	for _, c := range []struct {
		replicas, percent int32
		maySurge          bool
		next, stable      int32
	}{
		{0, 50, true, 0, 0}, {4, 0, true, 0, 4}, {4, 25, true, 1, 3}, {4, 100, true, 4, 0}, {4, 20, true, 1, 4}, {4, 20, false, 1, 3},
		{1, 49, false, 0, 1}, {1, 50, false, 1, 0}, {1, 1, true, 1, 1}, {10, 99, false, 9, 1}, {10, 99, true, 10, 1}, {10, 15, false, 2, 8},
	} {
		if next, stable := split(c.replicas, c.percent, c.maySurge); next != c.next || stable != c.stable {
			t.Errorf("%+v: got %d new and %d stable pods", c, next, stable)
		}
	}
}

func TestRoutedCanaryKeepsItsScaleUntilItMatchesTheWeight(t *testing.T) {
	c := canary{TrafficRouting: ignored{}, Steps: []step{
		{SetCanaryScale: &canaryScale{Replicas: new(int32(2))}}, {SetWeight: new(int32(41))}, {SetCanaryScale: &canaryScale{MatchTrafficWeight: true}},
	}}
	for at, want := range []int32{2, 2, 5, 10} {
		if next, stable := c.targets(10, at); next != want || stable != 10 {
			t.Errorf("step %d has %d new and %d stable pods, want %d and 10", at, next, stable, want)
		}
	}
}
