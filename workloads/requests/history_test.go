package requests

import (
	"math"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/sim"
)

func TestPercentilesOfIntervalsAreThoseOfSortedLists(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var h History
		h.start(0)
		ends := rapid.SliceOfN(rapid.Int64Range(1, int64(time.Hour)), 1, 300).Draw(t, "ends")
		var took []time.Duration
		for i, end := range ends {
			took = append(took, time.Duration(rapid.Int64Range(1e6, 1e11).Draw(t, "took")))
			h.latenciesAt(sim.Time(end)).observe(took[i])
		}
		lists := make([][]time.Duration, len(h.Intervals))
		for i, end := range ends {
			at := (end - 1) / int64(h.Width)
			lists[at] = append(lists[at], took[i])
		}
		for i, list := range lists {
			if h.Answered(i) != int64(len(list)) || i >= maxIntervals {
				t.Fatalf("interval %d has %d requests, want %d", i, h.Answered(i), len(list))
			}
			slices.Sort(list)
			for _, share := range []float64{.5, .95, .99} {
				want := time.Duration(0)
				if len(list) > 0 {
					want = list[int(math.Ceil(share*float64(len(list))))-1]
				}
				if got := h.AnsweredWithin(i, share); (got - want).Abs() > want/50 {
					t.Fatalf("interval %d: %v within %v, want %v", i, share, got, want)
				}
			}
		}
	})
}
