package alone

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/queue"
	"github.com/fauxkube/fauxkube/scenarios/internal/jobs"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/gpu/arrivals"
)

// Config configures a run.
type Config struct {
	// Jobs are sorted by Submit. The scheduler learns of the Nodes in their order. Run changes neither.
	Jobs  []jobs.Job
	Nodes []*corev1.Node
	// Scheduler is the default one if it is nil. Run adds what the jobs need; see jobs.Needs.
	Scheduler *config.Configuration
	Seed      uint64
	Stopwatch *scheduler.Stopwatch
	// Started, if set, gets the simulation before the scheduler starts.
	Started func(*sim.Simulation)
	// Gauges, if set, asks for Result.Gauges.
	Gauges *Window
}

// Result is the result of a run.
type Result struct {
	jobs.Outcome
	Gauges *arrivals.Result
	// Attempts counts the scheduler's attempts for pods, and Placed the pods that it bound.
	Attempts, Placed int
	// LastRejection is the message of the last attempt that failed, if jobs are unfinished.
	LastRejection string
}

// patience is how long a run goes on while no job runs or is still to come. A plugin may wait for a time of day.
const patience = 25 * time.Hour

// Run runs the jobs until all have finished, or nothing makes progress. An impossible placement is an error, and so
// is work beyond jobs.MaxTime.
func Run(ctx context.Context, c Config) (*Result, error) {
	r := &run{needs: jobs.NeedsOf(c.Jobs, c.Nodes), nodes: newNodes(c.Nodes), members: map[types.UID]*member{}}
	settings, err := schedulerConfig(&c, r.needs)
	if err != nil {
		return nil, err
	}
	settings.OnAttempt = func(string) { r.result.Attempts++ }
	r.result.Outcome = jobs.Outcome{Records: newRecords(&c), Nodes: c.Nodes}
	r.gauges = newWindowMeter(&c, r.nodes)
	r.simulation = sim.New(sim.Config{Seed: c.Seed, NoWatchdog: true})
	defer r.simulation.Close()
	if c.Started != nil {
		c.Started(r.simulation)
	}
	if r.scheduler, err = scheduler.StartAlone(r.simulation, settings, c.Nodes, r); err != nil {
		return nil, err
	}
	r.awaitNext()
	r.simulation.StopWhen(func() bool { return r.isOver() || ctx.Err() != nil })
	for !r.isOver() && !r.simulation.Idle() {
		next, _ := r.simulation.Next()
		if err := cmp.Or(r.simulation.Run(max(next, r.simulation.Now()).Add(patience)), ctx.Err()); err != nil {
			return nil, err
		}
	}
	return r.finish(), nil
}

func schedulerConfig(c *Config, needs jobs.Needs) (s scheduler.Config, err error) {
	given := c.Scheduler
	if given == nil {
		if given, err = config.Default(config.Options{}); err != nil {
			return s, err
		}
	}
	if !slices.Contains(given.SchedulerNames(), scheduler.DefaultName) {
		return s, errors.New("no profile is called " + scheduler.DefaultName + ", so none would schedule the jobs: choose one with FILE#PROFILE")
	}
	base := config.Base{SharedGPUs: needs.Devices}
	if needs.Gangs {
		base.Gates = map[string]bool{"GenericWorkload": true, "GangScheduling": true}
	}
	if given, err = given.Over(base); err != nil {
		return s, err
	}
	given.Apply(&s)
	s.Stopwatch = c.Stopwatch
	return s, nil
}

func newRecords(c *Config) []jobs.Record {
	records := make([]jobs.Record, len(c.Jobs))
	for i, never := range jobs.NeverFit(c.Jobs, c.Nodes) {
		records[i] = jobs.Record{Job: &c.Jobs[i], State: jobs.Unfinished}
		if never {
			records[i].State, records[i].End = jobs.NeverFits, c.Jobs[i].Submit
		}
	}
	return records
}

// run implements scheduler.Owner.
type run struct {
	simulation *sim.Simulation
	scheduler  *scheduler.Alone
	needs      jobs.Needs
	nodes      *nodes
	gauges     windowMeter
	result     Result

	members map[types.UID]*member
	// next is the index of the next job to be submitted. preempted has those of the jobs that need new pods.
	next      int
	preempted []int
	running   int
	// progress is when a job was last submitted or ended.
	progress time.Duration
}

// attempt is a job with one set of pods.
type attempt struct {
	index   int
	created time.Duration
	shape   *shape
	pods    []*corev1.Pod
	members []member
	unbound int
	end     sim.Timer
}

