package scheduler

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework/runtime"
	"github.com/fauxkube/fauxkube/cluster/scheduler/metrics"
	"github.com/fauxkube/fauxkube/sim/failpoints"
	"github.com/fauxkube/fauxkube/sim/marks"
	"github.com/fauxkube/fauxkube/sim/rare"
)

var bindingFailed = marks.New("scheduler: a pod cannot be bound to the node that was chosen")

var slowBinding = rare.New("scheduler/slow-binding", 20, "the scheduler sends a binding up to 20 s late")

var beforeBind = failpoints.Declare(failpoints.Site{
	Name: "scheduler/before-bind", Program: "kube-scheduler", What: "a pod is assumed to be on a node, but its binding is not sent",
})

// bind runs the binding cycle of an assumed pod: PreBind's preflight checks, the wait at Permit, PreBind, Bind and
// PostBind. It runs concurrently with the scheduling loop, as a chain of callbacks.
func (a *attempt) bind(waits []runtime.PermitWait) {
	busy, status := a.fw.PreFlight(a.cycle, a.result.Node)
	if status.IsError() || status.IsRejected() {
		// The loop continues first. Otherwise the next member of a gang would activate this pod, and no member would ever back off.
		a.s.process.After(0, func() { a.bindingFailed(status) })
		return
	}
	waiting := a.s.waitOnPermit(a.pod.Pod, waits)
	if waiting == nil && len(busy) == 0 {
		a.permitted(nil, nil)
		return
	}
	// Publish the chosen node now, because binding may take a while.
	nominate := &framework.NominatingInfo{Node: a.result.Node}
	if a.s.alone != nil {
		nominate = nil // Only other components would read it.
	}
	a.s.updateStatus(a.pod.Pod, nil, nominate, func(error) { // Continue even after an error.
		if waiting == nil {
			a.permitted(busy, nil)
		} else {
			assumed := a.s.process.Path()
			waiting.then(func(status *framework.Status) {
				a.s.process.Rejoin(assumed, permitQueue)
				a.permitted(busy, status)
			})
		}
	})
}

// permitted continues with PreBind and Bind. From now on the pod can only fail with an error, not become unschedulable,
// so cluster events no longer affect the attempt.
func (a *attempt) permitted(busy []framework.PreBindPlugin, status *framework.Status) {
	if !status.IsSuccess() {
		a.bindingFailed(a.rejectedHere(status))
		return
	}
	a.s.queue.Done(a.pod.Pod.UID)
	a.s.process.ChargeFunc(a.s.ops.bind, 1, func() {
		a.preBind(busy, func(status *framework.Status) {
			if !status.IsSuccess() {
				a.bindingFailed(status)
				return
			}
			if late := a.s.slowBinding.Delay(20 * time.Second); late > 0 {
				a.s.process.For(rareDelay).After(late, a.sendBinding)
				return
			}
			a.sendBinding()
		})
	})
}

// preBind runs the PreBind plugins. From v1.36, a preemption can end that early, and their result is then ignored.
func (a *attempt) preBind(busy []framework.PreBindPlugin, done func(*framework.Status)) {
	if len(busy) == 0 || api.TableOf(a.s.process).Minor() < 36 {
		a.fw.PreBind(busy, a.cycle, a.result.Node, done)
		return
	}
	over := false
	end := func(status *framework.Status) {
		if !over {
			over = true
			delete(a.s.preBinding, a.pod.Pod.UID)
			done(status)
		}
	}
	a.s.preBinding[a.pod.Pod.UID] = end
	a.fw.PreBind(busy, a.cycle, a.result.Node, end)
}

func (a *attempt) sendBinding() {
	if s := a.s; s.beforeBind.Armed() && s.beforeBind.Interrupts(s.process, func() { a.fw.Bind(a.cycle, a.result.Node, a.bound) }) {
		return
	}
	a.fw.Bind(a.cycle, a.result.Node, a.bound)
}

