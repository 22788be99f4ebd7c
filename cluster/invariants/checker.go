package invariants

import (
	"cmp"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/manager"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/sim"
)

// Store provides the committed objects.
type Store interface {
	// Get returns an object by its key: "namespace/name", or "name" for cluster-scoped objects.
	Get(r *api.Resource, key string) (api.Object, bool)
	// InNamespace calls f for each object of a resource in a namespace until f returns false.
	InNamespace(r *api.Resource, namespace string, f func(api.Object) bool)
}

// Config configures a Checker.
type Config struct {
	// Resources is the simulation's table of resources.
	Resources *api.Table
	Store     Store
	// Found is called for each violation.
	Found func(error)
	// Served returns an object as each running API server would return it. Components may act on any of these versions.
	Served func(r *api.Resource, key string) []api.Object
	// Incarnation returns how often the kubelet of a node has started.
	Incarnation func(node string) uint32
	// Following returns the API servers that work and take their caches of a resource for up to date.
	Following func(r *api.Resource) []Follower
	// SkippedRenewal returns when the last renewal after a version of a Lease was left out in a steady period, or 0. It may be nil.
	SkippedRenewal func(api.Object) sim.Time
	// Unfiltered means that the scheduler's configuration may disable plugins that check whether a pod can run on a
	// node.
	Unfiltered bool
	// ControllerManager and Scheduler are the settings of those components, on which some promises depend.
	ControllerManager *manager.Settings
	Scheduler         *scheduler.Settings
	// ManagerLease and SchedulerLease are the keys of their Leases, if those are not the usual ones.
	ManagerLease, SchedulerLease string
}

// Follower is an API server whose cache follows etcd.
type Follower interface {
	Name() string
	Get(r *api.Resource, key string) (api.Object, bool)
}

// Violation reports that an invariant was violated.
type Violation struct {
	Check *Check
	// Object is the object concerned, as kind/namespace/name or kind/name.
	Object string
	What   string
	// Resource, Namespace and Name identify the same object as Object.
	Resource        *api.Resource
	Namespace, Name string
}

func (v *Violation) Error() string { return fmt.Sprintf("cluster: %s: %s", v.Object, v.Message()) }

// Message describes the violation without the object.
func (v *Violation) Message() string { return fmt.Sprintf("broken: %s: %s", v.Check.Promise, v.What) }

// Checker checks all invariants after every commit in etcd.
type Checker struct {
	config  Config
	now     sim.Time
	author  *api.Author // of the current commit; nil if unknown
	renewer api.Author  // of the last call of Renewed
	// handlers contains the functions to call for changes of built-in resources, by resource ID. custom contains those
	// for all other resources.
	handlers [][]func(old, new api.Object)
	custom   []func(old, new api.Object)
	refusals []func(r *api.Request, err error)
	starts   []func(pod types.UID, key string, incarnation uint32)
	writes   writeTimes
	// suspendedUntil is when checking resumes after a restore of etcd.
	suspendedUntil sim.Time
	// firstIsGiven means that the state at time 0 is not checked.
	firstIsGiven bool
	// clocksOff counts the clocks that faults have set wrong.
	clocksOff int
	// checks has an entry for each row of the table. starting is the one whose function is being called.
	checks   []guarded
	starting *guarded
	// unpaused is true if the last sample found no pause, and nothing was committed since.
	unpaused bool
	// sampled is the time up to which the pauses of the checks have been counted.
	sampled    sim.Time
	kubelets   heldWatches
	managers   leadership
	schedulers leadership
	nodeLag    lagProbe
	podLag     lagProbe
	// Data used by several checks.
	rollouts *rollouts
	// lost contains, by user, when a client last got no response to a write.
	lost map[string]sim.Time
	// lostNodeStatus is when the node controller last got no response to a write of a node's status.
	lostNodeStatus sim.Time
	deadlines      deadlines
	looks          int64
	// unseenJobs has the jobs that have had work, while nobody was seen to do them. seenJobs has those that somebody was seen to do.
	unseenJobs []unseenJob
	seenJobs   map[string]bool
}

