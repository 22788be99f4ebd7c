package refs

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// LastingContainers returns the containers of a pod that run at the same time: sidecars, and those that are no init containers.
func LastingContainers(spec *corev1.PodSpec) []corev1.Container {
	var all []corev1.Container
	for i := range spec.InitContainers {
		if api.Deref(spec.InitContainers[i].RestartPolicy, "") == corev1.ContainerRestartPolicyAlways {
			all = append(all, spec.InitContainers[i])
		}
	}
	return append(all, spec.Containers...)
}
