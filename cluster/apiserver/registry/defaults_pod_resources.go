package registry

import (
	"maps"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	helper "k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// defaultSentResources sets the defaults of a pod's spec.resources as versions before v1.37 do: before admission, and the requests only if
// there are limits. It ignores other objects.
func defaultSentResources(obj api.Object) {
	if pod, ok := obj.(*corev1.Pod); ok && podResourcesSet(pod) {
		if defaultHugePageLimits(pod); len(pod.Spec.Resources.Limits) > 0 {
			defaultPodRequests(pod)
		}
	}
}

// defaultAdmittedResources sets the defaults of spec.resources as v1.37 does, after admission has changed the containers. A request without
// a limit gets one if all containers have one.
func defaultAdmittedResources(ctx *Context, pod *corev1.Pod) {
	if !podResourcesSet(pod) || !ctx.enabled("PodLevelResourcesFixDefaulting") {
		return
	}
	defaultHugePageLimits(pod)
	defaultPodRequests(pod)
	r, limits := pod.Spec.Resources, helper.AggregateContainerLimits(pod, helper.PodResourcesOptions{})
	for _, name := range sortedKeys(limits) {
		request, requested := r.Requests[name]
		unlimited := anyContainer(&pod.Spec, func(c *corev1.Container) bool {
			_, has := c.Resources.Limits[name]
			return !has
		})
		if !requested || unlimited || !helper.IsSupportedPodLevelResource(name) {
			delete(limits, name)
		} else if request.Cmp(limits[name]) > 0 {
			limits[name] = request
		}
	}
	r.Limits = withMissing(r.Limits, limits)
}

// defaultHugePageLimits replaces spec.resources by a copy, in which missing limits of huge pages are those of the containers.
func defaultHugePageLimits(pod *corev1.Pod) {
	r := pod.Spec.Resources.DeepCopy()
	pod.Spec.Resources = r
	limits := helper.AggregateContainerLimits(pod, helper.PodResourcesOptions{})
	maps.DeleteFunc(limits, func(name corev1.ResourceName, _ resource.Quantity) bool {
		_, requested := r.Requests[name]
		return requested || !isHugePages(name)
	})
	r.Limits = withMissing(r.Limits, limits)
}

// defaultPodRequests sets missing pod-level requests to those of the containers if there are any, else to the pod-level limits.
func defaultPodRequests(pod *corev1.Pod) {
	r, requests := pod.Spec.Resources, helper.AggregateContainerRequests(pod, helper.PodResourcesOptions{})
	maps.DeleteFunc(requests, func(name corev1.ResourceName, _ resource.Quantity) bool { return isHugePages(name) })
	requests = withMissing(requests, r.Limits)
	maps.DeleteFunc(requests, func(name corev1.ResourceName, _ resource.Quantity) bool {
		return !helper.IsSupportedPodLevelResource(name)
	})
	r.Requests = withMissing(r.Requests, requests)
}
