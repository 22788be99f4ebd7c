package cluster

import (
	"cmp"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kubelet/podstatus"
)

// EvictionError says that a kubelet has evicted the wrong pod.
type EvictionError struct {
	Node, Message string
}

func (e *EvictionError) Error() string {
	return fmt.Sprintf("a kubelet under pressure evicts a pod within its requests only if no other pod exceeds its requests: %s: %s", e.Node, e.Message)
}

// auditEvictions compares, by itself, what the pods of a node use and request whenever its kubelet evicts one of them.
//
// Exceptions: critical pods are never evicted, whatever they use. Inodes and process IDs cannot be requested. Before v1.38, a
// kubelet overlooks the requests of containers if their pod has resources of its own (kubernetes/kubernetes pull request 143864).
func (c *Cluster) auditEvictions(n *Node) func(*corev1.Pod, corev1.ResourceName, []*corev1.Pod) {
	minor := cmp.Or(c.topology.Minor, api.DefaultMinor)
	return func(victim *corev1.Pod, r corev1.ResourceName, active []*corev1.Pod) {
		if podstatus.IsCritical(victim) {
			c.found(&EvictionError{n.Name, fmt.Sprintf("the critical pod %s/%s is evicted", victim.Namespace, victim.Name)})
		}
		if r != corev1.ResourceMemory && r != corev1.ResourceEphemeralStorage || n.excess(victim, r, minor) > 0 {
			return
		}
		for _, other := range active {
			if excess := n.excess(other, r, minor); excess > 0 && !podstatus.IsCritical(other) {
				c.found(&EvictionError{n.Name, fmt.Sprintf("%s/%s is evicted, although %s/%s uses %d bytes of %s more than it requests",
					victim.Namespace, victim.Name, other.Namespace, other.Name, excess, r)})
				return
			}
		}
	}
}

// excess returns how much more the running containers of a pod use than it requests.
func (n *Node) excess(pod *corev1.Pod, r corev1.ResourceName, minor int) int64 {
	overlooked := minor < 38 && resource.IsPodLevelResourcesSet(pod)
	requests := resource.PodRequests(pod, resource.PodResourcesOptions{SkipContainerLevelResources: overlooked})
	requested := requests[r]
	used := -requested.Value()
	for _, c := range n.kubelet.Runtime.Usage(pod.UID) {
		switch {
		case !c.Running:
		case r == corev1.ResourceMemory:
			used += c.MemoryBytes
		default:
			used += c.WritableLayerBytes + c.LogBytes
			for _, v := range c.Volumes {
				used += v.Bytes
			}
		}
	}
	return used
}
