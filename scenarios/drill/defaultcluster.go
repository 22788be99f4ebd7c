package drill

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// enlargement is the factor by which the nodes of a tight default cluster grow. One node then holds the pods of all three, twice.
const enlargement = 8

// isTight reports whether a trial could run out of room: some node cannot hold all pods twice, as a roll-out may need.
func isTight(nodes []Node) bool {
	nodes = slices.DeleteFunc(nodes, func(n Node) bool { return n.ControlPlane })
	var all Resources
	for _, n := range nodes {
		all = Resources{all.MilliCPU + n.Requested.MilliCPU, all.MemoryBytes + n.Requested.MemoryBytes, all.Pods + n.Requested.Pods}
	}
	return slices.ContainsFunc(nodes, func(n Node) bool {
		return 2*all.MilliCPU > n.Allocatable.MilliCPU || 2*all.MemoryBytes > n.Allocatable.MemoryBytes || 2*all.Pods > n.Allocatable.Pods
	})
}

// mostNodes limits how many nodes the default cluster can get.
const mostNodes = 30

// nodesNeeded returns how many larger nodes the default cluster needs so that it causes no finding, or 0 if it can stay as it is.
// ready says that trials can follow the first run.
func nodesNeeded(c *cluster.Cluster, first *reports.Report, ready bool) (nodes int) {
	today := c.Topology().NodePools[0].Count // Further pools are for certain pods.
	switch {
	case lacksRoom(first):
		nodes = today
	case ready && isTight(nodesOf(c)):
		return today
	}
	for _, w := range health.Of(c).Replicated() {
		if nodes > 0 && w.Serving < w.Desired && w.Resource != api.DaemonSets { // Each replica may need a node of its own, and a roll-out one more.
			nodes = max(nodes, min((w.Desired/today+1)*today, mostNodes))
		}
	}
	return nodes
}

// lacksRoom reports whether a run has failed for pods without a node.
func lacksRoom(run *reports.Report) bool {
	return slices.ContainsFunc(run.Findings(), func(f reports.Finding) bool {
		return f.Cause != nil && f.Cause.Kind == reports.CauseScheduling && f.Cause.Reason == corev1.PodReasonUnschedulable
	})
}

// roomMatters reports whether pods of a first run have lacked resources, or have found nodes in a larger cluster. first may be nil.
func roomMatters(first *reports.Report, larger *Result) bool {
	if first == nil || !lacksRoom(first) {
		return false
	}
	again := cmp.Or(larger.NotReady, larger.PartlyReady)
	lacksResources := func(f reports.Finding) bool { return f.Cause != nil && f.Cause.Field == decision.RequestsField }
	return again == nil || !lacksRoom(again) || slices.ContainsFunc(first.Findings(), lacksResources)
}

// enlarge gives each pool of the default cluster a number of larger nodes. The Nodes of stubs, which have names, only get larger.
func enlarge(t *cluster.Topology, nodes int) {
	t.NodePools = slices.Clone(t.NodePools)
	for i := range t.NodePools {
		capacity := t.NodePools[i].FullCapacity().DeepCopy()
		for _, name := range api.SortedKeys(capacity) {
			amount, factor := capacity[name], int64(enlargement)
			if name == corev1.ResourcePods {
				factor = 2 // A node has 254 addresses for pods.
			}
			amount.Mul(factor)
			capacity[name] = amount
		}
		pool := &t.NodePools[i]
		pool.Capacity = capacity
		if len(pool.Names) == 0 {
			pool.Count = max(pool.Count, nodes)
		}
	}
}
