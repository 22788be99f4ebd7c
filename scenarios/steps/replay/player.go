package replay

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/scheduler/jobinfo"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/observe/usage"
	"github.com/fauxkube/fauxkube/sim"
)

var jobWait = sim.GivenWait("jobs running", "")

const (
	// stallAfter is how long jobs may wait while none computes. It is well above the Job controller's longest back-off of 10 minutes, and
	// the cluster autoscaler's of 30.
	// jobs.LongestPause applies instead while Config.MayChange is true.
	stallAfter = time.Hour
)

// Config says what a Player submits.
type Config struct {
	Jobs     []jobs.Job
	Imported Imported
	// PodGroups makes a gang of each job with several members. Kueue submits suspended Jobs with the label of their queue.
	PodGroups, Kueue bool
	Scheduler        Scheduler
	// NodesAreAdded means that the scenario adds nodes later, so that any job may come to fit.
	NodesAreAdded bool
	// MayChange reports whether a step or the end of a fault is still due.
	MayChange func() bool
	// Failures lets the nodes that the cluster has at the beginning fail, as Seed decides.
	Failures jobs.Failures
	Seed     uint64
}

// Player replays a table once.
type Player struct {
	config  Config
	cluster *cluster.Cluster
	ledger  *Ledger
	needs   jobs.Needs
	entries []*entry
	batches map[time.Duration]batch
	// attempts has the jobs that were submitted and have not ended, by the key of their Job.
	attempts map[string]*attempt
	// ended has the attempts whose objects must be deleted.
	ended      []*attempt
	priorities map[int32]bool
	wake       sim.Signal
	// computing counts the attempts whose timer is set. progress is when one last began or stopped to compute, or a job arrived.
	computing    int
	progress     time.Duration
	firstFailure error
	// events counts the jobs that have come or finished.
	events  int
	failing []*failingNode
	// taints is nil unless the scheduler is an installed one.
	taints lastingTaints
}

// batch counts what is submitted at one instant. last is the index of its last job.
type batch struct{ jobs, pods, last int }

// attempt is one Job object of a job.
type attempt struct {
	*entry
	name    string
	number  int32
	running []*corev1.Pod
	phase   phase
	plan    jobs.Attempt
	timer   sim.Timer
}

type phase int

const (
	gathering phase = iota // not all members run
	computing
	exiting // the containers have exited, and the Job is not complete yet
)

// NewPlayer returns a player whose first job is due now. The ledger must follow the cluster.
func NewPlayer(c *cluster.Cluster, l *Ledger, config Config) *Player {
	p := &Player{config: config, cluster: c, ledger: l, attempts: map[string]*attempt{}, priorities: map[int32]bool{}, batches: map[time.Duration]batch{}}
	if config.MayChange() { // A step may remove what is in the way.
		config.Imported = Imported{}
	}
	nodes, complete := possibleNodes(c, config.Imported.Nodes)
	p.needs = jobs.NeedsOf(config.Jobs, nodes)
	for i, never := range neverFit(config.Jobs, nodes, lastingPods(c, config.Imported.Pods)) {
		job := config.Jobs[i]
		job.Submit, job.Members = job.Submit+p.now(), max(job.Members, 1)
		e := l.add(job)
		if e.replayed = true; never && complete && !config.NodesAreAdded {
			l.end(e, jobs.NeverFits, job.Submit)
		} else {
			b := p.batches[job.Submit]
			p.batches[job.Submit] = batch{b.jobs + 1, b.pods + int(job.Members), int(e.index)}
		}
		p.entries = append(p.entries, e)
	}
	if config.Scheduler.Name != "" {
		p.taints = lastingTaints{}
		for _, node := range api.Items[*corev1.Node](c.Store().List(api.Nodes, "", nil)) {
			p.taints.follow(node.Name, node)
		}
	}
	c.Store().OnCommit(p.commit)
	return p
}

func (p *Player) now() time.Duration { return p.cluster.Simulation().Now().Duration() }

// Outcome returns what has become of the table's jobs.
func (p *Player) Outcome() *jobs.Outcome { return p.ledger.outcome(p.entries, p.now()) }

