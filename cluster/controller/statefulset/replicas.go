package statefulset

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// sortPods returns the set's replicas by ordinal, nil where one is missing, and the surplus pods from the highest ordinal down.
func sortPods(set *appsv1.StatefulSet, pods []*corev1.Pod) (replicas, surplus []*corev1.Pod) {
	replicas = make([]*corev1.Pod, *set.Spec.Replicas)
	for _, pod := range pods {
		switch ordinal := ordinalOf(pod); {
		case isReplica(set, ordinal):
			replicas[ordinal-firstOrdinal(set)] = pod
		case ordinal >= 0:
			surplus = append(surplus, pod)
		}
	}
	slices.SortFunc(surplus, func(a, b *corev1.Pod) int { return ordinalOf(b) - ordinalOf(a) })
	return replicas, surplus
}

// exists reports whether the pod is one that the API server knows, not one that is still to be created.
func exists(pod *corev1.Pod) bool { return pod.Status.Phase != "" }

func isRunningAndReady(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodRunning && api.IsPodReady(pod)
}

func isUnavailable(set *appsv1.StatefulSet, pod *corev1.Pod, now time.Time) bool {
	return pod.DeletionTimestamp != nil || !api.IsPodAvailable(pod, set.Spec.MinReadySeconds, now)
}

// firstUnavailable is the unavailable pod with the lowest ordinal, replicas first; nil if there is none.
func firstUnavailable(set *appsv1.StatefulSet, replicas, surplus []*corev1.Pod, now time.Time) *corev1.Pod {
	unavailable := func(pod *corev1.Pod) bool { return isUnavailable(set, pod, now) }
	if i := slices.IndexFunc(replicas, unavailable); i >= 0 {
		return replicas[i]
	}
	for _, pod := range slices.Backward(surplus) {
		if unavailable(pod) {
			return pod
		}
	}
	return nil
}

// outdated returns the pods that a rolling update replaces now, from the highest ordinal down to the partition. Before v1.37 it is
// one pod at a time, and none while an updated pod is unavailable.
func outdated(set *appsv1.StatefulSet, replicas []*corev1.Pod, revision string, now time.Time) []*corev1.Pod {
	for _, pod := range slices.Backward(replicas[min(partition(set), len(replicas)):]) {
		if revisionOf(pod) != revision && pod.DeletionTimestamp == nil {
			return []*corev1.Pod{pod}
		}
		if isUnavailable(set, pod, now) {
			return nil
		}
	}
	return nil
}

// outdatedWithin is outdated for the feature gate MaxUnavailableStatefulSet: as many pods go as may be unavailable.
func outdatedWithin(set *appsv1.StatefulSet, replicas []*corev1.Pod, revision string, now time.Time, minor int) []*corev1.Pod {
	allowed := allowedDeletions(set, replicas, now, minor)
	var out []*corev1.Pod
	for _, pod := range slices.Backward(replicas[min(partition(set), len(replicas)):]) {
		if len(out) >= allowed {
			break
		}
		if revisionOf(pod) != revision && pod.DeletionTimestamp == nil {
			out = append(out, pod)
		}
	}
	return out
}

// outdatedBrokenFirst is outdatedWithin for a parallel set from v1.37: old pods that are unavailable anyway always go.
func outdatedBrokenFirst(set *appsv1.StatefulSet, replicas []*corev1.Pod, revision string, now time.Time, minor int) []*corev1.Pod {
	var broken, working []*corev1.Pod
	for i, pod := range slices.Backward(replicas) {
		switch {
		case i < partition(set) || revisionOf(pod) == revision || isTerminating(pod):
		case isUnavailable(set, pod, now):
			broken = append(broken, pod)
		default:
			working = append(working, pod)
		}
	}
	return append(broken, working[:min(allowedDeletions(set, replicas, now, minor), len(working))]...)
}

// allowedDeletions returns how many more replicas may become unavailable. From v1.38, those below the partition count neither as
// unavailable nor for a percentage.
func allowedDeletions(set *appsv1.StatefulSet, replicas []*corev1.Pod, now time.Time, minor int) int {
	if minor >= 38 {
		replicas = replicas[min(partition(set), len(replicas)):]
	}
	allowed := maxUnavailable(set, len(replicas))
	for _, pod := range replicas {
		if isUnavailable(set, pod, now) {
			allowed--
		}
	}
	return max(allowed, 0)
}

// partition is the number of replicas, counted from the first, that a rolling update leaves alone.
func partition(set *appsv1.StatefulSet) int {
	if u := set.Spec.UpdateStrategy.RollingUpdate; u != nil {
		return int(*u.Partition)
	}
	return 0
}

// maxUnavailable is rounded down, but at least 1.
func maxUnavailable(set *appsv1.StatefulSet, replicas int) int {
	u := set.Spec.UpdateStrategy.RollingUpdate
	if u == nil || u.MaxUnavailable == nil {
		return 1
	}
	n, err := intstr.GetScaledValueFromIntOrPercent(u.MaxUnavailable, replicas, false)
	if err != nil {
		return 1 // Validation admits nothing that fails here.
	}
	return max(1, n)
}
