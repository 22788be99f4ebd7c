package scheduler

import (
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework/runtime"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/content"
	"github.com/fauxkube/fauxkube/sim/marks"
)

var dyingPod = marks.New("scheduler: a pod is deleted while it waits for its turn")

// attempt is an attempt to schedule one pod, from Pop until the pod is bound or returned to the queue.
type attempt struct {
	s     *Scheduler
	fw    *runtime.Framework
	cycle *framework.Cycle
	// pod is the queue's entry. After assume, it is a copy whose pod has the chosen node.
	pod    *framework.QueuedPodInfo
	start  sim.Monotonic
	result runtime.Result
	// groupRejectors is set by shareRejectors.
	groupRejectors framework.PluginSet
}

// scheduleOne chooses a node for a popped pod and starts its binding cycle.
func (s *Scheduler) scheduleOne(t *sim.Task, pod *framework.QueuedPodInfo) {
	s.process.Because(pod.Cause)
	s.process.Rejoin(pod.Path, activeQueue)
	if framework.IsResizeDeferred(pod.Pod) {
		s.evaluateResize(t, pod)
		return
	}
	if s.inGroup(pod.Pod) {
		s.scheduleGroup(t, pod)
		return
	}
	fw := s.profiles[pod.Pod.Spec.SchedulerName]
	if fw == nil || s.skip(pod.Pod) {
		s.queue.Done(pod.Pod.UID)
		return
	}
	s.config.Stopwatch.start()
	s.cache.UpdateSnapshot(s.snapshot)
	s.metrics.CacheSize(s.cache.Counts())
	a := s.newAttempt(pod)
	if status, nominate := a.decide(t); !status.IsSuccess() {
		a.fail(t, status, nominate)
		return
	}
	if status := a.assume(); !status.IsSuccess() {
		a.fail(t, status, clearNomination)
		return
	}
	waits, status := a.permit()
	if !status.IsSuccess() {
		a.fail(t, status, clearNomination)
		return
	}
	s.queue.Activate(a.cycle.TakeActivations()...)
	a.bind(waits)
}

// skip reports whether a popped pod should not be scheduled, because it is being deleted or has already been assumed.
func (s *Scheduler) skip(pod *corev1.Pod) bool {
	if pod.DeletionTimestamp != nil {
		dyingPod.Reach(s.process)
		note := fmt.Sprintf("skip schedule deleting pod: %v/%v", pod.Namespace, pod.Name)
		s.events.Eventf(pod, nil, corev1.EventTypeWarning, "FailedScheduling", "Scheduling", note)
		return true
	}
	return s.cache.IsAssumed(pod)
}

// clearNomination removes the pod's nominated node.
var clearNomination = &framework.NominatingInfo{}

// decide runs the scheduling algorithm, and PostFilter if no node is feasible. It spends the CPU time that this takes.
func (a *attempt) decide(t *sim.Task) (*framework.Status, *framework.NominatingInfo) {
	status, nominate, work := a.compute()
	a.charge(t, work)
	a.publish(t)
	a.s.metrics.Algorithm.Observe(a.age())
	return status, nominate
}

// publish runs the side effects of the computation, and waits until plugins allow the loop to continue.
func (a *attempt) publish(t *sim.Task) {
	a.cycle.Publish()
	if a.cycle.Held() {
		var released sim.Signal
		a.cycle.OnRelease(released.Set)
		t.Wait(sim.Forever, &released)
	}
}

