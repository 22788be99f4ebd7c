package compare

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios/judges/placement"
	"github.com/fauxkube/fauxkube/scenarios/observe/usage"
	"github.com/fauxkube/fauxkube/scenarios/steps/replace"
	"github.com/fauxkube/fauxkube/sim"
)

const nodesUsed, unplaced = "nodes_used", "unplaced"

// concentrationMetrics are those of placement.Concentration.
var concentrationMetrics = listed("node_concentration", "single_node_workloads", "zone_concentration", "single_zone_workloads")

var evictionMetrics = listed("evicted_pods", "not_replaced")

// metricsOfTwins returns the metrics of schedulers on imported clusters. If only their own pods are placed, the state at the end is what counts,
// so there are no curves.
func metricsOfTwins(ownPods bool) []comparison.Metric {
	all := slices.Concat(clusterMetrics, concentrationMetrics, evictionMetrics)
	find(all, "unschedulable").Name = unplaced
	if !ownPods {
		return all
	}
	all = slices.DeleteFunc(all, func(m comparison.Metric) bool {
		return slices.Contains([]string{power, totalCost, totalEnergy, "unavailability_seconds", catalogue.PodStartup}, m.Name) ||
			m.Better == catalogue.Neither && m.Name != neverPlacedMetric.Name && m.Name != undoneMetric.Name
	})
	for i := range all {
		if all[i].Chart {
			all[i].Chart, all[i].Axis = false, ""
		}
	}
	find(all, nodesUsed).Digits = 1
	return all
}

// measures converts the measures of a run on the cluster to those of metricsOfTwins.
func (c *imported) measures(all []catalogue.Measure, ended *cluster.Cluster, r *reports.Report, placed *placements) []catalogue.Measure {
	for i := range all {
		if all[i].Metric == "unschedulable" {
			all[i].Metric = unplaced
		}
	}
	if c.ownPods {
		final, metrics := c.packing(ended), metricsOfTwins(true)
		all = append(final, slices.DeleteFunc(all, func(m catalogue.Measure) bool {
			replaced := slices.ContainsFunc(final, func(other catalogue.Measure) bool { return other.Metric == m.Metric })
			return replaced || find(metrics, m.Metric) == nil && !slices.Contains(failedChecks(r), m)
		})...)
	}
	all = append(all, placement.Concentration(ended.Store())...)
	all = append(all, catalogue.Measure{Metric: "evicted_pods", Value: float64(placed.evicted)})
	if c.placement == OneByOne {
		left := 0
		for _, n := range r.AllNotes() {
			if n.Code == replace.CodeNotReplaced {
				left += len(n.Objects)
			}
		}
		all = append(all, catalogue.Measure{Metric: "not_replaced", Value: float64(left)})
	}
	return all
}

// packing measures how the pods fill the nodes now.
func (c *imported) packing(now *cluster.Cluster) []catalogue.Measure {
	state := usage.NewUsage()
	state.Commit(c.prices.Label(now, placement.Everything(now)))
	state.Begin(0)
	u := state.Finish(sim.Time(time.Second))
	return []catalogue.Measure{
		{Metric: costPerHour, Value: u.CostPerHour}, {Metric: nodesUsed, Value: u.NodesInUse}, {Metric: unplaced, Value: float64(u.Unscheduled)},
		{Metric: "allocation", Value: u.Allocation}, {Metric: "packing_density", Value: u.PackingDensity},
		{Metric: "fragmentation", Value: u.Fragmentation}, {Metric: "imbalance", Value: u.Imbalance},
	}
}

// isEvicted reports whether a pod was evicted through the API.
func isEvicted(pod *corev1.Pod) bool {
	c := api.PodCondition(pod, corev1.DisruptionTarget)
	return c != nil && c.Reason == "EvictionByEvictionAPI"
}
