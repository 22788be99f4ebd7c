package registry

import (
	corev1 "k8s.io/api/core/v1"
)

// QOSClass returns the pod's QoS class. It considers the CPU and memory of the containers, or of the pod if set there:
// Guaranteed if all have limits that equal their requests, BestEffort if there are no requests or limits, and otherwise
// Burstable. It follows the default version.
func QOSClass(s *corev1.PodSpec) corev1.PodQOSClass {
	if r := s.Resources; r != nil && len(r.Requests)+len(r.Limits) > 0 {
		return qosOf(qosState{guaranteed: true}.add(s.Resources))
	}
	q := qosState{guaranteed: true}
	for i := range s.InitContainers {
		q = q.add(&s.InitContainers[i].Resources)
	}
	for i := range s.Containers {
		q = q.add(&s.Containers[i].Resources)
	}
	return qosOf(q)
}

// qosClass is QOSClass for the context's version. Before v1.37, an empty spec.resources hides the resources of the containers.
func qosClass(ctx *Context, s *corev1.PodSpec) corev1.PodQOSClass {
	if s.Resources != nil && !ctx.enabled("PodLevelResourcesFixKubeletQOSClass") {
		return qosOf(qosState{guaranteed: true}.add(s.Resources))
	}
	return QOSClass(s)
}

type qosState struct {
	any        bool // whether any request or limit is set
	guaranteed bool // whether all containers so far have limits that equal their requests
}

func (q qosState) add(r *corev1.ResourceRequirements) qosState {
	for _, name := range [...]corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		request, limit := r.Requests[name], r.Limits[name]
		if request.Sign() > 0 || limit.Sign() > 0 {
			q.any = true
		}
		if limit.Sign() <= 0 || request.Cmp(limit) != 0 {
			q.guaranteed = false
		}
	}
	return q
}

func qosOf(q qosState) corev1.PodQOSClass {
	switch {
	case !q.any:
		return corev1.PodQOSBestEffort
	case q.guaranteed:
		return corev1.PodQOSGuaranteed
	}
	return corev1.PodQOSBurstable
}
