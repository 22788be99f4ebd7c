package convergence

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// A pod that fails is replaced, and its workload is whole again. If the replacement fails for the same reason, the workload only looks
// whole between two failures. It counts as cured when it has been whole for calm times the longest pause between two of them.
const calm = 2

// replacements are the pods of one workload that failed for one reason.
type replacements struct {
	owner  types.UID
	last   *corev1.Pod
	reason string
	count  int
	// repeated is set once a pod has failed that was created after another had.
	repeated bool
	at       sim.Time // of the last failure
	pause    time.Duration
}

// followFailure notes a pod that has just ended, if its workload replaces it. An evicted pod has succeeded if its containers end without an
// error. A Job counts its failed pods itself. What a pod comes to that somebody has deleted says nothing about the next one.
func (t *Tracker) followFailure(pod *corev1.Pod) {
	owner := api.ControllerOf(&pod.ObjectMeta)
	if owner == nil || pod.DeletionTimestamp != nil || owner.Kind == api.Jobs.Kind || owner.Kind == api.Nodes.Kind {
		return
	}
	if node, ok := t.cluster.Store().Get(api.Nodes, pod.Spec.NodeName); !ok || !api.IsNodeReady(node.(*corev1.Node)) {
		return // The node is shut down or dead, which says nothing about the pod.
	}
	reason, now := cmp.Or(pod.Status.Reason, string(pod.Status.Phase)), t.simulation.Now()
	i := slices.IndexFunc(t.failures, func(r *replacements) bool { return r.owner == owner.UID && r.reason == reason })
	if i < 0 {
		t.failures = append(t.failures, &replacements{owner: owner.UID, last: pod, reason: reason, count: 1, at: now})
		return
	}
	r := t.failures[i]
	if t.time(pod.CreationTimestamp.Time) >= r.at { // time rounds up.
		r.repeated, r.pause = true, max(r.pause, now.Sub(r.at))
	}
	r.last, r.at, r.count = pod, now, r.count+1
}

// cured is when a workload whose pods have failed repeatedly counts as whole.
func (r *replacements) cured() sim.Time { return r.at.Add(calm * r.pause) }

// persist reports whether the workload still exists and wants pods.
func (t *Tracker) persist(f *replacements) bool {
	owner := controller(t.cluster.Store(), f.last)
	if owner == nil || owner.GetUID() != f.owner || t.baseline.Short(t.workload(f.last).GetUID()) && t.Desired(t.workload(f.last)) {
		return false
	}
	r := api.ResourceOf(owner)
	return !r.HasScale() || api.Deref(*r.Scale(owner).Replicas, 1) > 0
}

// failuresAhead has the run wait until workloads whose pods have failed repeatedly are whole for long enough, or fail again.
func (t *Tracker) failuresAhead(a *ahead) {
	for _, r := range t.failures {
		if r.repeated && t.persist(r) {
			top := t.workload(r.last)
			a.note(min(r.cured(), a.limit), "pods of %s end again", objectName(api.ResourceOf(top), top))
		}
	}
}

// workload returns what a pod belongs to in the end.
func (t *Tracker) workload(pod *corev1.Pod) api.Object { return topOf(t.cluster.Store(), pod) }

// topOf returns the topmost controller of an object, or the object.
func topOf(store *cluster.Store, top api.Object) api.Object {
	for owner := top; owner != nil; owner = controller(store, owner) {
		top = owner
	}
	return top
}

// failures explains workloads whose pods fail again and again, however ready they are now.
func (d *diagnosis) failures(tolerated *Tolerated) {
	t := d.tracker
	for _, r := range t.failures {
		if r.repeated && t.simulation.Now() < r.cured() && t.persist(r) && !tolerated.excuses(r.last) {
			d.add(t.workload(r.last), causef("PodsKeepEnding", "its pods end again and again and are replaced: %d so far, the last one %v before the run's end; %s",
				r.count, t.simulation.Now().Sub(r.at).Round(time.Second), cmp.Or(d.lastWarning(api.Pods.Kind, r.last).text, r.reason+": "+r.last.Status.Message)))
		}
	}
}

// killedBefore returns when a container counts as cured that the node killed for lack of memory, although it stays below a limit of its own;
// false if it was not killed.
func (t *Tracker) killedBefore(pod *corev1.Pod, c *corev1.Container, status *corev1.ContainerStatus) (cured sim.Time, killed bool) {
	last := status.LastTerminationState.Terminated
	if _, known := foreseen(c, t.cluster.Container(pod, c)); known || last == nil || last.Reason != "OOMKilled" || !restarts(pod, c) {
		return 0, false
	}
	if t.baseline != nil && !last.FinishedAt.After(t.simulation.Start()) {
		return 0, false
	}
	return t.time(status.State.Running.StartedAt.Time).Add(calm * last.FinishedAt.Sub(last.StartedAt.Time)), true
}
