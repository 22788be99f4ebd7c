package twin

import (
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// shareParts lets the pods of a controller share the memory of equal parts, as pods do that a simulation creates. Every run reads all
// pods several times, and every garbage collection visits them. No value changes.
func (b *builder) shareParts() {
	first := map[types.UID]*corev1.Pod{}
	for _, pod := range b.Pods {
		switch owner := api.ControllerOf(&pod.ObjectMeta); {
		case owner == nil:
		case first[owner.UID] == nil:
			first[owner.UID] = pod
		default:
			sharePod(pod, first[owner.UID])
		}
	}
}

func share[T any](own, other *T) {
	if reflect.DeepEqual(own, other) {
		*own = *other
	}
}

// shareEach calls parts for the elements at equal positions, in a copy of the list.
func shareEach[T any](own *[]T, other []T, parts func(own, other *T)) {
	*own = slices.Clone(*own)
	for i := range min(len(*own), len(other)) {
		parts(&(*own)[i], &other[i])
	}
}

// sharePod shares lists only by their elements, because each pod has its own name for the volume of its token.
func sharePod(pod, other *corev1.Pod) {
	share(&pod.Labels, &other.Labels)
	share(&pod.Annotations, &other.Annotations)
	share(&pod.OwnerReferences, &other.OwnerReferences)
	spec, like := &pod.Spec, &other.Spec
	share(&spec.NodeSelector, &like.NodeSelector)
	share(&spec.Affinity, &like.Affinity)
	share(&spec.Tolerations, &like.Tolerations)
	share(&spec.TopologySpreadConstraints, &like.TopologySpreadConstraints)
	share(&spec.SecurityContext, &like.SecurityContext)
	shareEach(&spec.InitContainers, like.InitContainers, shareContainer)
	shareEach(&spec.Containers, like.Containers, shareContainer)
	shareEach(&spec.Volumes, like.Volumes, func(v, like *corev1.Volume) { share(&v.VolumeSource, &like.VolumeSource) })
	shareEach(&pod.Status.ContainerStatuses, other.Status.ContainerStatuses, func(c, like *corev1.ContainerStatus) {
		share(&c.Resources, &like.Resources)
		share(&c.AllocatedResources, &like.AllocatedResources)
	})
}

func shareContainer(c, like *corev1.Container) {
	share(&c.Args, &like.Args)
	share(&c.Env, &like.Env)
	share(&c.Ports, &like.Ports)
	share(&c.Resources, &like.Resources)
	share(&c.StartupProbe, &like.StartupProbe)
	share(&c.ReadinessProbe, &like.ReadinessProbe)
	share(&c.LivenessProbe, &like.LivenessProbe)
	share(&c.SecurityContext, &like.SecurityContext)
}
