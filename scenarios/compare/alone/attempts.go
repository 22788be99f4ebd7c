package alone

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/jobinfo"
	"github.com/fauxkube/fauxkube/cluster/scheduler/queue"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/sim"
)

// attempt is a job with one set of pods.
type attempt struct {
	index   int
	created time.Duration
	shape   *shape
	pods    []*corev1.Pod
	members []member
	unbound int
	// The job has waited for this cause since this time.
	since time.Duration
	cause jobs.Cause
	// plan and end are set when all members have a node.
	plan jobs.Attempt
	end  sim.Timer
}

// member is a pod of an attempt.
type member struct {
	attempt *attempt
	bound   bool
	node    int
	gpus    []int
}

// resumed is a job that was interrupted.
type resumed struct {
	jobs.Progress
	cause jobs.Cause
}

// history returns what has become of a job so far.
func (r *run) history(index int) *resumed {
	if h := r.resumed[index]; h != nil {
		return h
	}
	return &resumed{cause: jobs.OtherCause}
}

func (r *run) createPods(index int) {
	job, history := r.result.Records[index].Job, r.history(index)
	n := int(max(job.Members, 1))
	a := &attempt{index: index, created: r.now(), shape: r.nodes.use(job), unbound: n, since: r.now(), cause: history.cause}
	a.pods, a.members = make([]*corev1.Pod, n), make([]member, n)
	t := jobs.PodTemplate(index, job)
	r.needs.Adapt(&t, job)
	history.Continue(&t, job)
	r.common.share(&t.Spec, job.Each.GPUs)
	t.Namespace, t.CreationTimestamp = metav1.NamespaceDefault, api.Time(r.simulation.Start().Add(r.now()))
	t.Spec.SchedulerName, t.Spec.Priority = scheduler.DefaultName, &job.Priority
	meter := r.meter()
	for i := range a.pods {
		t.Name = fmt.Sprintf("%s-%d-%05d", jobs.ID(index), history.Attempts, i)
		t.UID = types.UID(t.Name)
		a.pods[i] = &corev1.Pod{ObjectMeta: t.ObjectMeta, Spec: t.Spec, Status: corev1.PodStatus{Phase: corev1.PodPending}}
		a.members[i].attempt, r.members[t.UID] = a, &a.members[i]
		if meter != nil {
			meter.Arrived()
		}
	}
	group := jobs.PodGroup(index, job)
	if group != nil {
		group.Namespace = t.Namespace
	}
	r.progress = r.now()
	r.scheduler.Add(group, a.pods)
}

// holdChanged follows the queue inside of the scheduler.
func (r *run) holdChanged(pod *corev1.Pod, to jobinfo.Hold) {
	r.queued = true
	m := r.members[pod.UID]
	if m == nil || m.attempt.unbound == 0 || m.attempt.cause.IsInterruption() {
		return
	}
	r.endWait(m.attempt)
	m.attempt.cause = jobs.CauseOf(to)
}

func (r *run) endWait(a *attempt) {
	r.result.Records[a.index].AddWait(jobs.Wait{From: a.since, To: r.now(), Cause: a.cause})
	a.since = r.now()
}

// Bound starts the pod's job if this was its last member without a node.
func (r *run) Bound(pod *corev1.Pod) {
	m, meter := r.members[pod.UID], r.meter()
	a, job := m.attempt, r.result.Records[m.attempt.index].Job
	if !r.nodes.place(m, pod) {
		err := fmt.Errorf("at %v the scheduler placed job %q on node %q, which has no room for it", r.now(), job.Name, pod.Spec.NodeName)
		r.simulation.Stop(&framework.PluginError{Err: err})
		return
	}
	r.result.Placed++
	if meter != nil {
		meter.Placed(a.created, m.node)
	}
	a.unbound--
	if a.unbound == 0 {
		r.compute(a)
	}
}

