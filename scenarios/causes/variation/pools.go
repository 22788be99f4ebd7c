package variation

import (
	"encoding/json"
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// poolsOf returns the node pools in the result of Settings.
func poolsOf(settings Tree) []Field {
	return Field{Value: settings}.At("cluster", "nodePools").Children()
}

// MoreNodes returns an edit for each node pool that doubles its count, or the most nodes that an autoscaler may give it.
func MoreNodes(settings Tree) (all []Edit) {
	for _, pool := range poolsOf(settings) {
		size := pool.At("autoscaling", "max")
		if size.Value == nil {
			size = pool.At("count")
		}
		if nodes, _ := size.Value.(int); nodes > 0 {
			all = append(all, size.Set(2*nodes))
		}
	}
	return all
}

// AddsNodes reports whether a variation has an edit of MoreNodes.
func (v Variation) AddsNodes() bool { return slices.ContainsFunc(v.Settings, Edit.addsNodes) }

func (e Edit) addsNodes() bool {
	return e.To != nil && slices.Contains([]string{"cluster.nodePools.count", "cluster.nodePools.autoscaling.max"}, e.Path.Keys())
}

// TaintsOfPools returns the taints of each node pool.
func TaintsOfPools(settings Tree) (all [][]corev1.Taint) {
	for _, pool := range poolsOf(settings) {
		var taints []corev1.Taint
		if data, err := json.Marshal(pool.At("taints").Value); err == nil && json.Unmarshal(data, &taints) == nil {
			all = append(all, taints)
		}
	}
	return all
}
