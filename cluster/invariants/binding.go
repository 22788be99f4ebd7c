package invariants

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// checkBinding checks that spec.nodeName never changes once it is set. There are no exceptions.
func checkBinding(c *Checker, broken report) {
	on(c, api.Pods, func(old, new *corev1.Pod) {
		if old != nil && new != nil && old.Spec.NodeName != "" && old.Spec.NodeName != new.Spec.NodeName {
			broken(new, "its node changed from %s to %q", old.Spec.NodeName, new.Spec.NodeName)
		}
	})
}

// checkRetries checks that the scheduler stops trying to schedule a pod that is bound. It learns that late if the answer to the binding is
// lost, and may say once or twice that the pod cannot be scheduled. Exception: it does not see the pod.
func checkRetries(c *Checker, broken report) {
	const most = 3
	failures := map[types.UID]int{}
	paused := c.pausedBy(c.unseen(&c.schedulers, api.Pods, steadyAfter))
	on(c, api.Pods, func(old, new *corev1.Pod) {
		switch {
		case new == nil:
			delete(failures, old.UID)
		case old == nil || old.Spec.NodeName == "" || !c.by(schedulerUser) || paused() || !isUnscheduled(new) || isUnscheduled(old):
		default:
			if failures[new.UID]++; failures[new.UID] > most {
				broken(new, "it is bound to %s, and the scheduler has said %d times since then that it cannot be scheduled", new.Spec.NodeName, failures[new.UID])
			}
		}
	})
}

func isUnscheduled(pod *corev1.Pod) bool {
	c := api.PodCondition(pod, corev1.PodScheduled)
	return c != nil && c.Status == corev1.ConditionFalse
}

// checkReporter checks that a kubelet updates the status only of pods that are bound to its node. There are no
// exceptions.
func checkReporter(c *Checker, broken report) {
	on(c, api.Pods, func(old, new *corev1.Pod) {
		if new == nil || c.author == nil || c.author.User == nil {
			return
		}
		if node, ok := strings.CutPrefix(c.author.User.Name, kubeletPrefix); ok && node != new.Spec.NodeName {
			broken(new, "the kubelet of %s updated its status, but it is bound to %q", node, new.Spec.NodeName)
		}
	})
}
