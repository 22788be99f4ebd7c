package verdict

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/metrics"
)

func TestEstimatesCountLikeObservedValues(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		registry, values := metrics.NewRegistry(), rapid.SliceOf(rapid.Int64Range(0, 50))
		d, plain := distributionOf(registry.Histogram("a_seconds")), registry.Histogram("b_seconds")
		for _, v := range values.Draw(t, "simulated") {
			d.simulated.ObserveCount(v)
			plain.ObserveCount(v)
		}
		for _, v := range slices.Sorted(slices.Values(values.Draw(t, "estimated"))) {
			times := rapid.Int64Range(1, 9).Draw(t, "times")
			d.estimated = append(d.estimated, repeated{v, times})
			for range times {
				plain.ObserveCount(v)
			}
		}
		for q := 0.0; q <= 1; q += 1. / 16 {
			if got, want := d.Quantile(q), plain.Quantile(q); got != want {
				t.Fatalf("quantile %v is %d, want %d", q, got, want)
			}
		}
	})
}
