package comparison

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/statistics"
)

// PodTime has the sums of the times that the pods of a run have spent without a node and on one.
type PodTime struct {
	// Postponed has the waits of the pods that have completed, and Pending those of the others. Both leave out replayed jobs.
	Pending   float64 `json:"pending_seconds"`
	Postponed float64 `json:"postponed_seconds,omitempty"`
	Placed    float64 `json:"placed_seconds"`
}

// usageMetrics are those of scenarios that improve while pods wait for a node.
var usageMetrics = []string{
	"cost_dollars_per_hour", "cost_dollars", catalogue.NodeCost, "nodes_used", "power_kilowatts", "energy_kilowatt_hours",
	"packing_density", "fragmentation", "imbalance",
}

// totalMetrics are those of usageMetrics that count all work, however late it is done.
var totalMetrics = []string{"cost_dollars", catalogue.NodeCost, "energy_kilowatt_hours"}

// podTime returns the medians of a scheduler's runs, and false if they have none. Runs of a history are equally long, and give their means.
// Pending has all waits that improve the metric.
func (d *Document) podTime(scenario, scheduler string, m *Metric) (PodTime, bool) {
	figure, _ := catalogue.ParseFigure(m.Name)
	pending, placed := d.values(scenario, scheduler, catalogue.MeanPending, nil), d.values(scenario, scheduler, catalogue.MeanPlaced, nil)
	for _, r := range d.runsOf(scenario, scheduler) {
		if r.PodTime != nil && slices.Contains(d.complete(scenario), r.Seed) {
			waits := r.PodTime.Pending
			if !slices.Contains(totalMetrics, figure.Metric) {
				waits += r.PodTime.Postponed
			}
			pending, placed = append(pending, waits), append(placed, r.PodTime.Placed)
		}
	}
	if len(pending) == 0 || len(placed) == 0 {
		return PodTime{}, false
	}
	return PodTime{Pending: statistics.Median(pending), Placed: statistics.Median(placed)}, true
}

// waitsMore reports whether a's pods wait longer than b's, by more than workTolerance of the time that b's are on nodes.
func (d *Document) waitsMore(scenario string, m *Metric, a, b string) bool {
	x, hasX := d.podTime(scenario, a, m)
	y, hasY := d.podTime(scenario, b, m)
	return hasX && hasY && x.Pending-y.Pending > workTolerance*y.Placed
}

// leadsByWaiting reports whether a is ahead of b in a metric that waiting pods improve, and waitsMore. Some pods wait under every
// scheduler, so this only takes a lead away.
func (d *Document) leadsByWaiting(scenario string, m *Metric, a, b string) bool {
	figure, _ := catalogue.ParseFigure(m.Name)
	if m.Guard != catalogue.MeanPending && !slices.Contains(usageMetrics, figure.Metric) {
		return false
	}
	order := d.byMedian(scenario, m)
	return slices.Index(order, a) < slices.Index(order, b) && d.waitsMore(scenario, m, a, b)
}
