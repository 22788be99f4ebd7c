package endpointutil

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/controller"
)

// EachChange is controller.EachChange.
func EachChange(old, cur []*corev1.Pod, f func(old, cur *corev1.Pod)) {
	controller.EachChange(old, cur, f)
}
