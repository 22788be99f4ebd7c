package comparison

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/statistics"
)

// CodeTakesLonger means that a scheduler is ahead in a mean over time only because its runs are longer. It cannot win in that metric.
const CodeTakesLonger reports.Code = "takes-longer"

// lengthTolerance is the share by which lengths of runs, and totals over them, may differ and still count as equal.
const lengthTolerance = .01

// Diluted reports whether a mean over a run is ahead of another one by no more than the run is longer. For a cost per hour, the total
// is then no lower.
func (m *Metric) Diluted(mean, length, otherMean, otherLength float64) bool {
	if m.Better == catalogue.Higher {
		mean, otherMean = otherMean, mean
	}
	return mean < otherMean && length > (1+lengthTolerance)*otherLength && mean*length >= (1-lengthTolerance)*otherMean*otherLength
}

// takesLonger reports whether a's lead over b is Diluted.
func (d *Document) takesLonger(scenario string, m *Metric, a, b string) bool {
	if m.Over == "" {
		return false
	}
	var medians []float64
	for _, scheduler := range []string{a, b} {
		for _, metric := range []string{m.Name, m.Over} {
			values := d.values(scenario, scheduler, metric, nil)
			if len(values) == 0 {
				return false
			}
			medians = append(medians, statistics.Median(values))
		}
	}
	return m.Diluted(medians[0], medians[1], medians[2], medians[3])
}

// handicap returns why a scheduler whose runs pass cannot win against the others that pass, and against which. The code is empty if it can.
func (d *Document) handicap(scenario string, m *Metric, s string, passing []string) (code reports.Code, than string) {
	placingMore := func(a string) int {
		return slices.IndexFunc(passing, func(b string) bool { return d.placesLess(scenario, m, a, b) })
	}
	if i := placingMore(s); i >= 0 {
		if d.takesLonger(scenario, m, s, passing[i]) && !d.leavesMoreUndone(scenario, m, s, passing[i]) {
			return CodeTakesLonger, passing[i] // That is what the waits have led to.
		}
		return CodePlacesLess, passing[i]
	}
	for _, other := range passing {
		if d.takesLonger(scenario, m, s, other) && placingMore(other) < 0 {
			return CodeTakesLonger, other
		}
	}
	return "", ""
}

// shortfall says in what a does less than b according to a metric's guard.
func (d *Document) shortfall(scenario string, m *Metric, a, b string) string {
	if m.Guard != catalogue.MeanPending && !d.leavesMoreUndone(scenario, m, a, b) {
		return "leaves pods without a node for longer"
	}
	i := slices.IndexFunc(d.Metrics, func(guard Metric) bool { return guard.Name == m.Guard && guard.Includes != "" })
	if i >= 0 && !d.placesLess(scenario, &Metric{Guard: d.Metrics[i].Includes}, a, b) {
		return "loses more pods or finishes fewer Jobs"
	}
	return "leaves more pods without a node"
}
