package eviction

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// HasLimits reports whether the pod's local storage is limited.
func HasLimits(pod *corev1.Pod) bool {
	for i := range pod.Spec.Volumes {
		if e := pod.Spec.Volumes[i].EmptyDir; e != nil && e.SizeLimit != nil {
			return true
		}
	}
	_, has := resource.PodLimits(pod, resource.PodResourcesOptions{})[corev1.ResourceEphemeralStorage]
	return has
}

// OverLimit returns the message for a pod that uses more local storage than it may: in an emptyDir volume, in all, or in one of its
// containers. It returns "" for other pods. Before v1.37, a sidecar's limit counts only for the sum.
func OverLimit(pod *corev1.Pod, s *Stats, minor int) string {
	for i := range pod.Spec.Volumes {
		v := &pod.Spec.Volumes[i]
		if v.EmptyDir == nil || v.EmptyDir.SizeLimit == nil || v.EmptyDir.SizeLimit.Sign() <= 0 {
			continue
		}
		for _, used := range s.Volumes {
			if used.Name == v.Name && v.EmptyDir.SizeLimit.CmpInt64(used.Bytes) < 0 {
				return fmt.Sprintf("Usage of EmptyDir volume %q exceeds the limit %q. ", v.Name, v.EmptyDir.SizeLimit.String())
			}
		}
	}
	if limit, has := resource.PodLimits(pod, resource.PodResourcesOptions{})[corev1.ResourceEphemeralStorage]; has {
		if limit.CmpInt64(s.used(corev1.ResourceEphemeralStorage)) < 0 {
			return fmt.Sprintf("Pod ephemeral local storage usage exceeds the total limit of containers %s. ", limit.String())
		}
	}
	containers := pod.Spec.Containers
	for i := range pod.Spec.InitContainers {
		if c := &pod.Spec.InitContainers[i]; minor >= 37 && api.IsSidecar(c) {
			containers = api.Append(containers, *c)
		}
	}
	return containerOverLimit(containers, s)
}

func containerOverLimit(containers []corev1.Container, s *Stats) string {
	for _, used := range s.Containers {
		for i := range containers {
			c := &containers[i]
			limit := c.Resources.Limits.StorageEphemeral()
			if c.Name == used.Name && !limit.IsZero() && limit.CmpInt64(used.RootfsBytes+used.LogBytes) < 0 {
				return fmt.Sprintf("Container %s exceeded its local ephemeral storage limit %q. ", c.Name, limit.String())
			}
		}
	}
	return ""
}
