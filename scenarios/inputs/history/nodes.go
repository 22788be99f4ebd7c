package history

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// node is what a Recorder knows of a node.
type node struct {
	// latest lacks the taints that follow from its state.
	latest *corev1.Node
	// created is the object of its Create. It is nil if the node was there at the start, or is not ready for pods yet.
	created                 *corev1.Node
	joined, failed, drained bool
}

// IsOfKubernetes reports whether Kubernetes sets and removes a taint by the state of a node. Changes never have such taints.
func IsOfKubernetes(t corev1.Taint) bool {
	return t.Key != corev1.TaintNodeOutOfService &&
		(strings.HasPrefix(t.Key, "node.kubernetes.io/") || strings.HasPrefix(t.Key, "node.cloudprovider.kubernetes.io/"))
}

// closingTaints are those with which the cluster autoscaler and Karpenter begin to remove a node.
var closingTaints = []string{"ToBeDeletedByClusterAutoscaler", "karpenter.sh/disrupted", "karpenter.sh/disruption"}

// IsClosed reports whether a node is cordoned, or an autoscaler is removing it.
func IsClosed(n *corev1.Node) bool {
	spec := &n.Spec
	return spec.Unschedulable ||
		slices.ContainsFunc(spec.Taints, func(t corev1.Taint) bool { return slices.Contains(closingTaints, t.Key) })
}

func (r *Recorder) seeNode(at Moment, stored *corev1.Node) {
	if n := r.nodes[stored.Name]; n != nil && n.latest.UID != stored.UID {
		r.removeNode(at, stored.Name)
	}
	present := api.Shallow(stored)
	present.Spec = corev1.NodeSpec{
		Unschedulable: stored.Spec.Unschedulable, Taints: slices.DeleteFunc(slices.Clone(stored.Spec.Taints), IsOfKubernetes),
	}
	n, status := r.nodes[stored.Name], readiness(stored)
	switch {
	case at == Before:
		n = &node{joined: true, failed: status != corev1.ConditionTrue}
	case n == nil:
		n = &node{}
		fallthrough
	case !n.joined:
		isStarting := func(t corev1.Taint) bool { return IsOfKubernetes(t) && t.Key != corev1.TaintNodeUnschedulable }
		if n.joined = status == corev1.ConditionTrue && !slices.ContainsFunc(stored.Spec.Taints, isStarting); n.joined {
			n.created = written(present).(*corev1.Node)
			r.add(Change{At: at, Verb: Create, Object: n.created})
		}
	default:
		r.addFields(at, present, changedFields(n.latest, present))
		r.seeHealth(at, n, stored)
	}
	if n.created != nil && status == corev1.ConditionTrue { // A driver registers its devices a little after the node is ready.
		s := &stored.Status
		n.created.Status = corev1.NodeStatus{Capacity: s.Capacity, Allocatable: s.Allocatable, NodeInfo: s.NodeInfo}
	}
	n.latest, r.nodes[stored.Name] = present, n
	n.drained = n.drained && IsClosed(n.latest)
}

func readiness(n *corev1.Node) corev1.ConditionStatus {
	return api.Deref(api.NodeCondition(n, corev1.NodeReady), corev1.NodeCondition{}).Status
}

func (r *Recorder) seeHealth(at Moment, n *node, present *corev1.Node) {
	switch status := readiness(present); {
	case status == corev1.ConditionUnknown && !n.failed:
		n.failed = true
		r.add(Change{At: at, Verb: Fail, Object: named(present)})
	case status == corev1.ConditionTrue && n.failed:
		n.failed = false
		r.add(Change{At: at, Verb: Recover, Object: named(present)})
	case status == corev1.ConditionFalse && readiness(n.latest) == corev1.ConditionTrue:
		r.Omit("reports of kubelets that their nodes were not ready")
	}
}

func (r *Recorder) removeNode(at Moment, name string) {
	switch n := r.nodes[name]; {
	case n == nil:
	case n.joined:
		r.add(Change{At: at, Verb: Delete, Object: named(n.latest)})
	default:
		r.Omit("nodes that never became ready")
	}
	delete(r.nodes, name)
}
