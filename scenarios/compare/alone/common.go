package alone

import corev1 "k8s.io/api/core/v1"

// commonParts has the parts of a pod that depend only on its GPUs. Pods share them, because a long queue is most of a run's memory.
type commonParts struct {
	limits      map[int32]corev1.ResourceList
	tolerations []corev1.Toleration
}

// share replaces the parts of a pod with equal ones of an earlier pod.
func (c *commonParts) share(spec *corev1.PodSpec, gpus int32) {
	if gpus == 0 {
		return
	}
	if c.limits == nil {
		c.limits, c.tolerations = map[int32]corev1.ResourceList{}, spec.Tolerations
	}
	spec.Tolerations = c.tolerations
	resources := &spec.Containers[0].Resources
	if len(resources.Limits) == 0 { // The pod asks for its GPUs by annotations.
		return
	}
	if c.limits[gpus] == nil {
		c.limits[gpus] = resources.Limits
	}
	resources.Limits = c.limits[gpus]
}
