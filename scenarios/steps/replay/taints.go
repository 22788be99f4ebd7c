package replay

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/helper"
)

// lastingTaints has the taints that each node has had since it was first seen. A correct scheduler may not know of a later one yet.
type lastingTaints map[string][]corev1.Taint

// follow takes the state of a node, which is nil if it was deleted.
func (l lastingTaints) follow(name string, node *corev1.Node) {
	switch before, known := l[name]; {
	case node == nil:
		l[name] = nil
	case known:
		l[name] = slices.DeleteFunc(before, func(t corev1.Taint) bool {
			return !slices.ContainsFunc(node.Spec.Taints, func(now corev1.Taint) bool { return now.MatchTaint(&t) && now.Value == t.Value })
		})
	default:
		l[name] = slices.Clone(node.Spec.Taints)
	}
}

// against returns a taint that should have kept a pod from its node, or nil.
func (l lastingTaints) against(pod *corev1.Pod) *corev1.Taint {
	return helper.FindUntolerated(l[pod.Spec.NodeName], pod.Spec.Tolerations)
}