// bound ends the attempt after the API server has responded.
func (a *attempt) bound(status *framework.Status) {
	if !status.IsSuccess() {
		a.bindingFailed(status)
		return
	}
	s, pod := a.s, a.pod.Pod
	if s.bugs.expiresAssumed {
		s.expireAssumed(pod)
	}
	s.events.Eventf(pod, nil, corev1.EventTypeNormal, "Scheduled", "Binding",
		"Successfully assigned "+pod.Namespace+"/"+pod.Name+" to "+a.result.Node)
	s.metrics.Attempted(metrics.Scheduled, a.fw.ProfileName(), a.age())
	s.metrics.Bound(a.pod.Attempts, s.now().Sub(a.pod.InitialAttempt))
	if a.pod.FlushedFromUnschedulable {
		s.metrics.ScheduledAfterFlush.Inc()
	}
	a.fw.PostBind(a.cycle, a.result.Node)
	s.queue.Activate(a.cycle.TakeActivations()...)
}

// bindingFailed releases the pod's resources, which may make other pods schedulable.
func (a *attempt) bindingFailed(status *framework.Status) {
	s, pod := a.s, a.pod.Pod
	bindingFailed.Reach(s.process)
	a.unreserve()
	others := func() {
		s.queue.Move(framework.EventAssignedPodDelete, pod, nil, func(other *corev1.Pod) bool { return other.UID != pod.UID })
	}
	if status.IsRejected() {
		// First return the pod itself to the queue, so that releasing its resources does not count as an event that may
		// help it.
		defer others()
	} else {
		s.queue.Move(framework.EventAssignedPodDelete, pod, nil, nil)
	}
	a.failBeside(status, clearNomination)
}

// waitingPod is a pod waiting at Permit.
type waitingPod struct {
	s       *Scheduler
	uid     uid
	pod     *corev1.Pod
	pending []pendingPlugin
	result  *framework.Status
	over    bool
	next    func(*framework.Status)
}

type pendingPlugin struct {
	name    string
	timeout func() // stops its timer
}

// waitOnPermit starts a pod's wait for the plugins that requested it. It returns nil if there are none.
func (s *Scheduler) waitOnPermit(pod *corev1.Pod, waits []runtime.PermitWait) *waitingPod {
	if len(waits) == 0 {
		return nil
	}
	w := &waitingPod{s: s, uid: pod.UID, pod: pod}
	for _, wait := range waits {
		timer := s.process.For(permitTimeout).After(wait.Timeout, func() {
			w.end(framework.Rejection(wait.Plugin, framework.Unschedulable, timeoutMessage(wait)))
		})
		w.pending = append(w.pending, pendingPlugin{wait.Plugin, func() { s.process.Cancel(timer) }})
	}
	s.waiting[pod.UID] = w
	return w
}

func timeoutMessage(w runtime.PermitWait) string {
	return "rejected due to timeout after waiting " + w.Timeout.Round(time.Nanosecond).String() + " at plugin " + w.Plugin
}

// then sets the function to call when the wait is over, which may be immediately.
func (w *waitingPod) then(next func(*framework.Status)) {
	w.next = next
	if w.over {
		next(w.result)
	}
}

// end ends the wait. Later calls have no effect.
func (w *waitingPod) end(status *framework.Status) bool {
	if w.over {
		return false
	}
	for _, p := range w.pending {
		p.timeout()
	}
	w.over, w.result = true, status
	delete(w.s.waiting, w.uid)
	if w.next != nil {
		w.next(status)
	}
	return true
}

// allow ends a plugin's wait for a pod. The pod continues when no plugin is left.
func (s *Scheduler) allow(pod uid, plugin string) {
	w := s.waiting[pod]
	if w == nil {
		return
	}
	for i, p := range w.pending {
		if p.name == plugin {
			p.timeout()
			w.pending = append(w.pending[:i:i], w.pending[i+1:]...)
			break
		}
	}
	if len(w.pending) == 0 {
		w.end(nil)
	}
}

// reject rejects a waiting pod. It returns false if the pod does not wait.
func (s *Scheduler) reject(pod uid, plugin, message string) bool {
	w := s.waiting[pod]
	return w != nil && w.end(framework.Rejection(plugin, framework.Unschedulable, message))
}