// New returns a checker for an empty cluster.
func New(c Config) *Checker {
	k := &Checker{config: c, checks: make([]guarded, len(table)), seenJobs: map[string]bool{}}
	k.reset()
	return k
}

func (c *Checker) reset() {
	c.handlers, c.custom = make([][]func(old, new api.Object), len(api.Resources())), nil
	c.writes, c.lost = writeTimes{skipped: c.config.SkippedRenewal, keep: max(maxMarks, int(2*c.patience()/markEvery))}, map[string]sim.Time{}
	c.managers = leadership{late: lateAfter(&c.config.ControllerManager.LeaderElection), held: c.managers.held, deposed: map[string]sim.Time{}}
	c.schedulers = leadership{late: lateAfter(&c.config.Scheduler.LeaderElection), held: c.schedulers.held, deposed: map[string]sim.Time{}}
	c.rollouts, c.deadlines, c.refusals, c.starts = nil, nil, nil, nil
	c.followLeaders()
	c.followJobs()
	safety := safetyChecks()
	for i := range table {
		check := &table[i]
		c.starting = &c.checks[i]
		c.starting.guards = nil
		c.countSwitchedOff(check.ID, safety)
		check.start(c, func(o api.Object, format string, args ...any) { c.report(check, o, format, args...) })
	}
}

// suspension is how long nothing is checked after etcd was restored from a backup. The components' caches are
// inconsistent with the restored data then, and the Kubernetes documentation recommends restarting all components.
const suspension = 10 * time.Minute

// Reset starts again after etcd was restored from a backup. The caller must then report each existing object as
// created.
func (c *Checker) Reset(revision int64, now sim.Time) {
	c.now = now
	c.sample()
	c.reset()
	if now > 0 {
		c.suspendedUntil = now.Add(suspension)
	}
	c.Commit(revision, now, nil)
}

// TakeFirstStateAsGiven leaves the objects unchecked that the store begins with. It is for those of a real cluster, whose history is unknown.
func (c *Checker) TakeFirstStateAsGiven() { c.firstIsGiven = true }

// Commit starts a new revision. The caller must then call Change for each of its changes. author is an *api.Author or
// nil.
func (c *Checker) Commit(revision int64, now sim.Time, author any) {
	c.now = now
	c.author, _ = author.(*api.Author)
	c.writes.note(revision, now)
	c.noteAuthor()
	c.advance()
	c.unpaused = false
}

// Renewed handles a renewal of a Lease that was left out in a steady period, and so has no revision of its own.
func (c *Checker) Renewed(now sim.Time, by *api.User, old, new api.Object) {
	c.renewer = api.Author{User: by, Verb: api.VerbUpdate}
	c.now, c.author = now, &c.renewer
	c.advance()
	c.Change(api.Leases, old, new)
}

// advance does what is due by now.
func (c *Checker) advance() {
	switch {
	case c.now.Sub(c.sampled) < sampleEvery:
	case c.author == &c.renewer && c.staysUnpaused():
		c.sampled = c.now
	default:
		c.sample()
	}
	if len(c.deadlines) > 0 {
		c.takeLooks()
	}
}

// Change handles a change of the current revision. The Store must already contain it. old is nil if the object was
// created, new is nil if it was deleted.
func (c *Checker) Change(r *api.Resource, old, new api.Object) {
	c.followFormerLeaders(r)
	handlers := c.custom
	if !r.Custom {
		handlers = c.handlers[r.ID]
	}
	for _, f := range handlers {
		f(old, new)
	}
}

