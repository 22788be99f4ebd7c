package statefulset

import (
	"fmt"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// splitName returns the set's name and the ordinal that a pod's name consists of; -1 for a name without an ordinal.
func splitName(pod string) (set string, ordinal int) {
	dash := strings.LastIndexByte(pod, '-')
	if dash < 0 {
		return "", -1
	}
	digits := pod[dash+1:]
	if digits == "" || strings.Trim(digits, "0123456789") != "" {
		return "", -1
	}
	n, err := strconv.ParseInt(digits, 10, 32)
	if err != nil {
		return pod[:dash], -1
	}
	return pod[:dash], int(n)
}

func ordinalOf(pod *corev1.Pod) int {
	_, ordinal := splitName(pod.Name)
	return ordinal
}

func podName(set *appsv1.StatefulSet, ordinal int) string {
	return fmt.Sprintf("%s-%d", set.Name, ordinal)
}

// isMember reports whether the pod's name is one that the set gives. Before v1.38, the ordinal may have leading zeros.
func isMember(set *appsv1.StatefulSet, pod *corev1.Pod, minor int) bool {
	parent, ordinal := splitName(pod.Name)
	return parent == set.Name && (minor < 38 || pod.Name == podName(set, ordinal))
}

// firstOrdinal is the ordinal of the first replica.
func firstOrdinal(set *appsv1.StatefulSet) int {
	if set.Spec.Ordinals != nil {
		return int(set.Spec.Ordinals.Start)
	}
	return 0
}

// isReplica reports whether the set, at its present size, has a pod of this ordinal.
func isReplica(set *appsv1.StatefulSet, ordinal int) bool {
	first := firstOrdinal(set)
	return first <= ordinal && ordinal < first+int(*set.Spec.Replicas)
}

// hasIdentity reports whether the pod has the name and the label by which others find it.
func hasIdentity(set *appsv1.StatefulSet, pod *corev1.Pod) bool {
	ordinal := ordinalOf(pod)
	return ordinal >= 0 && pod.Name == podName(set, ordinal) && pod.Labels[appsv1.StatefulSetPodNameLabel] == pod.Name
}

// giveIdentity sets the name and labels of a new pod, which must not be shared yet.
func giveIdentity(set *appsv1.StatefulSet, pod *corev1.Pod, ordinal int) {
	pod.Name, pod.Namespace = podName(set, ordinal), set.Namespace
	pod.Labels = api.With(pod.Labels, appsv1.StatefulSetPodNameLabel, pod.Name)
	pod.Labels[appsv1.PodIndexLabel] = strconv.Itoa(ordinal)
}

func revisionOf(pod *corev1.Pod) string { return pod.Labels[appsv1.StatefulSetRevisionLabel] }