// member is a pod of an attempt.
type member struct {
	attempt *attempt
	bound   bool
	node    int
	gpus    []int
}

func (r *run) now() time.Duration { return r.simulation.Now().Duration() }

func (r *run) isOver() bool {
	return r.next == len(r.result.Records) && r.running == 0 && (len(r.members)+len(r.preempted) == 0 || r.now() > r.progress+patience)
}

func (r *run) awaitNext() {
	if r.next < len(r.result.Records) {
		// The second event lets the jobs that end at that instant go first.
		r.simulation.After(max(r.result.Records[r.next].Job.Submit-r.now(), 0), func() { r.simulation.After(0, r.submit) })
	}
}

func (r *run) submit() {
	for records := r.result.Records; r.next < len(records) && records[r.next].Job.Submit <= r.now(); r.next++ {
		if records[r.next].State != jobs.NeverFits {
			r.createPods(r.next)
		}
	}
	r.awaitNext()
}

func (r *run) createPods(index int) {
	record := &r.result.Records[index]
	job, n := record.Job, int(max(record.Job.Members, 1))
	a := &attempt{index: index, created: r.now(), shape: r.nodes.use(job), pods: make([]*corev1.Pod, n), members: make([]member, n), unbound: n}
	t := jobs.PodTemplate(index, job)
	r.needs.Adapt(&t, job)
	t.Namespace, t.CreationTimestamp = metav1.NamespaceDefault, api.Time(r.simulation.Start().Add(r.now()))
	t.Spec.SchedulerName, t.Spec.Priority = scheduler.DefaultName, &job.Priority
	meter := r.meter()
	for i := range a.pods {
		t.Name = fmt.Sprintf("%s-%d-%05d", jobs.ID(index), record.Preemptions, i)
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

// Bound starts the pod's job if this was its last member without a node.
func (r *run) Bound(pod *corev1.Pod) {
	m, meter := r.members[pod.UID], r.meter()
	a, record := m.attempt, &r.result.Records[m.attempt.index]
	if !r.nodes.place(m, pod) {
		err := fmt.Errorf("at %v the scheduler placed job %q on node %q, which has no room for it", r.now(), record.Job.Name, pod.Spec.NodeName)
		r.simulation.Stop(&framework.PluginError{Err: err})
		return
	}
	r.result.Placed++
	if meter != nil {
		meter.Placed(a.created, m.node)
	}
	if a.unbound--; a.unbound > 0 {
		return
	}
	if err := jobs.CheckEnd(record.Job, r.now()); err != nil {
		r.simulation.Stop(err)
		return
	}
	r.running++
	record.Start, record.Nodes = r.now(), make([]int32, len(a.members))
	for i := range a.members {
		record.Nodes[i] = int32(a.members[i].node)
	}
	a.end = r.simulation.After(record.Job.Duration, func() {
		record.State, record.End = jobs.Finished, r.now()
		record.Waited = record.Start - record.Job.Submit - record.Lost
		r.deletePods(a)
	})
}

// Evicted ends the attempt of the pod's job.
func (r *run) Evicted(pod *corev1.Pod) {
	a := r.members[pod.UID].attempt
	record := &r.result.Records[a.index]
	if a.unbound == 0 {
		r.simulation.Cancel(a.end)
		record.Lost += r.now() - record.Start
		for _, node := range record.Nodes {
			r.result.Stays = append(r.result.Stays, jobs.Stay{Record: int32(a.index), Node: node, From: record.Start, To: r.now(), Holds: record.Job.Each.Amounts()})
		}
	}
	record.Preemptions++
	record.Start, record.Nodes = 0, nil
	r.preempted = append(r.preempted, a.index)
	r.deletePods(a)
}

// Idle gives preempted jobs new pods. If they got them earlier, they could take back the room before the preemptor is retried.
func (r *run) Idle() {
	for _, index := range r.preempted {
		r.createPods(index)
	}
	r.preempted = r.preempted[:0]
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

// finish returns a result that does not keep the scheduler in memory.
func (r *run) finish() *Result {
	r.closeWindow()
	result := r.result
	for i := range result.Records {
		if record := &result.Records[i]; record.State == jobs.Unfinished {
			record.End, record.Waited = r.progress, r.progress-record.Job.Submit-record.Lost
			result.LastRejection = r.scheduler.LastRejection()
		}
	}
	return &result
}
