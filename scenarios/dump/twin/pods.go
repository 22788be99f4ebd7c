package twin

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/cluster/controller/daemonset"
)

// defaultTolerationSeconds is the API server's default for nodes that are not ready or unreachable.
const defaultTolerationSeconds = 300

// devicesGate keeps a pod pending that had claims for devices.
const devicesGate = "fauxkube.dev/devices"

// completePods adds what admission and the kubelet write into every pod.
func (b *builder) completePods() {
	defaults := registry.NodeTolerations(defaultTolerationSeconds, defaultTolerationSeconds)
	for _, pod := range b.Pods {
		b.simulateVolumes(pod, &pod.Spec)
		if withoutDevices(&pod.Spec) {
			b.note(devicesLeftOut, pod)
			if pod.Spec.NodeName == "" && api.PodCondition(pod, corev1.PodScheduled) != nil { // It may have waited for a device.
				pod.Spec.SchedulingGates = api.Append(pod.Spec.SchedulingGates, corev1.PodSchedulingGate{Name: devicesGate})
			}
		}
		pod.Status.ResourceClaimStatuses, pod.Status.ExtendedResourceClaimStatus = nil, nil
		if pod.Status.QOSClass == "" {
			pod.Status.QOSClass = registry.QOSClass(&pod.Spec)
		}
		if pod.Status.Phase == "" && api.IsPodReady(pod) {
			pod.Status.Phase = corev1.PodRunning
		}
		if pod.Status.Phase == corev1.PodRunning && api.PodCondition(pod, corev1.PodReady) == nil && allReady(pod.Status.ContainerStatuses) {
			pod.Status.Conditions = api.Append(pod.Status.Conditions, corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionTrue})
		}
		if c := api.PodCondition(pod, corev1.PodReady); c != nil && c.LastTransitionTime.IsZero() {
			pod.Status.Conditions = slices.Clone(pod.Status.Conditions)
			api.PodCondition(pod, corev1.PodReady).LastTransitionTime = pod.CreationTimestamp
		}
		if pod.Spec.NodeName == "" && !api.IsPodTerminal(pod) && pod.Status.Phase != corev1.PodPending {
			pod.Status, b.statusless[pod.UID] = corev1.PodStatus{Phase: corev1.PodPending, QOSClass: pod.Status.QOSClass}, true
		}
		if api.IsPodReady(pod) { // New nodes and changes of the model start copies of it.
			withoutSysctls(&pod.Spec)
		}
		if isMirror(pod) {
			continue
		}
		if pod.Spec.ServiceAccountName == "" {
			pod.Spec.ServiceAccountName, pod.Spec.DeprecatedServiceAccount = defaultAccount, defaultAccount
		}
		if ref := api.ControllerOf(&pod.ObjectMeta); ref != nil && resourceOf(ref) == api.DaemonSets {
			pod.Spec.Tolerations = withMissing(pod.Spec.Tolerations, daemonset.Tolerations(&pod.Spec))
		}
		pod.Spec.Tolerations = withMissing(pod.Spec.Tolerations, defaults)
	}
}

func allReady(statuses []corev1.ContainerStatus) bool {
	return !slices.ContainsFunc(statuses, func(s corev1.ContainerStatus) bool { return !s.Ready })
}

// withMissing adds the tolerations for whose taints there is none yet.
func withMissing(have, wanted []corev1.Toleration) []corev1.Toleration {
	for _, w := range wanted {
		if !slices.ContainsFunc(have, func(t corev1.Toleration) bool {
			return (t.Key == "" || t.Key == w.Key) && (t.Effect == "" || t.Effect == w.Effect)
		}) {
			have = api.Append(have, w)
		}
	}
	return have
}

func isMirror(pod *corev1.Pod) bool {
	_, mirror := pod.Annotations[corev1.MirrorPodAnnotationKey]
	return mirror
}

// stuckAfter is how long something must have been overdue to count as stuck instead of under way.
const stuckAfter = 5 * time.Minute

func (b *builder) overdue(t *metav1.Time) bool { return t != nil && b.Time.Sub(t.Time) > stuckAfter }

// containersOf returns the init containers and the others. The pointers are into the spec.
func containersOf(spec *corev1.PodSpec) []*corev1.Container {
	out := make([]*corev1.Container, 0, len(spec.InitContainers)+len(spec.Containers))
	for i := range spec.InitContainers {
		out = append(out, &spec.InitContainers[i])
	}
	for i := range spec.Containers {
		out = append(out, &spec.Containers[i])
	}
	return out
}

// containerNamed returns a container or an init container, or nil.
func containerNamed(spec *corev1.PodSpec, name string) *corev1.Container {
	for _, list := range [][]corev1.Container{spec.Containers, spec.InitContainers} {
		for i := range list {
			if list[i].Name == name {
				return &list[i]
			}
		}
	}
	return nil
}

// sameImages reports whether each container of a template has its image in the other spec, which may have more containers.
func sameImages(template, other *corev1.PodSpec) bool {
	return !slices.ContainsFunc(containersOf(template), func(c *corev1.Container) bool {
		same := containerNamed(other, c.Name)
		return same == nil || same.Image != c.Image
	})
}
