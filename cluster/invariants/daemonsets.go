package invariants

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// daemonPlace is a node as one DaemonSet sees it.
type daemonPlace struct {
	daemonSet types.UID
	node      string
}

// checkDaemons checks that the DaemonSet controller gives a node no second pod, except during an update with surge. Pods that have
// ended or are being deleted don't count. Exceptions are those of checkReplicas: a new leader does not know the pods that its
// predecessor has just created, and a creation without a response is repeated. The controller may act on an earlier spec.
func checkDaemons(c *Checker, broken report) {
	pods := map[daemonPlace]int{}
	remembers := c.remembers(daemonSetController)
	on(c, api.Pods, func(old, new *corev1.Pod) {
		was, is := placeOf(old), placeOf(new)
		if was == is {
			return
		}
		if was.node != "" {
			if pods[was]--; pods[was] == 0 {
				delete(pods, was)
			}
		}
		if is.node == "" {
			return
		}
		pods[is]++
		if old != nil || !remembers() {
			return
		}
		if allowed := daemonsAllowed(c.config.Store, new); pods[is] > allowed {
			broken(new, "it was created on %s, which has %d pods now and may have %d", is.node, pods[is], allowed)
		}
	})
}

// placeOf returns where a DaemonSet's pod counts; the zero value for other pods, and for those that don't count.
func placeOf(pod *corev1.Pod) daemonPlace {
	if pod == nil || !api.IsPodActive(pod) {
		return daemonPlace{}
	}
	ref := controllerOf(&pod.ObjectMeta, api.DaemonSets.Kind)
	if ref == nil {
		return daemonPlace{}
	}
	return daemonPlace{ref.UID, api.TargetNode(pod)}
}

// daemonsAllowed is how many pods the DaemonSet of a pod may have on a node.
func daemonsAllowed(store Store, pod *corev1.Pod) int {
	found, ok := store.Get(api.DaemonSets, api.Key(pod.Namespace, api.ControllerOf(&pod.ObjectMeta).Name))
	if !ok {
		return 1
	}
	ds := found.(*appsv1.DaemonSet)
	r := ds.Spec.UpdateStrategy.RollingUpdate
	surges := r != nil && r.MaxSurge != nil && r.MaxSurge.String() != "0" && r.MaxSurge.String() != "0%"
	if surges || ds.Status.ObservedGeneration < ds.Generation {
		return 2
	}
	return 1
}
