package nodefit

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"
)

// Selector selects nodes by their labels and names. The zero value selects all.
type Selector struct {
	parsed *nodeaffinity.LazyErrorNodeSelector
}

// AnyOf selects the nodes that match one of the terms. An empty or invalid term matches none.
func AnyOf(choices ...corev1.NodeSelectorTerm) Selector {
	return Selector{nodeaffinity.NewLazyErrorNodeSelector(&corev1.NodeSelector{NodeSelectorTerms: choices})}
}

// Matches reports whether a node is selected.
func (s Selector) Matches(n *corev1.Node) bool {
	if s.parsed == nil {
		return true
	}
	matches, err := s.parsed.Match(n)
	return matches && err == nil
}

// Selects returns a function that reports whether a node matches a pod's node selector and required node affinity.
func Selects(pod *corev1.Pod) func(*corev1.Node) bool {
	required := nodeaffinity.GetRequiredNodeAffinity(pod)
	return func(n *corev1.Node) bool {
		matches, err := required.Match(n)
		return matches && err == nil
	}
}

// Tolerates reports whether a pod tolerates all taints that keep new pods off a node.
func Tolerates(pod *corev1.Pod, n *corev1.Node) bool {
	return !slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool {
		return t.Effect != corev1.TaintEffectPreferNoSchedule && !ToleratesTaint(pod, t)
	})
}

// ToleratesTaint reports whether a pod tolerates a taint.
func ToleratesTaint(pod *corev1.Pod, t corev1.Taint) bool {
	return corev1helpers.TolerationsTolerateTaint(klog.Logger{}, pod.Spec.Tolerations, &t, false)
}
