package invariants

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// checkFinished checks that the phases Succeeded and Failed never change. Exceptions: the pod garbage collector may
// change one to the other if a node has been deleted right after it updated the status, and users can write any status. If that node still
// runs the pod, its kubelet reports that again until the pod is deleted.
func checkFinished(c *Checker, broken report) {
	on(c, api.Pods, func(old, new *corev1.Pod) {
		if old != nil && new != nil && old.Status.Phase != new.Status.Phase && api.IsPodTerminal(old) && !api.IsPodTerminal(new) && c.byComponent() && !wasCollected(old) {
			broken(new, "its phase changed from %s to %s", old.Status.Phase, new.Status.Phase)
		}
	})
}

// wasCollected reports whether the pod garbage collector has taken a pod for failed.
func wasCollected(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.DisruptionTarget && c.Reason == "DeletionByPodGC"
	})
}

// checkOutcome checks that a kubelet never changes its mind about whether a pod has succeeded or failed. The pod garbage collector may
// take a pod for failed whose node has been deleted.
func checkOutcome(c *Checker, broken report) {
	on(c, api.Pods, func(old, new *corev1.Pod) {
		if old == nil || new == nil || old.Status.Phase == new.Status.Phase || !api.IsPodTerminal(old) || !api.IsPodTerminal(new) || !c.byKubelet() || wasCollected(old) {
			return
		}
		broken(new, "its phase changed from %s to %s", old.Status.Phase, new.Status.Phase)
	})
}

// byKubelet reports whether the commit was made by a kubelet.
func (c *Checker) byKubelet() bool {
	return c.author != nil && c.author.User != nil && strings.HasPrefix(c.author.User.Name, kubeletPrefix)
}

// byComponent reports whether the commit was made by a Kubernetes component, not by a user.
func (c *Checker) byComponent() bool {
	return c.author != nil && c.author.User != nil && strings.HasPrefix(c.author.User.Name, "system:") && (c.author.User.Component || !c.author.User.Restricted)
}

// checkRestarts checks that the containers of a pod with restartPolicy Never run only once. Exceptions: sidecars are
// always restarted, containers can have their own restart policies, and each change of a container's image may restart it once.
func checkRestarts(c *Checker, broken report) {
	changes := map[types.UID]map[string]int32{} // of images, by pod and container
	on(c, api.Pods, func(old, new *corev1.Pod) {
		if new == nil {
			delete(changes, old.UID)
		}
		if old == nil || new == nil || new.Spec.RestartPolicy != corev1.RestartPolicyNever {
			return
		}
		for i := range min(len(old.Spec.Containers), len(new.Spec.Containers)) {
			if container := &new.Spec.Containers[i]; container.Image != old.Spec.Containers[i].Image {
				if changes[new.UID] == nil {
					changes[new.UID] = map[string]int32{}
				}
				changes[new.UID][container.Name]++
			}
		}
		if api.Shared(old.Status.ContainerStatuses, new.Status.ContainerStatuses) {
			return
		}
		for i := range new.Status.ContainerStatuses {
			s := &new.Status.ContainerStatuses[i]
			if s.RestartCount > changes[new.UID][s.Name] && i < len(new.Spec.Containers) && new.Spec.Containers[i].RestartPolicy == nil && restartsOf(old, s.Name) < s.RestartCount {
				broken(new, "container %s was restarted although the pod's restart policy is Never", s.Name)
			}
		}
	})
}

func restartsOf(pod *corev1.Pod, container string) int32 {
	for i := range pod.Status.ContainerStatuses {
		if s := &pod.Status.ContainerStatuses[i]; s.Name == container {
			return s.RestartCount
		}
	}
	return 0
}

// checkEnding checks that a kubelet removes a pod from the API only after its containers have terminated. Exception: a
// forced deletion does not wait for the node. It sets the grace period to 0, and the pod is removed by the next update,
// whoever makes it.
func checkEnding(c *Checker, broken report) {
	forced := map[types.UID]bool{} // pods that others have deleted with a grace period of 0
	on(c, api.Pods, func(old, new *corev1.Pod) {
		byKubelet := c.byKubelet()
		if new != nil {
			if !byKubelet && new.DeletionTimestamp != nil && api.Deref(new.DeletionGracePeriodSeconds, 1) == 0 {
				forced[new.UID] = true
			}
			return
		}
		if byKubelet && !forced[old.UID] && !isMirror(old) {
			for i := range old.Status.ContainerStatuses {
				if s := &old.Status.ContainerStatuses[i]; s.State.Running != nil {
					broken(old, "its kubelet removed it while container %s was still running", s.Name)
				}
			}
		}
		delete(forced, old.UID)
	})
}

