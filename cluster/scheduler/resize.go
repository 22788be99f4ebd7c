package scheduler

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework/runtime"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/deferredresize"
	"github.com/fauxkube/fauxkube/sim"
)

// evaluationCompleted is the condition by which the scheduler says that a deferred resize needs no preemption. The kubelet removes it to
// have the resize evaluated again. The types of v1.38 are the first to name it.
const evaluationCompleted corev1.PodConditionType = "SchedulerEvaluationCompleted"

const reasonDeferredResize = "DeferredPodResize"

// awaitsEvaluation reports whether a pod belongs in the queue because of a deferred resize. The pod may be nil.
func (s *Scheduler) awaitsEvaluation(pod *corev1.Pod) bool {
	if pod == nil || !framework.IsResizeDeferred(pod) || !s.isOurs(pod) {
		return false
	}
	c := api.PodCondition(pod, evaluationCompleted)
	evaluated := c != nil && c.Status == corev1.ConditionTrue && c.Reason == reasonDeferredResize
	return !evaluated && s.profiles[pod.Spec.SchedulerName].PreemptsForResizes()
}

// followResize keeps an assigned pod in the queue as long as its resize awaits evaluation. Either version may be nil.
func (s *Scheduler) followResize(before, after *corev1.Pod) {
	switch was, is := s.awaitsEvaluation(before), s.awaitsEvaluation(after); {
	case was && is:
		s.queue.Update(before, after)
		if before.Generation != after.Generation {
			s.queue.Activate(after)
		}
	case is:
		s.queue.Add(after)
	case was:
		s.queue.Delete(before)
	}
}

// retryResizes activates the deferred resizes of a node if it now allows preemption for them.
func (s *Scheduler) retryResizes(before, after *corev1.Node) {
	if deferredresize.Allows(before) || !deferredresize.Allows(after) {
		return
	}
	for _, pod := range list[*corev1.Pod](s.known.pods, "") {
		if pod.Spec.NodeName == after.Name && s.awaitsEvaluation(pod) {
			s.queue.Activate(pod)
		}
	}
}

// evaluateResize preempts pods if a deferred resize does not fit on its node. It reserves and binds nothing: the cache already counts
// the pod with what it asks for, and the kubelet allocates that when the victims are gone.
func (s *Scheduler) evaluateResize(t *sim.Task, entry *framework.QueuedPodInfo) {
	pod := s.known.Pod(entry.Pod.Namespace, entry.Pod.Name)
	if !s.awaitsEvaluation(pod) || pod.UID != entry.Pod.UID || s.skip(pod) {
		s.queue.Done(entry.Pod.UID)
		return
	}
	entry.PodInfo = s.symbols.With(entry.PodInfo, pod)
	s.cache.UpdateSnapshot(s.snapshot)
	a := s.newAttempt(entry)
	node := s.snapshot.Node(pod.Spec.NodeName)
	if node == nil {
		a.failResize(framework.AsStatus(fmt.Errorf("nodeinfo not found for node name %q", pod.Spec.NodeName)))
		return
	}
	d := a.fw.FilterResize(a.cycle, node)
	if d != nil {
		_, status := a.fw.PostFilter(a.cycle, d.Statuses)
		d.PostFilterMessage = status.Message()
	}
	a.charge(t, runtime.Work{Filtered: 1})
	a.publish(t)
	if d != nil {
		a.failResize(a.unfit(framework.Unschedulable, d, 1))
		return
	}
	a.completeResize()
}

// completeResize sets the condition evaluationCompleted, unless the pod has changed during the attempt.
func (a *attempt) completeResize() {
	s, evaluated := a.s, a.pod.Pod
	s.queue.Done(evaluated.UID)
	switch pod := s.known.Pod(evaluated.Namespace, evaluated.Name); {
	case !s.awaitsEvaluation(pod) || pod.UID != evaluated.UID:
	case pod.Generation != evaluated.Generation:
		s.queue.Update(evaluated, pod)
	default:
		s.updateStatus(pod, &corev1.PodCondition{
			Type: evaluationCompleted, ObservedGeneration: pod.Generation, Status: corev1.ConditionTrue, Reason: reasonDeferredResize,
		}, nil, func(err error) {
			if err != nil {
				a.failResize(framework.AsStatus(err))
			}
		})
	}
}

// failResize returns the pod to the queue and reports the reason in an event. The pod's status stays as it is.
func (a *attempt) failResize(status *framework.Status) {
	s := a.s
	pod := s.known.Pod(a.pod.Pod.Namespace, a.pod.Pod.Name)
	if !s.awaitsEvaluation(pod) || pod.UID != a.pod.Pod.UID {
		s.queue.Done(a.pod.Pod.UID)
		return
	}
	a.blame(status)
	a.pod.PodInfo = s.symbols.With(a.pod.PodInfo, pod)
	_ = s.queue.AddUnschedulable(a.pod) // An error means that an update has already queued the pod.
	s.events.Eventf(pod, nil, corev1.EventTypeWarning, "FailedScheduling", "Scheduling", truncate(status.Message()))
}
