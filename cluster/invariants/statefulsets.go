package invariants

import (
	"fmt"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// checkIdentities checks that the StatefulSet controller never removes a pod at once that is on a node: its containers may still
// run when the next pod of the same name starts elsewhere. Exceptions: the pod has terminated, or its author asked for a grace
// period of 0. Users and garbage collection may force deletions, which a request of the controller may then complete.
func checkIdentities(c *Checker, broken report) {
	forced := func(pod *corev1.Pod) bool { return pod == nil || api.Deref(pod.DeletionGracePeriodSeconds, 1) == 0 }
	on(c, api.Pods, func(old, new *corev1.Pod) {
		if forced(old) || !forced(new) || !c.by(statefulSetController) || old.Spec.NodeName == "" || api.IsPodTerminal(old) ||
			api.Deref(old.Spec.TerminationGracePeriodSeconds, 0) == 0 {
			return
		}
		broken(old, "it was removed while it ran on %s", old.Spec.NodeName)
	})
}

// checkOrder checks that a StatefulSet with the policy OrderedReady creates a pod only if those before it are ready. The controller
// may not have seen yet that one of them no longer is.
func checkOrder(c *Checker, broken report) {
	disturbed := map[types.UID]sim.Time{} // when a pod of a StatefulSet ceased to be ready
	paused := c.pausedBy(c.unseen(&c.managers, api.Pods, staleness))
	on(c, api.StatefulSets, func(old, new *appsv1.StatefulSet) {
		if new == nil {
			delete(disturbed, old.UID)
		}
	})
	on(c, api.Pods, func(old, new *corev1.Pod) {
		if old != nil && api.IsPodReady(old) && (new == nil || !api.IsPodReady(new)) {
			if ref := controllerOf(&old.ObjectMeta, api.StatefulSets.Kind); ref != nil {
				disturbed[ref.UID] = c.now
			}
		}
		if old != nil || !c.by(statefulSetController) {
			return
		}
		ref := controllerOf(&new.ObjectMeta, api.StatefulSets.Kind)
		found, ok := c.config.Store.Get(api.StatefulSets, api.Key(new.Namespace, ref.Name))
		if at, recently := disturbed[ref.UID]; !ok || recently && c.now.Sub(at) <= staleness || paused() {
			return
		}
		if unready := unreadyBefore(c.config.Store, found.(*appsv1.StatefulSet), new); unready != "" {
			broken(new, "it was created when %s was not ready", unready)
		}
	})
}

// unreadyBefore returns the first pod of an ordered set that comes before another one and is not ready, or "".
func unreadyBefore(store Store, set *appsv1.StatefulSet, pod *corev1.Pod) string {
	if set.Spec.PodManagementPolicy == appsv1.ParallelPodManagement || set.Status.ObservedGeneration < set.Generation && set.Status.ObservedGeneration > 0 {
		return ""
	}
	ordinal, err := strconv.Atoi(pod.Name[strings.LastIndexByte(pod.Name, '-')+1:])
	if err != nil {
		return ""
	}
	first := 0
	if set.Spec.Ordinals != nil {
		first = int(set.Spec.Ordinals.Start)
	}
	for i := first; i < ordinal; i++ {
		name := fmt.Sprintf("%s-%d", set.Name, i)
		if found, ok := store.Get(api.Pods, api.Key(set.Namespace, name)); !ok || !api.IsPodReady(found.(*corev1.Pod)) {
			return name
		}
	}
	return ""
}