// Lost records that a client got no response to a write, so that it does not know whether the write took effect.
func (c *Checker) Lost(r *api.Request) {
	if r.User == nil {
		return
	}
	job := cmp.Or(r.User.Job, r.User.Name)
	c.lost[job] = c.now
	if job == nodeController && r.Resource == api.Nodes && r.Subresource == "status" {
		c.lostNodeStatus = c.now
	}
}

// ClockOff records that a fault has set a clock of the control plane or of a node wrong, until end is called.
func (c *Checker) ClockOff() (end func()) {
	c.clocksOff++
	return func() { c.clocksOff-- }
}

// ClocksOff reports whether a fault has set any clock wrong.
func (c *Checker) ClocksOff() bool { return c.clocksOff > 0 }

// Refused records that the API server refused a write because the object is invalid.
func (c *Checker) Refused(r *api.Request, err error) {
	for _, f := range c.refusals {
		f(r, err)
	}
}

// Starts records that a kubelet starts a container. key is the pod's; incarnation is how often that kubelet has started itself.
func (c *Checker) Starts(pod types.UID, key string, incarnation uint32) {
	for _, f := range c.starts {
		f(pod, key, incarnation)
	}
}

// report is called by a check to report a violation for an object.
type report func(o api.Object, format string, args ...any)

func (c *Checker) report(check *Check, o api.Object, format string, args ...any) {
	if c.now < c.suspendedUntil || c.now == 0 && c.firstIsGiven {
		return
	}
	c.config.Found(&Violation{
		Check: check, Object: api.ResourceOf(o).Singular + "/" + api.KeyOf(o), What: fmt.Sprintf(format, args...),
		Resource: api.ResourceOf(o), Namespace: o.GetNamespace(), Name: o.GetName(),
	})
}

// on registers f for changes of a resource. If an object was created or deleted, f gets a nil pointer for the missing
// version.
func on[P api.Object](c *Checker, r *api.Resource, f func(old, new P)) {
	c.handlers[r.ID] = append(c.handlers[r.ID], func(old, new api.Object) {
		before, _ := old.(P)
		after, _ := new.(P)
		f(before, after)
	})
}

// onAny registers f for changes of all resources.
func onAny(c *Checker, f func(old, new api.Object)) {
	for i := range c.handlers {
		c.handlers[i] = append(c.handlers[i], f)
	}
	c.custom = append(c.custom, f)
}

// User names of Kubernetes components.
const (
	deploymentController  = "system:serviceaccount:kube-system:deployment-controller"
	replicaSetController  = "system:serviceaccount:kube-system:replicaset-controller"
	jobController         = "system:serviceaccount:kube-system:job-controller"
	cronJobController     = "system:serviceaccount:kube-system:cronjob-controller"
	disruptionController  = "system:serviceaccount:kube-system:disruption-controller"
	garbageCollector      = "system:serviceaccount:kube-system:generic-garbage-collector"
	podGarbageCollector   = "system:serviceaccount:kube-system:pod-garbage-collector"
	quotaController       = "system:serviceaccount:kube-system:resourcequota-controller"
	endpointController    = "system:serviceaccount:kube-system:endpointslice-controller"
	statefulSetController = "system:serviceaccount:kube-system:statefulset-controller"
	daemonSetController   = "system:serviceaccount:kube-system:daemon-set-controller"
	// nodeController is the user of both the node lifecycle controller and the taint eviction controller.
	nodeController = "system:serviceaccount:kube-system:node-controller"
	autoscaler     = "system:serviceaccount:kube-system:horizontal-pod-autoscaler"
	schedulerUser  = "system:kube-scheduler"
	kubeletPrefix  = "system:node:"
)

// by reports whether the commit was made by the user of a component, or by a real program that does its job.
func (c *Checker) by(user string) bool {
	return c.author != nil && c.author.User != nil && (c.author.User.Name == user || c.author.User.Job == user)
}

// lostFor is how long a client may act on incomplete information after a lost response. It retries after a back-off,
// and by then its informers show the result of the write.
const lostFor = time.Minute
