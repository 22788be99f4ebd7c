package metrics

import (
	"testing"
	"time"
)

func TestARepeatedValueCountsLikeSingleOnes(t *testing.T) {
	const name = "kubeproxy_sync_proxy_rules_duration_seconds"
	repeated, single := NewRegistry().Histogram(name), NewRegistry().Histogram(name)
	for i, times := range []int64{3, 0, 2 * exactValues, 1, exactValues} {
		d := time.Duration(5-i) * time.Millisecond
		repeated.ObserveTimes(d, times)
		for range times {
			single.Observe(d)
		}
		figures := func(h *Histogram) [6]int64 {
			return [6]int64{h.Count(), h.Sum(), h.Min(), h.Max(), h.Quantile(0.2), h.Quantile(0.9)}
		}
		if got, want := figures(repeated), figures(single); got != want {
			t.Errorf("after %d times %v: %v, want %v", times, d, got, want)
		}
	}
}
