package compare

import (
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios/internal/actions/replace"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
	"github.com/fauxkube/fauxkube/scenarios/usage"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/prices"
)

const nodesUsed, unplaced = "nodes_used", "unplaced"

// concentrationMetrics are those of concentration.
var concentrationMetrics = []comparison.Metric{
	{Name: "node_concentration", Title: "replicas on a workload's fullest node", Unit: "%", Difference: "points", Better: comparison.Lower, Digits: 1},
	{Name: "single_node_workloads", Title: "replicated workloads on one node", Difference: "workloads", Better: comparison.Lower},
	{Name: "zone_concentration", Title: "replicas in a workload's fullest zone", Unit: "%", Difference: "points", Better: comparison.Lower, Digits: 1},
	{Name: "single_zone_workloads", Title: "replicated workloads in one zone", Difference: "workloads", Better: comparison.Lower},
}

var evictionMetrics = []comparison.Metric{
	{Name: "evicted_pods", Title: "evicted pods", Difference: "pods", Better: comparison.Lower},
	{Name: "not_replaced", Title: "pods that could not be replaced", Difference: "pods", Better: comparison.Lower},
}

// metricsOfTwins returns the metrics of schedulers on imported clusters. If only their own pods are placed, the state at the end is what counts,
// so there are no curves.
func metricsOfTwins(ownPods bool) []comparison.Metric {
	all := slices.Concat(clusterMetrics, concentrationMetrics, evictionMetrics)
	find(all, "unschedulable").Name = unplaced
	if !ownPods {
		return all
	}
	all = slices.DeleteFunc(all, func(m comparison.Metric) bool {
		return slices.Contains([]string{power, totalCost, totalEnergy, "unavailability_seconds", podStartup}, m.Name) ||
			m.Better == comparison.Neither && m.Name != neverPlacedMetric.Name && m.Name != undoneMetric.Name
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
func (c *imported) measures(all []comparison.Measure, ended *cluster.Cluster, r *reports.Report, placed *placements) []comparison.Measure {
	for i := range all {
		if all[i].Metric == "unschedulable" {
			all[i].Metric = unplaced
		}
	}
	if c.ownPods {
		waits := slices.Sorted(slices.Values(placed.waits)) // A pod that fits nowhere would only show how long the run lasted.
		final, metrics := append(c.packing(ended),
			comparison.Measure{Metric: "pending_seconds_mean", Value: mean(waits).Seconds()},
			comparison.Measure{Metric: "pending_seconds_p99", Value: nearest(waits, 99).Seconds()}), metricsOfTwins(true)
		all = append(final, slices.DeleteFunc(all, func(m comparison.Measure) bool {
			replaced := slices.ContainsFunc(final, func(other comparison.Measure) bool { return other.Metric == m.Metric })
			return replaced || find(metrics, m.Metric) == nil && !slices.Contains(failedChecks(r), m)
		})...)
	}
	all = append(all, concentration(ended.Store())...)
	all = append(all, comparison.Measure{Metric: "evicted_pods", Value: float64(placed.evicted)})
	if c.placement == OneByOne {
		left := 0
		for _, n := range r.AllNotes() {
			if n.Code == replace.CodeNotReplaced {
				left += len(n.Objects)
			}
		}
		all = append(all, comparison.Measure{Metric: "not_replaced", Value: float64(left)})
	}
	return all
}

// packing measures how the pods fill the nodes now.
func (c *imported) packing(now *cluster.Cluster) []comparison.Measure {
	state := usage.NewUsage()
	state.Commit(c.priced(now, everything(now)))
	state.Begin(0)
	u := state.Finish(sim.Time(time.Second))
	return []comparison.Measure{
		{Metric: costPerHour, Value: u.CostPerHour}, {Metric: nodesUsed, Value: u.NodesInUse}, {Metric: unplaced, Value: float64(u.Unscheduled)},
		{Metric: "allocation", Value: u.Allocation}, {Metric: "packing_density", Value: u.PackingDensity},
		{Metric: "fragmentation", Value: u.Fragmentation}, {Metric: "imbalance", Value: u.Imbalance},
	}
}

// everything returns a commit that creates the nodes, devices and pods that exist.
func everything(c *cluster.Cluster) (commit cluster.Commit) {
	for _, r := range []*api.Resource{api.Nodes, api.ResourceSlices, api.ResourceClaims, api.Pods} {
		for _, o := range c.Store().List(r, "", nil) {
			commit.Changes = append(commit.Changes, cluster.Change{Resource: r, Key: api.KeyOf(o), New: o})
		}
	}
	return commit
}

const controlPlaneRole = "node-role.kubernetes.io/control-plane"

// priced returns a commit in which nodes have the labels by which package usage prices and counts them. It counts a node of the control
// plane only if that takes ordinary pods, as with k3s.
func (c *imported) priced(in *cluster.Cluster, commit cluster.Commit) cluster.Commit {
	if !slices.ContainsFunc(commit.Changes, func(change cluster.Change) bool { return change.Resource == api.Nodes }) {
		return commit
	}
	commit.Changes = slices.Clone(commit.Changes)
	for i := range commit.Changes {
		node, ok := commit.Changes[i].New.(*corev1.Node)
		if !ok {
			continue
		}
		node = api.Shallow(node)
		if price := c.price(in, node.Name); price > 0 {
			node.Labels = api.With(node.Labels, prices.CostLabel, strconv.FormatFloat(price, 'f', -1, 64))
		}
		if !slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool {
			return t.Key == controlPlaneRole && t.Effect != corev1.TaintEffectPreferNoSchedule
		}) {
			node.Labels = api.Without(node.Labels, controlPlaneRole)
		}
		commit.Changes[i].New = node
	}
	return commit
}

// price returns what a node costs in dollars an hour, or 0 if only its size can tell.
func (c *imported) price(in *cluster.Cluster, name string) float64 {
	for i := range c.Pools {
		if j, found := slices.BinarySearch(c.Pools[i].Nodes, name); found {
			return c.Pools[i].NodePrices[j]
		}
	}
	if node := in.Node(name); node != nil {
		pools := in.Topology().NodePools
		if i := slices.IndexFunc(pools, func(p cluster.NodePool) bool { return p.Name == node.Pool }); i >= 0 {
			return float64(pools[i].MicroDollarsPerHour) / 1e6
		}
	}
	return 0
}

// concentration measures how close together the replicas of workloads are: the price of packing. Only workloads with several pods on nodes
// count. There are no values for zones unless the nodes are in several.
func concentration(store *cluster.Store) []comparison.Measure {
	zones, distinct := map[string]string{}, map[string]bool{}
	for _, node := range store.List(api.Nodes, "", nil) {
		if zone := node.GetLabels()[corev1.LabelTopologyZone]; zone != "" {
			zones[node.GetName()], distinct[zone] = zone, true
		}
	}
	nodesOf := map[string][]string{}
	for _, o := range store.List(api.Pods, "", nil) {
		if pod := o.(*corev1.Pod); pod.Spec.NodeName != "" && api.IsPodActive(pod) {
			if owner := health.OwnerOf(store, pod).Ref; !slices.Contains(withoutReplicas, owner.Kind) {
				workload := owner.Namespace + "/" + owner.Kind + "/" + owner.Name
				nodesOf[workload] = append(nodesOf[workload], pod.Spec.NodeName)
			}
		}
	}
	measure := func(domain string, of func(node string) string) []comparison.Measure {
		var workloads, single, shares float64
		for _, workload := range api.SortedKeys(nodesOf) {
			nodes, counts, most := nodesOf[workload], map[string]int{}, 0
			if len(nodes) < 2 {
				continue
			}
			for _, node := range nodes {
				counts[of(node)]++
				most = max(most, counts[of(node)])
			}
			workloads, shares = workloads+1, shares+float64(100*most)/float64(len(nodes))
			if most == len(nodes) {
				single++
			}
		}
		return []comparison.Measure{{Metric: domain + "_concentration", Value: shares / max(workloads, 1)}, {Metric: "single_" + domain + "_workloads", Value: single}}
	}
	all := measure("node", func(node string) string { return node })
	if len(distinct) > 1 {
		all = append(all, measure("zone", func(node string) string { return zones[node] })...)
	}
	return all
}

// withoutReplicas are the kinds of owners whose pods do not stand in for each other.
var withoutReplicas = []string{api.Pods.Kind, api.DaemonSets.Kind, api.Jobs.Kind, api.CronJobs.Kind, api.Nodes.Kind}

// isEvicted reports whether a pod was evicted through the API.
func isEvicted(pod *corev1.Pod) bool {
	c := api.PodCondition(pod, corev1.DisruptionTarget)
	return c != nil && c.Reason == "EvictionByEvictionAPI"
}
