package placement

import (
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/workloads/prices"
)

const controlPlaneRole = "node-role.kubernetes.io/control-plane"

// Prices has what the nodes of an imported cluster cost in dollars an hour, by their names.
type Prices map[string]float64

// Label returns a commit in which the nodes have the labels by which they are priced and counted.
func (p Prices) Label(in *cluster.Cluster, commit cluster.Commit) cluster.Commit {
	if !slices.ContainsFunc(commit.Changes, func(change cluster.Change) bool { return change.Resource == api.Nodes }) {
		return commit
	}
	commit.Changes = slices.Clone(commit.Changes)
	for i := range commit.Changes {
		if node, ok := commit.Changes[i].New.(*corev1.Node); ok {
			commit.Changes[i].New = p.node(in, node)
		}
	}
	return commit
}

// LabelNodes replaces the nodes by copies with the same labels as Label gives them. It does nothing if p is nil.
func (p Prices) LabelNodes(in *cluster.Cluster, nodes []*corev1.Node) {
	for i := 0; p != nil && i < len(nodes); i++ {
		nodes[i] = p.node(in, nodes[i])
	}
}

// node returns a labelled copy. A node of the control plane counts only if it takes ordinary pods, as with k3s.
func (p Prices) node(in *cluster.Cluster, node *corev1.Node) *corev1.Node {
	node = api.Shallow(node)
	if price := p.of(in, node.Name); price > 0 {
		node.Labels = api.With(node.Labels, prices.CostLabel, strconv.FormatFloat(price, 'f', -1, 64))
	}
	if !slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool {
		return t.Key == controlPlaneRole && t.Effect != corev1.TaintEffectPreferNoSchedule
	}) {
		node.Labels = api.Without(node.Labels, controlPlaneRole)
	}
	return node
}

// of returns what a node costs, or 0 if only its size can tell.
func (p Prices) of(in *cluster.Cluster, name string) float64 {
	if price, imported := p[name]; imported {
		return price
	}
	if node := in.Node(name); node != nil {
		pools := in.Topology().NodePools
		if i := slices.IndexFunc(pools, func(p cluster.NodePool) bool { return p.Name == node.Pool }); i >= 0 {
			return float64(pools[i].MicroDollarsPerHour) / 1e6
		}
	}
	return 0
}
