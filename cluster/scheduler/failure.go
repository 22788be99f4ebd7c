package scheduler

import (
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/metrics"
	"github.com/fauxkube/fauxkube/sim"
)

// noteLimit is the maximum length of an event's note in bytes. Longer notes are truncated (k8s.io/api/events/v1
// validation).
const noteLimit = 1024

// fail ends an attempt in the scheduling loop. The loop waits for the status update, unless SchedulerAsyncAPICalls is
// enabled (it is disabled by default).
func (a *attempt) fail(t *sim.Task, status *framework.Status, nominate *framework.NominatingInfo) {
	if a.s.config.AsyncAPICalls || a.s.alone != nil {
		a.failBeside(status, nominate)
		return
	}
	var written sim.Signal
	a.handleFailure(status, nominate, func(error) { written.Set() })
	t.Wait(sim.Forever, &written)
}

// failBeside ends an attempt without waiting for the status update, for failures outside the scheduling loop.
func (a *attempt) failBeside(status *framework.Status, nominate *framework.NominatingInfo) {
	a.handleFailure(status, nominate, func(error) {})
}

// handleFailure returns the pod to the queue and reports the reason in an event and in the pod's condition.
func (a *attempt) handleFailure(status *framework.Status, nominate *framework.NominatingInfo, done func(error)) {
	s := a.s
	if s.alone != nil {
		s.alone.failed(a, status, nominate)
		done(nil)
		return
	}
	reason := corev1.PodReasonSchedulerError
	if status.IsRejected() {
		reason = corev1.PodReasonUnschedulable
		s.metrics.Attempted(metrics.Unschedulable, a.fw.ProfileName(), a.age())
	} else {
		s.metrics.Attempted(metrics.Error, a.fw.ProfileName(), a.age())
	}
	a.blame(status)
	pod, again := a.requeue()
	if !again {
		done(nil)
		return
	}
	s.queue.Nominate(a.pod.PodInfo, nominate)
	message := status.Message()
	s.events.Eventf(pod, nil, corev1.EventTypeWarning, "FailedScheduling", "Scheduling", truncate(message))
	s.updateStatus(pod, &corev1.PodCondition{
		Type: corev1.PodScheduled, ObservedGeneration: pod.Generation,
		Status: corev1.ConditionFalse, Reason: reason, Message: message,
	}, nominate, done)
}

// blame records which plugins rejected the pod. Their queueing hints determine when it is retried.
func (a *attempt) blame(status *framework.Status) {
	var unfit *framework.FitError
	if !a.s.bugs.keepsRejection {
		a.pod.ClearRejectors()
	}
	if errors.As(status.AsError(), &unfit) {
		a.pod.UnschedulablePlugins, a.pod.PendingPlugins = unfit.UnschedulablePlugins, unfit.PendingPlugins
	}
}

// requeue returns the informer's current version of the pod to the queue. It returns false if the pod has been
// recreated with the same name; no failure is reported then. A pod that has been deleted or bound is not queued, but
// its failure is still reported.
func (a *attempt) requeue() (*corev1.Pod, bool) {
	s, pod := a.s, a.pod.Pod
	current := s.known.Pod(pod.Namespace, pod.Name)
	switch {
	case current == nil || isAssigned(current) && !s.bugs.retriesBound:
		s.queue.Done(pod.UID)
		return pod, true
	case current.UID != pod.UID:
		s.queue.Done(pod.UID)
		return nil, false
	}
	entry := *a.pod
	entry.PodInfo = s.symbols.With(a.pod.PodInfo, current)
	a.pod = &entry
	s.noteFailure(&entry)
	_ = s.queue.AddUnschedulable(&entry) // An error means that an update has already queued the pod.
	return current, true
}

func truncate(message string) string {
	const dots = " ..."
	if len(message) <= noteLimit {
		return message
	}
	return message[:noteLimit-len(dots)] + dots
}

// updateStatus patches the pod's condition and nominated node, if they differ. nil leaves the field unchanged.
func (s *Scheduler) updateStatus(pod *corev1.Pod, condition *corev1.PodCondition, nominate *framework.NominatingInfo, done func(error)) {
	var change statusChange
	if condition != nil {
		change.setCondition(&pod.Status, *condition, client.Now(s.process))
	}
	if nominate != nil && pod.Status.NominatedNodeName != nominate.Node {
		change.nominated = &nominate.Node
	}
	if change.isEmpty() {
		done(nil)
		return
	}
	s.send(&api.Request{
		Verb: api.VerbPatch, Resource: api.Pods, Subresource: "status", Namespace: pod.Namespace, Name: pod.Name,
		Patch: &api.PatchBody{Apply: change.apply, SizeBytes: change.sizeBytes()},
	}, retryDelays, done)
}

// send sends a request. After a transient error it retries after each of the delays. Only for a patch is a conflict transient.
func (s *Scheduler) send(request *api.Request, delays []time.Duration, done func(error)) {
	attempt := *request
	s.client.Start(&attempt, func(_ *api.Response, err error) {
		if len(delays) > 0 && (isTransient(err) || request.Verb == api.VerbPatch && apierrors.IsConflict(err)) {
			s.process.For(requestRetry).After(delays[0], func() { s.send(request, delays[1:], done) })
			return
		}
		done(err)
	})
}

func isTransient(err error) bool {
	return err != nil && (apierrors.IsInternalError(err) || apierrors.IsServiceUnavailable(err) || client.IsConnectionRefused(err))
}
