package past

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

// HasCompleted reports whether a pod has done its work. One that is stopped also succeeds if its containers exit with 0.
func HasCompleted(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodSucceeded && pod.Spec.RestartPolicy != corev1.RestartPolicyAlways
}

func losesReadiness(v *Version) bool {
	old, existed := v.Old.(*corev1.Pod)
	pod, exists := v.Object.(*corev1.Pod)
	return existed && exists && api.IsPodReady(old) && !api.IsPodReady(pod)
}

// LongestUnready returns the longest time since another in which an object was not in its desired state. Without such a time, its first
// roll-out does not count.
func (run *Run) LongestUnready(o decision.Object, since sim.Time) (from, to sim.Time) {
	began, wasReady := Never, since > 0
	end := func(at sim.Time) {
		if began != Never && wasReady && at-max(began, since) > to-from {
			from, to = max(began, since), at
		}
		began, wasReady = Never, true
	}
	for _, v := range run.Versions[o] {
		if v.Object == nil || o.Resource.IsReady(v.Object) {
			end(v.At)
		} else {
			began = min(began, v.At)
		}
	}
	end(run.Now)
	return from, to
}

// Serves reports whether a pod could serve at a time.
func (run *Run) Serves(pod *corev1.Pod, at sim.Time) bool {
	if !run.HasLog() {
		p := health.Of(run.Cluster).Replica(pod)
		return p != nil && p.Serves
	}
	return len(run.ServingChanges(pod, at))%2 == 1
}

// ServingChanges returns the times up to another at which a pod began and ceased to serve, in turn.
func (run *Run) ServingChanges(pod *corev1.Pod, at sim.Time) []sim.Time {
	all := run.serving[pod.UID]
	n, _ := slices.BinarySearch(all, at+1)
	return all[:n]
}

// LastService returns when a pod last began to serve, and when it then ceased. Both are 0 if that has not happened.
func (run *Run) LastService(pod *corev1.Pod, at sim.Time) (began, ceased sim.Time) {
	switch all := run.ServingChanges(pod, at); {
	case len(all) == 0:
		return 0, 0
	case len(all)%2 == 1:
		return all[len(all)-1], 0
	default:
		return all[len(all)-2], all[len(all)-1]
	}
}

// LastReady returns when an object was last in its desired state, or 0.
func (run *Run) LastReady(o decision.Object, at sim.Time) sim.Time {
	all := run.History(o, at)
	for i, v := range slices.Backward(all) {
		if v.Object == nil || o.Resource.ReadyWhen == "" || !o.Resource.IsReady(v.Object) {
			continue
		}
		if i+1 < len(all) {
			return all[i+1].At - 1
		}
		return at
	}
	return 0
}

// CountServing returns how many of some pods could serve at a time.
func (run *Run) CountServing(pods []*corev1.Pod, at sim.Time) (n int) {
	for _, pod := range pods {
		if run.Serves(pod, at) {
			n++
		}
	}
	return n
}

// LastLoss returns the pod that has last ceased to serve and has not begun again, or nil. A pod that the API only now shows as unready
// counts from now.
func (run *Run) LastLoss(pods []*corev1.Pod, at sim.Time) (last *corev1.Pod, when sim.Time) {
	for _, pod := range pods {
		_, ceased := run.LastService(pod, at)
		if ceased == 0 || HasCompleted(pod) {
			continue
		}
		if v := run.LastWhere(decision.Of(pod), at, losesReadiness); v != nil && pod.DeletionTimestamp == nil {
			ceased = max(ceased, v.At)
		}
		if ceased > when {
			last, when = pod, ceased
		}
	}
	return last, when
}
