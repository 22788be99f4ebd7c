package page

import (
	"math"

	"github.com/fauxkube/fauxkube/reports"
)

// interval is a latency on a logarithmic axis from 0.01 ms to 1000 s, in percent.
type interval struct {
	*reports.Latency
	P50At, P99At, MaxAt float64
}

const minMs, decades = .01, 8

func intervals(latencies []reports.Latency) (all []interval) {
	at := func(ms float64) float64 {
		return min(max(100*(math.Log10(max(ms, minMs))-math.Log10(minMs))/decades, 0), 100)
	}
	for i := range latencies {
		l := &latencies[i]
		all = append(all, interval{l, at(l.P50), at(l.P99), at(l.Max)})
	}
	return all
}
