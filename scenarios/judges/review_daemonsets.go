package judges

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	corev1helpers "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/daemonset"
)

const controlPlaneTaint = "node-role.kubernetes.io/control-plane"

// daemonSetReason says why a DaemonSet runs on no node, or "". Kubernetes takes such a DaemonSet for ready.
func (s *selectors) daemonSetReason(ds *appsv1.DaemonSet) string {
	if ds.Status.DesiredNumberScheduled > 0 || IsUnobserved(ds) {
		return ""
	}
	spec := &ds.Spec.Template.Spec
	nodes := api.Items[*corev1.Node](s.store.List(api.Nodes, "", nil))
	selected := selectedNodes(spec, nodes)
	if len(selected) == 0 {
		return "it runs on no node: " + unmatchedNodes(spec, nodes)
	}
	reason := "" // It stays empty if a node has just become suitable.
	for _, node := range selected {
		taint, keepsAway := corev1helpers.FindMatchingUntoleratedTaint(klog.Logger{}, node.Spec.Taints, daemonset.Tolerations(spec), repels, false)
		if !keepsAway {
			continue
		}
		reason = fmt.Sprintf("it runs on no node: it does not tolerate the taint %s of node %s", taint.ToString(), node.Name)
		if taint.Key != controlPlaneTaint { // That one is usual, and explains less than another.
			break
		}
	}
	return reason
}

// repels reports whether a taint keeps new pods off a node.
func repels(t *corev1.Taint) bool { return t.Effect != corev1.TaintEffectPreferNoSchedule }

// selectedNodes are the nodes that a pod's spec allows, whatever their taints.
func selectedNodes(spec *corev1.PodSpec, nodes []*corev1.Node) (selected []*corev1.Node) {
	affinity := nodeaffinity.GetRequiredNodeAffinity(&corev1.Pod{Spec: *spec})
	for _, node := range nodes {
		if matches, _ := affinity.Match(node); matches && (spec.NodeName == "" || spec.NodeName == node.Name) {
			selected = append(selected, node)
		}
	}
	return selected
}

// unmatchedNodes says why a pod's spec allows none of the nodes.
func unmatchedNodes(spec *corev1.PodSpec, nodes []*corev1.Node) string {
	selector := &corev1.PodSpec{NodeSelector: spec.NodeSelector}
	switch {
	case len(nodes) == 0:
		return "the cluster has none"
	case len(selectedNodes(selector, nodes)) == 0:
		return "no node has the labels " + labels.Set(spec.NodeSelector).String()
	case spec.NodeName != "":
		return "its nodeName allows only " + spec.NodeName
	}
	return "no node matches its required nodeAffinity"
}