// Began returns the time from which those of Outcome count.
func (p *Player) Began() time.Duration {
	if len(p.entries) == 0 {
		return 0
	}
	return p.entries[0].Job.Submit
}

// Run submits the jobs and waits for their end. It returns an error unless all that fit have finished.
func (p *Player) Run(t *sim.Task) error {
	due := slices.DeleteFunc(slices.Clone(p.entries), func(e *entry) bool { return e.State == jobs.NeverFits })
	if len(due) == 0 {
		return fmt.Errorf("none of the %d jobs fits the cluster's nodes", len(p.entries))
	}
	patience := stallAfter + p.config.Failures.Patience()
	p.awaitFailures()
	defer p.repairAll()
	for len(due)+len(p.attempts)+len(p.ended) > 0 {
		p.wake.Clear()
		switch idle := p.now() - p.progress; {
		case len(p.ended) > 0:
			a := p.ended[0]
			p.ended = p.ended[1:]
			if p.remove(t, a); a.State == "" {
				p.submit(t, a.entry, a.number+1)
			}
		case len(due) > 0 && due[0].Job.Submit <= p.now():
			p.submit(t, due[0], 1)
			due, p.progress = due[1:], p.now()
			p.events++
		case len(due) > 0:
			t.Wait(due[0].Job.Submit-p.now(), &p.wake)
		case p.computing > 0:
			t.Wait(sim.Forever, &p.wake)
		case idle < jobs.LongestPause && p.config.MayChange():
			t.Wait(2*stallAfter, &p.wake)
			if !p.config.MayChange() {
				p.progress = p.now()
			}
		case idle < jobs.LongestPause && jobinfo.HoldsOf(p.cluster.Simulation().Attach).AwaitsRound:
			t.Wait(stallAfter, &p.wake)
		case idle < patience:
			t.Wait(patience-idle, &p.wake)
		default:
			first := p.entries[slices.IndexFunc(p.entries, func(e *entry) bool { return e.State == "" })]
			return fmt.Errorf("no job has computed for %v, with %d of %d left; the first is %q (job/%s)",
				idle.Round(time.Second), len(p.attempts), len(p.entries), first.Job.Name, jobs.ID(int(first.index)))
		}
	}
	return p.firstFailure
}

func (p *Player) commit(c cluster.Commit) {
	for i := range c.Changes {
		switch change := &c.Changes[i]; change.Resource {
		case api.Nodes:
			if node, _ := change.New.(*corev1.Node); p.taints != nil {
				p.taints.follow(change.Key, node)
			}
		case api.Jobs:
			job, _ := change.New.(*batchv1.Job)
			switch a := p.attempts[change.Key]; {
			case a == nil:
			case stateOf(job) == jobs.Finished && a.phase == exiting:
				a.plan.Finish(&a.Record)
				p.ledger.end(a.entry, jobs.Finished, a.Start+a.plan.Length)
				p.events++
				p.retire(a)
			case stateOf(job) != "":
				p.fail(a, fmt.Errorf("job/%s ended or was deleted before its work was done", a.name))
			}
		case api.Pods:
			pod := cmp.Or(change.New, change.Old).(*corev1.Pod)
			if owner := metav1.GetControllerOfNoCopy(pod); owner != nil && owner.Kind == api.Jobs.Kind {
				if a := p.attempts[pod.Namespace+"/"+owner.Name]; a != nil {
					p.memberChanged(a, pod, change.New == nil)
				}
			}
		}
	}
}