// isMirror reports whether a pod is the mirror pod of a static pod.
func isMirror(pod *corev1.Pod) bool {
	_, ok := pod.Annotations[corev1.MirrorPodAnnotationKey]
	return ok
}

// checkTermination checks that a deleted pod disappears soon after its grace period, if its node is ready.
//
// Exceptions: finalizers can keep a pod for any time. If the node is not ready, or has recently become ready, the pod
// is checked again later. The same applies if a container is still waiting for its image, because the kubelet pulls
// images one at a time and terminates the pod afterwards. Nodes simulated by KWOK delete pods according to their
// stages. A kubelet that is busy writing other pods may not have reached this one yet.
func checkTermination(c *Checker, broken report) {
	const patience = 2 * time.Minute
	nodes := c.followReadiness()
	wrote := map[string]sim.Time{} // when the kubelet of each node last wrote a pod
	paused := c.pausedBy(c.unsteady(&c.managers, patience))
	blind := func(node string) bool { return c.kubelets.affect(node, nil, c.now, patience) }
	c.pausedBy(when(WatchHeld, func() bool { return blind("") })) // For the pods of those nodes.
	var late func(pod *corev1.Pod)
	late = func(pod *corev1.Pod) {
		found, ok := c.config.Store.Get(api.Pods, api.KeyOf(pod))
		if !ok || found.GetUID() != pod.UID || len(found.GetFinalizers()) > 0 {
			return
		}
		node, known := nodes[pod.Spec.NodeName]
		switch {
		case !known:
			return // Pods without an existing node are handled by the pod garbage collector.
		case !node.ready || c.now.Sub(node.since) <= patience || paused() || blind(pod.Spec.NodeName), awaitsImage(found.(*corev1.Pod)),
			c.now.Sub(wrote[pod.Spec.NodeName]) <= 2*staleness:
			c.later(c.now.Add(patience), func() { late(pod) })
		default:
			broken(found, "its grace period ended %v ago, and its node %s is ready", patience, pod.Spec.NodeName)
		}
	}
	on(c, api.Pods, func(old, new *corev1.Pod) {
		if old != nil && c.byKubelet() {
			wrote[old.Spec.NodeName] = c.now
		}
		if old == nil || new == nil || old.DeletionTimestamp != nil || new.DeletionTimestamp == nil || new.Spec.NodeName == "" || isMirror(new) {
			return
		}
		// The kubelet may already be stopping the pod with its own grace period, which a deletion does not shorten before v1.38.
		seconds := max(api.Deref(new.DeletionGracePeriodSeconds, 0), api.Deref(new.Spec.TerminationGracePeriodSeconds, 0))
		grace := time.Duration(seconds) * time.Second
		c.later(c.now.Add(grace+patience), func() { late(new) })
	})
}

// awaitsImage reports whether a container of the pod has never been created.
func awaitsImage(pod *corev1.Pod) bool {
	return slices.ContainsFunc(slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses), func(s corev1.ContainerStatus) bool {
		return s.State.Waiting != nil && s.RestartCount == 0 && s.LastTerminationState.Terminated == nil
	})
}

// readiness contains whether a node is ready, and since when.
type readiness struct {
	ready bool
	since sim.Time
}

// followReadiness returns the readiness of all nodes with a kubelet. It is kept up to date.
func (c *Checker) followReadiness() map[string]readiness {
	nodes := map[string]readiness{}
	on(c, api.Nodes, func(old, new *corev1.Node) {
		if new == nil {
			delete(nodes, old.Name)
			return
		}
		ready := api.IsNodeReady(new)
		if was, known := nodes[new.Name]; (!known || was.ready != ready) && new.Annotations["kwok.x-k8s.io/node"] == "" {
			nodes[new.Name] = readiness{ready, c.now}
		}
	})
	return nodes
}
