package placement

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// Concentration measures how close together the replicas of workloads are: the price of packing. Only workloads with several pods on nodes
// count. There are no values for zones unless the nodes are in several.
func Concentration(store *cluster.Store) []catalogue.Measure {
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
	measure := func(domain string, of func(node string) string) []catalogue.Measure {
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
		return []catalogue.Measure{
			{Metric: domain + "_concentration", Value: shares / max(workloads, 1)},
			{Metric: "single_" + domain + "_workloads", Value: single},
		}
	}
	all := measure("node", func(node string) string { return node })
	if len(distinct) > 1 {
		all = append(all, measure("zone", func(node string) string { return zones[node] })...)
	}
	return all
}

// withoutReplicas are the kinds of owners whose pods do not stand in for each other.
var withoutReplicas = []string{api.Pods.Kind, api.DaemonSets.Kind, api.Jobs.Kind, api.CronJobs.Kind, api.Nodes.Kind}