func (p *Player) memberChanged(a *attempt, pod *corev1.Pod, deleted bool) {
	i := slices.IndexFunc(a.running, func(other *corev1.Pod) bool { return other.UID == pod.UID })
	leaves := deleted || pod.DeletionTimestamp != nil
	switch runs := !leaves && pod.Status.Phase == corev1.PodRunning; {
	case pod.Spec.NodeName == usage.SchedulerNode:
		p.fail(a, fmt.Errorf("it was bound to %s, whose taint it does not tolerate", usage.SchedulerNode))
	case p.taints.against(pod) != nil:
		p.fail(a, fmt.Errorf("it was bound to %s, whose taint %s it does not tolerate", pod.Spec.NodeName, p.taints.against(pod).ToString()))
	case runs && i < 0:
		if a.running = append(a.running, pod); a.phase == gathering && len(a.running) == int(a.Job.Members) {
			p.compute(a)
		}
	case !runs && i >= 0:
		if a.running = slices.Delete(a.running, i, i+1); a.phase != exiting || !hasSucceeded(pod) {
			p.restart(a)
		}
	case leaves && a.phase == gathering && (a.preempted || p.isDown(pod.Spec.NodeName)):
		p.restart(a)
	}
}

// compute starts the time of a job whose members all run.
func (p *Player) compute(a *attempt) {
	var nodes []*corev1.Node
	for _, pod := range a.running {
		nodes = append(nodes, p.ledger.nodes[p.ledger.node(pod.Spec.NodeName)])
	}
	if slices.ContainsFunc(nodes, func(n *corev1.Node) bool { return p.isDown(n.Name) }) { // The API still shows that member as running.
		p.restart(a)
		return
	}
	a.plan = a.progress.Begin(a.Job, nodes)
	if err := jobs.CheckEnd(a.Job, &a.plan, p.now()); err != nil {
		p.fail(a, err)
		return
	}
	a.phase, a.Start = computing, p.now()
	a.timer = p.cluster.Simulation().World().For(jobWait).After(a.plan.Length, func() { p.finish(a) })
	p.computing++
}

// finish ends the containers of a job whose time is over. The API may still show a member as running whose machine has died.
func (p *Player) finish(a *attempt) {
	for _, pod := range a.running {
		if node := p.cluster.Kubelet(pod.Spec.NodeName); node == nil || !node.Machine.Up() || !node.Runtime.IsRunning(pod.UID) {
			p.restart(a)
			return
		}
	}
	p.leavePhase(a, exiting)
	for _, pod := range a.running {
		p.cluster.Kubelet(pod.Spec.NodeName).Runtime.Finish(pod.UID)
	}
}

func (p *Player) leavePhase(a *attempt, next phase) {
	if a.phase == computing {
		p.cluster.Simulation().Cancel(a.timer)
		p.computing, p.progress = p.computing-1, p.now()
		p.wake.Set()
	}
	if a.phase != gathering && next == gathering {
		a.progress.Interrupt(&a.Record, &a.plan, p.now()-a.Start)
		a.Earlier = append(a.Earlier, jobs.Earlier{Start: a.Start, End: min(p.now(), a.Start+a.plan.Length), Nodes: a.Nodes})
	}
	a.phase = next
}

// restart discards the unsaved work of a job that has lost a member. A suspended Job stays, because its queue resumes it.
func (p *Player) restart(a *attempt) {
	job, found := p.cluster.Store().Get(api.Jobs, a.key())
	stays := found && isSuspended(job.(*batchv1.Job)) && a.phase != exiting
	p.leavePhase(a, gathering)
	if stays {
		return
	}
	if !a.preempted {
		a.Restarts++
		a.waitFor(jobs.LostNode, p.now())
	}
	if !a.progress.Retry(p.events, !a.preempted || p.ledger.queued) {
		p.fail(a, fmt.Errorf("it lost a member more than %d times in a row, and saved no work", jobs.MostFutile))
		return
	}
	p.ledger.abandon(a.entry, p.now())
	p.retire(a)
}

func (p *Player) fail(a *attempt, why error) {
	p.leavePhase(a, gathering)
	p.ledger.end(a.entry, jobs.Failed, p.now())
	p.firstFailure = cmp.Or(p.firstFailure, fmt.Errorf("job %q failed: %w", a.Job.Name, why))
	p.retire(a)
}

func (p *Player) retire(a *attempt) {
	delete(p.attempts, a.key())
	p.ended = append(p.ended, a)
	p.wake.Set()
}

func (a *attempt) key() string { return metav1.NamespaceDefault + "/" + a.name }
