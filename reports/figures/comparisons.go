package figures

import (
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
)

// unavailabilityOrZero is like unavailability, but every run has a value, because a comparison needs one for each seed.
func unavailabilityOrZero(r *reports.Report, m Reading) []Reading {
	total := r.StepTotals.Total(reports.Unavailability)
	_, nanos := total.Sum()
	m.Value, m.AtLeast = time.Duration(nanos).Seconds(), total != nil && total.AtLeast
	return []Reading{m}
}

// Percentiles are those at which comparisons have latencies.
var Percentiles = []float64{50, 90, 99}

// latenciesInMilliseconds returns the Percentiles of the start of pods, and of the scheduler's successful attempts.
func latenciesInMilliseconds(r *reports.Report, m Reading) (all []Reading) {
	for i := range r.Latencies {
		l := &r.Latencies[i]
		if l.Name == catalogue.PodStartup || l.Name == catalogue.SchedulingAttempt && l.Labels == "result=scheduled" {
			for j, value := range []float64{l.P50, l.P90, l.P99} {
				m.At, m.AtLeast = new(Percentiles[j]), l.IsLowerBound(Percentiles[j])
				all = append(all, m.named(l.Name, value))
			}
		}
	}
	return all
}