// compute starts the time of a job whose members all have a node.
func (r *run) compute(a *attempt) {
	record, nodes := &r.result.Records[a.index], make([]*corev1.Node, len(a.members))
	record.Start, record.Nodes = r.now(), make([]int32, len(a.members))
	for i := range a.members {
		record.Nodes[i], nodes[i] = int32(a.members[i].node), r.result.Nodes[a.members[i].node]
	}
	a.plan = r.history(a.index).Begin(record.Job, nodes)
	if err := jobs.CheckEnd(record.Job, &a.plan, r.now()); err != nil {
		r.simulation.Stop(err)
		return
	}
	r.endWait(a)
	r.running++
	a.end = r.simulation.After(a.plan.Length, func() {
		record.State, record.End = jobs.Finished, r.now()
		a.plan.Finish(record)
		if a.sharesGPUs() { // The record does not say which devices the job had.
			r.addStays(a, true)
		}
		r.finished++
		delete(r.resumed, a.index)
		r.deletePods(a)
	})
}

func (a *attempt) sharesGPUs() bool { return a.shape.pod.GPUs > 0 && a.shape.pod.GPUMilli < gpu.Whole }

func (r *run) addStays(a *attempt, useful bool) {
	record := &r.result.Records[a.index]
	for i := range a.members {
		s := jobs.Stay{Record: int32(a.index), Node: record.Nodes[i], From: record.Start, To: r.now(), Useful: useful}
		s.Holds, s.MemoryBytes = record.Job.Each.Amounts(), record.Job.Each.MemoryBytes
		if a.sharesGPUs() {
			s.Shares = a.members[i].gpus
		}
		r.result.Stays = append(r.result.Stays, s)
	}
}

// Evicted ends the attempt of the pod's job.
func (r *run) Evicted(pod *corev1.Pod) {
	a := r.members[pod.UID].attempt
	r.result.Records[a.index].Preemptions++
	r.interrupt(a, jobs.Preempted)
}

// interrupt ends an attempt before its work is done. The job gets new pods when the scheduler is idle.
func (r *run) interrupt(a *attempt, cause jobs.Cause) {
	record, history := &r.result.Records[a.index], r.history(a.index)
	if a.unbound == 0 {
		r.simulation.Cancel(a.end)
		history.Interrupt(record, &a.plan, r.now()-record.Start)
		r.addStays(a, false)
		record.Earlier = append(record.Earlier, jobs.Earlier{Start: record.Start, End: r.now(), Nodes: record.Nodes})
	} else {
		r.endWait(a)
	}
	record.Start, record.Nodes = 0, nil
	if history.Retry(r.next+r.finished, cause == jobs.LostNode || r.queued) {
		history.cause, r.resumed[a.index] = cause, history
		r.interrupted = append(r.interrupted, a.index)
	} else {
		record.State, record.End = jobs.Failed, r.now()
		delete(r.resumed, a.index)
	}
	r.deletePods(a)
}

// Idle gives interrupted jobs new pods. If they got them earlier, they could take back the room before the preemptor is retried.
func (r *run) Idle() {
	for _, index := range r.interrupted {
		r.createPods(index)
	}
	r.interrupted = r.interrupted[:0]
}

// DemandOf returns what the pod's job still needs.
func (r *run) DemandOf(pod *corev1.Pod) queue.Demand {
	a := r.members[pod.UID].attempt
	return demand{a.shape, a.unbound}
}

func (r *run) deletePods(a *attempt) {
	meter := r.meter()
	for i := range a.members {
		m := &a.members[i]
		delete(r.members, a.pods[i].UID)
		if m.bound {
			r.nodes.remove(m)
		}
		if meter != nil && m.bound {
			meter.Removed(m.node)
		} else if meter != nil {
			meter.Withdrawn()
		}
	}
	if a.unbound == 0 {
		r.running--
	}
	r.progress = r.now()
	r.nodes.release(a.shape)
	r.scheduler.Remove(a.pods)
}
