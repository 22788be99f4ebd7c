package verdict

import (
	"math"
	"sort"

	"github.com/fauxkube/fauxkube/cluster/metrics"
)

// Distribution is a histogram with estimated values added. Reading it takes no longer if millions of heartbeats were left out.
type Distribution struct {
	simulated *metrics.Histogram
	estimated []repeated // in ascending order
}

type repeated struct{ value, times int64 }

// distributionOf returns the distribution of a histogram that lacks nothing.
func distributionOf(h *metrics.Histogram) *Distribution { return &Distribution{simulated: h} }

// IsDuration reports whether the values are nanoseconds.
func (d *Distribution) IsDuration() bool { return d.simulated.IsDuration() }

// Count returns the number of values.
func (d *Distribution) Count() int64 { return d.simulated.Count() + d.before(len(d.estimated)) }

// before counts the values of the first n estimates.
func (d *Distribution) before(n int) (count int64) {
	for _, e := range d.estimated[:n] {
		count += e.times
	}
	return count
}

// Quantile returns the quantile q in [0, 1] by nearest rank, or 0 if there are no values.
func (d *Distribution) Quantile(q float64) int64 {
	if len(d.estimated) == 0 {
		return d.simulated.Quantile(q)
	}
	rank := max(1, int64(math.Ceil(q*float64(d.Count()))))
	// The result is the first estimate that reaches the rank, or a simulated value just below it.
	i := sort.Search(len(d.estimated), func(i int) bool { return d.simulatedAt(rank-d.before(i+1)) <= d.estimated[i].value })
	value := d.simulatedAt(rank - d.before(i))
	if i < len(d.estimated) {
		return min(value, d.estimated[i].value)
	}
	return value
}

func (d *Distribution) simulatedAt(rank int64) int64 {
	switch n := d.simulated.Count(); {
	case rank < 1:
		return 0
	case rank > n:
		return math.MaxInt64
	default:
		return d.simulated.Quantile((float64(rank) - .5) / float64(n))
	}
}