// compute is the part of decide that takes no simulated time. It has no visible side effects.
func (a *attempt) compute() (*framework.Status, *framework.NominatingInfo, runtime.Work) {
	s := a.s
	s.draws = sim.NewKey("scheduler").Text(string(a.pod.Pod.UID)).Number(uint64(a.pod.Attempts))
	found := s.algorithm.Schedule(a.fw, a.cycle)
	if found.Diagnosis == nil && found.Err == nil && s.config.Decided != nil {
		s.config.Decided(Decision{a.fw.ProfileName(), a.pod.PodInfo, found.Result, s.algorithm.Scores()})
	}
	var status *framework.Status
	nominate := clearNomination
	switch {
	case errors.Is(found.Err, runtime.ErrNoNodesAvailable):
		status = framework.NewStatus(framework.UnschedulableAndUnresolvable).WithError(found.Err)
	case found.Err != nil:
		status = framework.AsStatus(found.Err)
	case found.Diagnosis != nil:
		status, nominate = a.postFilter(found.Diagnosis)
	default:
		a.result = found.Result
		s.process.Observe(s.decided, content.Text(0, string(a.pod.Pod.UID)), content.Hash(&a.result))
	}
	s.config.Stopwatch.stop()
	if a.wanted() {
		a.explain(s.scoredSlots(), status, nominate)
	}
	return status, nominate, found.Work
}

// postFilter runs PostFilter, which may preempt other pods, and returns the reason why no node is feasible.
func (a *attempt) postFilter(d *framework.Diagnosis) (*framework.Status, *framework.NominatingInfo) {
	a.recordUnschedulable(d)
	nominate := clearNomination
	if a.fw.HasPostFilter() {
		proposal, status := a.fw.PostFilter(a.cycle, d.Statuses)
		d.PostFilterMessage = status.Message()
		nominate = proposal
	}
	return a.unfit(framework.Unschedulable, d, a.cycle.Snapshot.Len()), nominate
}

func (a *attempt) unfit(code framework.Code, d *framework.Diagnosis, nodes int) *framework.Status {
	return framework.NewStatus(code).WithError(&framework.FitError{
		Message: d.Message(nodes), UnschedulablePlugins: d.UnschedulablePlugins, PendingPlugins: d.PendingPlugins,
	})
}

// assume adds the pod to its node in the cache, and runs Reserve.
func (a *attempt) assume() *framework.Status {
	s, node := a.s, a.result.Node
	assumed := api.Shallow(a.pod.Pod)
	assumed.Spec.NodeName = node
	entry := *a.pod
	entry.PodInfo = s.symbols.With(a.pod.PodInfo, assumed)
	a.pod = &entry
	a.cycle.Pod = entry.PodInfo
	s.cache.Expect(a.result.Slot)
	if err := s.cache.AssumePod(entry.PodInfo); err != nil {
		return framework.AsStatus(err)
	}
	if s.bugs.forgetsAssumed {
		_ = s.cache.ForgetPod(assumed)
	}
	s.queue.RemoveNomination(assumed)
	if status := a.fw.Reserve(a.cycle, node); !status.IsSuccess() {
		a.unreserve()
		return a.rejectedHere(status)
	}
	return nil
}

// permit runs Permit. It returns the plugins that make the pod wait.
func (a *attempt) permit() ([]runtime.PermitWait, *framework.Status) {
	waits, status := a.fw.Permit(a.cycle, a.result.Node)
	if status.IsSuccess() || status.IsWait() {
		return waits, nil
	}
	a.unreserve()
	return nil, a.rejectedHere(status)
}

// rejectedHere converts the rejection of the chosen node to the usual message about unschedulable pods.
func (a *attempt) rejectedHere(status *framework.Status) *framework.Status {
	if !status.IsRejected() {
		return status
	}
	slots := len(a.cycle.Snapshot.Nodes)
	d := &framework.Diagnosis{Statuses: framework.NewNodeStatuses(slots)}
	d.Statuses.Set(a.result.Slot, status)
	if status.Plugin() != "" {
		id := a.s.names.ID(status.Plugin())
		d.UnschedulablePlugins = d.UnschedulablePlugins.With(id)
		if status.Code() == framework.Pending {
			d.PendingPlugins = d.PendingPlugins.With(id)
		}
	}
	return a.unfit(status.Code(), d, 1)
}

// unreserve reverts assume.
func (a *attempt) unreserve() {
	a.fw.Unreserve(a.cycle, a.result.Node)
	_ = a.s.cache.ForgetPod(a.pod.Pod) // fails if the informer has already seen the binding; the pod then stays
}

// age returns the time since the attempt began.
func (a *attempt) age() time.Duration { return time.Duration(a.s.process.Monotonic() - a.start) }
