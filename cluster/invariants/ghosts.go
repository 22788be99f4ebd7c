package invariants

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// checkGhostNodes checks that the scheduler forgets nodes that are deleted. Exception: it may not know yet that a node has gone.
func checkGhostNodes(c *Checker, broken report) {
	gone := map[string]sim.Time{}
	paused := c.pausedBy(c.unsteady(&c.schedulers, steadyAfter))
	on(c, api.Nodes, func(old, new *corev1.Node) {
		switch {
		case new == nil:
			gone[old.Name] = c.now
		case old == nil:
			delete(gone, new.Name)
		}
	})
	on(c, api.Pods, func(old, new *corev1.Pod) {
		if old == nil || new == nil || old.Spec.NodeName == new.Spec.NodeName || !c.by(schedulerUser) {
			return
		}
		if since, ok := gone[new.Spec.NodeName]; ok && c.now.Sub(since) > steadyAfter && !paused() {
			broken(new, "it was bound to %s, which had been deleted %v before", new.Spec.NodeName, c.now.Sub(since).Round(time.Second))
		}
	})
}

// checkGhostPods checks that a kubelet that starts learns first which pods it has. Otherwise a StatefulSet's pod could run twice. A
// kubelet that has been running all the time may learn late that a pod was deleted.
func checkGhostPods(c *Checker, broken report) {
	// remembered is for how long a deleted pod is kept in mind.
	const remembered = 10 * time.Minute
	incarnations := map[types.UID]uint32{} // of the kubelet when the pod was deleted
	if c.config.Incarnation == nil {
		return
	}
	on(c, api.Pods, func(old, new *corev1.Pod) {
		if new == nil && old.Spec.NodeName != "" {
			uid := old.UID
			incarnations[uid] = c.config.Incarnation(old.Spec.NodeName)
			c.later(c.now.Add(remembered), func() { delete(incarnations, uid) })
		}
	})
	c.starts = append(c.starts, func(pod types.UID, key string, incarnation uint32) {
		if was, deleted := incarnations[pod]; deleted && was != incarnation {
			namespace, name, _ := strings.Cut(key, "/")
			ghost := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
			broken(ghost, "its node runs it, although it had been deleted before the kubelet was started")
		}
	})
}
