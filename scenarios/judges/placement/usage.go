// Package placement measures the metrics of catalogue.Placement: how pods fill the nodes, how close together replicas are, and
// which of their preferences are met. Comparisons and the measures of a scenario get their values from here.
package placement

import (
	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/scenarios/observe/usage"
)

// Follow begins to follow the usage of a cluster that has not booted yet. prices is nil unless the cluster is imported.
func Follow(c *cluster.Cluster, prices Prices) *usage.Usage {
	u := usage.NewUsage()
	observe := u.Commit
	if prices != nil {
		observe = func(commit cluster.Commit) { u.Commit(prices.Label(c, commit)) }
		observe(Everything(c))
	}
	c.Store().OnCommit(observe)
	return u
}

// Everything returns a commit that creates the nodes, devices and pods that exist.
func Everything(c *cluster.Cluster) (commit cluster.Commit) {
	for _, r := range []*api.Resource{api.Nodes, api.ResourceSlices, api.ResourceClaims, api.Pods} {
		for _, o := range c.Store().List(r, "", nil) {
			commit.Changes = append(commit.Changes, cluster.Change{Resource: r, Key: api.KeyOf(o), New: o})
		}
	}
	return commit
}

// Measures returns the values that a summary has.
func Measures(u *usage.UsageSummary) (all []catalogue.Measure) {
	add := func(metric string, value float64) {
		all = append(all, catalogue.Measure{Metric: metric, Value: value})
	}
	add("cost_dollars_per_hour", u.CostPerHour)
	add("unschedulable", float64(u.Unscheduled))
	add("nodes_used", u.NodesInUse)
	add("power_kilowatts", u.Watts/1000)
	add("cost_dollars", u.CostPerHour*u.Seconds/3600)
	add("energy_kilowatt_hours", u.Watts*u.Seconds/3.6e6)
	add("run_seconds", u.Seconds)
	add("allocation", u.Allocation)
	add("packing_density", u.PackingDensity)
	add("fragmentation", u.Fragmentation)
	add("imbalance", u.Imbalance)
	add("preemptions", float64(u.Preemptions))
	add("pods", float64(u.Pods))
	add("used_gpu_milli", float64(u.UsedGPUMilli))
	add("used_cpu_milli", float64(u.UsedCPUMilli))
	add("used_mem_bytes", float64(u.UsedBytes))
	return all
}

// Observed returns Measures, Preferences and Concentration. It leaves out the values for which the run had no pods, so that no bound
// holds for lack of them.
func Observed(u *usage.UsageSummary, store *cluster.Store) []catalogue.Measure {
	all := append(Measures(u), Preferences(store)...)
	if shares := Concentration(store); shares[0].Value > 0 { // Every replicated workload has some share on its fullest node.
		all = append(all, shares...)
	}
	return all
}
