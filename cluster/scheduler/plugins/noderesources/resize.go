package noderesources

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// filterResize rejects the node of a pod whose resize is deferred if it is overcommitted. The node already counts the pod with what it asks
// for. Other deferred resizes do not count, as in the kubelet.
func (f *Fit) filterResize(pod *framework.PodInfo, demands []framework.Demand, node *framework.NodeInfo) *framework.Status {
	requested := slices.Clone(node.Requested)
	for _, other := range node.Pods {
		if other.Pod.UID != pod.Pod.UID && framework.IsResizeDeferred(other.Pod) {
			requested.Add(other.Amounts, -1)
			requested.Add(f.handle.Symbols.RequestOf(asAllocated(other.Pod)).Amounts, 1)
		}
	}
	var lack lack
	for _, d := range demands {
		if capacity := node.Allocatable.At(d.Column); requested.At(d.Column) > capacity {
			lack.add(d.Column, d.Amount > capacity)
		}
	}
	return f.refusal.status(&lack)
}

// asAllocated returns a copy of a pod that requests only what its kubelet has allocated.
func asAllocated(pod *corev1.Pod) *corev1.Pod {
	statuses := slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
	allocated := func(containers []corev1.Container) []corev1.Container {
		containers = slices.Clone(containers)
		for _, s := range statuses {
			i := slices.IndexFunc(containers, func(c corev1.Container) bool { return c.Name == s.Name })
			if i >= 0 && (s.AllocatedResources != nil || s.State.Running != nil) {
				containers[i].Resources.Requests = s.AllocatedResources
			}
		}
		return containers
	}
	pod = api.Shallow(pod)
	pod.Spec.InitContainers, pod.Spec.Containers = allocated(pod.Spec.InitContainers), allocated(pod.Spec.Containers)
	if own := pod.Spec.Resources; own != nil && pod.Status.AllocatedResources != nil {
		requests := corev1.ResourceList{}
		for name := range own.Requests { //sim:unordered builds another map
			if total, ok := pod.Status.AllocatedResources[name]; ok {
				total = total.DeepCopy()
				total.Sub(pod.Spec.Overhead[name]) // The status includes the overhead, and the spec does not.
				requests[name] = total
			}
		}
		pod.Spec.Resources = &corev1.ResourceRequirements{Requests: requests, Limits: own.Limits}
	}
	return pod
}
