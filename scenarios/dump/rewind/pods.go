package rewind

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// longestStart bounds a plausible time to readiness, as in a twin. A pod that became ready later has been ready before.
const longestStart = 10 * time.Minute

func (r *rewinder) undoPod(pod *corev1.Pod, t *track, deletedLater bool) {
	s := &pod.Status
	scheduled := api.Deref(api.PodCondition(pod, corev1.PodScheduled), corev1.PodCondition{})
	if t.bound || !isMirror(pod) && scheduled.Status == corev1.ConditionTrue && r.isLate(scheduled.LastTransitionTime) {
		pod.Spec.NodeName, *s = "", corev1.PodStatus{Phase: corev1.PodPending, QOSClass: s.QOSClass}
		return
	}
	if api.IsPodTerminal(pod) && !t.ended && !r.hasEndedLate(pod, deletedLater) {
		return
	}
	ready, isKnown := r.wasReady(pod, t)
	s.Conditions = slices.DeleteFunc(s.Conditions, func(c corev1.PodCondition) bool {
		if c.Type == corev1.DisruptionTarget && pod.DeletionTimestamp == nil {
			return deletedLater || r.mayBeLate(c.LastTransitionTime)
		}
		return r.isLate(c.LastTransitionTime) && c.Type != corev1.PodScheduled
	})
	switch {
	case s.Phase == corev1.PodPending, s.Phase == "":
	case pod.Spec.NodeName == "" || !r.hadStarted(pod, t):
		s.Conditions = slices.DeleteFunc(s.Conditions, isReadiness)
		*s = corev1.PodStatus{Phase: corev1.PodPending, Conditions: s.Conditions, QOSClass: s.QOSClass}
	default:
		r.resume(pod, ready)
		if !isKnown {
			r.guess(guessReadiness, keyOf(pod))
		}
	}
}

func isMirror(pod *corev1.Pod) bool {
	return metav1.HasAnnotation(pod.ObjectMeta, corev1.MirrorPodAnnotationKey)
}

func isReadiness(c corev1.PodCondition) bool {
	return c.Type == corev1.PodReady || c.Type == corev1.ContainersReady
}

// hasEndedLate is for a pod that has ended. One that the garbage collector has failed has no times in its containers' statuses.
func (r *rewinder) hasEndedLate(pod *corev1.Pod, deletedLater bool) bool {
	var last metav1.Time
	for _, c := range pod.Status.ContainerStatuses {
		if ended := c.State.Terminated; ended != nil && last.Before(&ended.FinishedAt) {
			last = ended.FinishedAt
		}
	}
	if c := api.PodCondition(pod, corev1.DisruptionTarget); c != nil && last.IsZero() {
		last = c.LastTransitionTime
	}
	return r.isLate(last) || last.IsZero() && deletedLater && pod.Status.Reason == ""
}

func (r *rewinder) hadStarted(pod *corev1.Pod, t *track) bool {
	s := &pod.Status
	if s.StartTime != nil && r.isLate(*s.StartTime) {
		return false
	}
	return len(s.ContainerStatuses) == 0 || slices.ContainsFunc(s.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		at := startOf(c.State)
		return c.RestartCount > 0 || !at.IsZero() && !r.isLate(at) && !(t.started && r.mayBeLate(at))
	})
}

// startOf returns when a container started, or zero.
func startOf(s corev1.ContainerState) metav1.Time {
	if s.Running != nil {
		return s.Running.StartedAt
	}
	return api.Deref(s.Terminated, corev1.ContainerStateTerminated{}).StartedAt
}

// wasReady is for a pod that had started.
func (r *rewinder) wasReady(pod *corev1.Pod, t *track) (ready, isKnown bool) {
	if t.ready != nil {
		return r.wasTrue(t.ready), true
	}
	c := api.PodCondition(pod, corev1.PodReady)
	if c == nil || !r.isLate(c.LastTransitionTime) {
		return api.IsPodReady(pod), true
	}
	hasRestarted := slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool { return c.RestartCount > 0 })
	if c.Status != corev1.ConditionTrue {
		return true, !hasRestarted
	}
	hasFlapped := hasRestarted || r.since.Sub(pod.CreationTimestamp.Time) > longestStart
	return hasFlapped, !hasFlapped
}

// wasTrue reports whether a condition held before the first patch that has it.
func (r *rewinder) wasTrue(c *metav1.Condition) bool {
	return (c.Status == metav1.ConditionTrue) != r.mayBeLate(c.LastTransitionTime)
}

// resume gives a pod the status of one that runs. Times that are unknown become its creation time, from which a twin learns nothing.
func (r *rewinder) resume(pod *corev1.Pod, ready bool) {
	s := &pod.Status
	run := func(c *corev1.ContainerStatus, must bool) {
		started, ended := startOf(c.State), c.State.Terminated
		if r.isLate(started) || ended != nil && r.isLate(ended.FinishedAt) || must && c.State.Running == nil {
			if started.IsZero() || r.isLate(started) {
				started, c.LastTerminationState = api.Deref(s.StartTime, pod.CreationTimestamp), corev1.ContainerState{}
			}
			c.State = corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: started}}
			c.Started, c.Ready = new(true), ready
		}
	}
	isChanged := ready != api.IsPodReady(pod) || api.PodCondition(pod, corev1.PodReady) == nil
	for i := range s.InitContainerStatuses {
		run(&s.InitContainerStatuses[i], false)
	}
	for i := range s.ContainerStatuses {
		if run(&s.ContainerStatuses[i], ready || api.IsPodTerminal(pod)); isChanged {
			s.ContainerStatuses[i].Ready = ready
		}
	}
	s.Phase, s.Reason, s.Message = corev1.PodRunning, "", ""
	if isChanged {
		status := corev1.ConditionFalse
		if ready {
			status = corev1.ConditionTrue
		}
		s.Conditions = append(slices.DeleteFunc(s.Conditions, isReadiness),
			corev1.PodCondition{Type: corev1.PodReady, Status: status, LastTransitionTime: pod.CreationTimestamp},
			corev1.PodCondition{Type: corev1.ContainersReady, Status: status, LastTransitionTime: pod.CreationTimestamp})
	}
}

// activePods returns those that an object controls.
func (r *rewinder) activePods(owner api.Object) []*corev1.Pod {
	return slices.DeleteFunc(ownedBy[*corev1.Pod](r, owner), func(p *corev1.Pod) bool { return !api.IsPodActive(p) })
}

func ownedBy[T api.Object](r *rewinder, owner api.Object) (objects []T) {
	for _, o := range r.owned[owner.GetUID()] {
		if typed, is := o.(T); is {
			objects = append(objects, typed)
		}
	}
	return objects
}
