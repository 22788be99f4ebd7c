package comparison

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/statistics"
)

// PodTime has the sums of the times that the pods of a run have spent without a node and on one.
type PodTime struct {
	// Pending leaves out the pods that have completed, and those of replayed jobs. Their wait only postpones work.
	Pending float64 `json:"pending_seconds"`
	Placed  float64 `json:"placed_seconds"`
}

// usageMetrics are those of scenarios that improve while pods wait for a node.
var usageMetrics = []string{
	"cost_dollars_per_hour", "cost_dollars", catalogue.NodeCost, "nodes_used", "power_kilowatts", "energy_kilowatt_hours",
	"packing_density", "fragmentation", "imbalance",
}

// podTime returns the medians of a scheduler's runs, and false if they have none. Runs of a history are equally long, and give their means.
func (d *Document) podTime(scenario, scheduler string) (PodTime, bool) {
	pending, placed := d.values(scenario, scheduler, catalogue.MeanPending, nil), d.values(scenario, scheduler, catalogue.MeanPlaced, nil)
	for _, r := range d.runsOf(scenario, scheduler) {
		if r.PodTime != nil && slices.Contains(d.complete(scenario), r.Seed) {
			pending, placed = append(pending, r.PodTime.Pending), append(placed, r.PodTime.Placed)
		}
	}
	if len(pending) == 0 || len(placed) == 0 {
		return PodTime{}, false
	}
	return PodTime{statistics.Median(pending), statistics.Median(placed)}, true
}

// waitsMore reports whether a's pods wait longer than b's, by more than workTolerance of the time that b's are on nodes.
func (d *Document) waitsMore(scenario, a, b string) bool {
	x, hasX := d.podTime(scenario, a)
	y, hasY := d.podTime(scenario, b)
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
	return slices.Index(order, a) < slices.Index(order, b) && d.waitsMore(scenario, a, b)
}
