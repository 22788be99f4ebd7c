package existing

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// annotationAttach leaves a node's volumes to the attach-detach controller.
const annotationAttach = "volumes.kubernetes.io/controller-managed-attach-detach"

// defaultMaxPods is the kubelet's default.
const defaultMaxPods = 110

// Node is a machine with what runs on it.
type Node struct {
	Object *corev1.Node
	IP     string
	// Pods are those that are bound to the node and have not ended, sorted by key.
	Pods []*corev1.Pod
	// Disks has the attached disks of each pod, by the name of the pod's volume.
	Disks map[types.UID]map[string]corev1.UniqueVolumeName
	// Drivers are those of the node's CSINode.
	Drivers []storagev1.CSINodeDriver
	// Runtime is nil unless the node comes from another simulation.
	Runtime *runtime.Saved
}

// Down reports whether the node had stopped reporting.
func (n *Node) Down() bool { return n.Condition(corev1.NodeReady) == corev1.ConditionUnknown }

// Condition returns the status of a condition, or "".
func (n *Node) Condition(t corev1.NodeConditionType) corev1.ConditionStatus {
	if c := api.NodeCondition(n.Object, t); c != nil {
		return c.Status
	}
	return ""
}

// Zone returns the node's zone, or "".
func (n *Node) Zone() string {
	return cmp.Or(n.Object.Labels[corev1.LabelTopologyZone], n.Object.Labels[corev1.LabelFailureDomainBetaZone])
}

// Region returns the node's region, or "".
func (n *Node) Region() string {
	return cmp.Or(n.Object.Labels[corev1.LabelTopologyRegion], n.Object.Labels[corev1.LabelFailureDomainBetaRegion])
}

// OwnTaints returns the taints of a node without those that describe its present state.
func OwnTaints(n *corev1.Node) []corev1.Taint {
	return slices.DeleteFunc(slices.Clone(n.Spec.Taints), func(t corev1.Taint) bool {
		return strings.HasPrefix(t.Key, "node.kubernetes.io/") || strings.HasPrefix(t.Key, "node.cloudprovider.kubernetes.io/") ||
			slices.Contains([]string{"ToBeDeletedByClusterAutoscaler", "DeletionCandidateOfClusterAutoscaler", "karpenter.sh/disrupted"}, t.Key)
	})
}

// prepareNodes completes the nodes and finds their pods.
func (b *builder) prepareNodes() {
	for _, n := range all[*corev1.Node](b, api.Nodes) {
		n.Annotations = api.With(n.Annotations, annotationAttach, "true")
		n.Status.Capacity = completed(n.Status.Capacity, n.Status.Allocatable)
		if len(n.Status.Allocatable) == 0 {
			n.Status.Allocatable = n.Status.Capacity
		}
		if _, has := n.Status.Allocatable[corev1.ResourcePods]; !has {
			n.Status.Allocatable = completed(n.Status.Allocatable, corev1.ResourceList{corev1.ResourcePods: *n.Status.Capacity.Pods()})
		}
		if api.NodeCondition(n, corev1.NodeReady) == nil {
			n.Status.Conditions = api.Append(n.Status.Conditions, corev1.NodeCondition{
				Type: corev1.NodeReady, Status: corev1.ConditionTrue, Reason: "KubeletReady",
				LastHeartbeatTime: n.CreationTimestamp, LastTransitionTime: n.CreationTimestamp,
			})
		}
		b.Nodes[n.Name] = &Node{Object: n}
	}
	for _, pod := range all[*corev1.Pod](b, api.Pods) {
		if n := b.Nodes[pod.Spec.NodeName]; n != nil && !api.IsPodTerminal(pod) {
			n.Pods = append(n.Pods, pod)
		}
	}
}

// completed returns a list with the resources of other that it lacks, and with a number of pods.
func completed(list, other corev1.ResourceList) corev1.ResourceList {
	out := corev1.ResourceList{corev1.ResourcePods: *resource.NewQuantity(defaultMaxPods, resource.DecimalSI)}
	maps.Copy(out, other)
	maps.Copy(out, list)
	return out
}

func (b *builder) sortedNodes() []*Node {
	nodes := make([]*Node, 0, len(b.Nodes))
	for _, name := range api.SortedKeys(b.Nodes) {
		nodes = append(nodes, b.Nodes[name])
	}
	return nodes
}
