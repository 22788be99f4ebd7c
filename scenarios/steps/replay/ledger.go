package replay

import (
	"cmp"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/cluster/scheduler/jobinfo"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/observe/usage"
)

// queueLabel is the label by which a Job names its queue in Kueue.
const queueLabel = "kueue.x-k8s.io/queue-name"

// Ledger follows the Jobs of a run, all pods, and the nodes. It reads only Kubernetes' own kinds, so it measures any controller that queues
// Jobs. Its times count from the start of the simulation.
type Ledger struct {
	entries []*entry
	// byUID has the Jobs that have not ended. expected has those that a Player is about to create, by key.
	byUID    map[types.UID]*entry
	expected map[string]*entry
	pods     map[types.UID]boundPod

	gpus       *usage.GPUs
	nodes      []*corev1.Node
	nodeIndex  map[string]int32
	nodeGPUs   []int64
	stays      []jobs.Stay
	resizes    []jobs.Resize
	capacities []jobs.Capacity
	room       roomLog
	// queued is true once a queue inside of the scheduler has held a job.
	queued bool
	now    time.Duration
}

// entry is a job. Its State is empty until it has ended.
type entry struct {
	jobs.Record
	index int32
	uid   types.UID
	// replayed means that a Player decides when it starts and ends. It then waits unless all members have a node. Other Jobs wait while
	// no pod has one.
	replayed bool
	// wants counts its remaining pods, and bound has the stays of those with a node.
	wants int32
	bound []int
	// since is when it last began or stopped to wait. succeeded and preempted say what has happened to a pod since it stopped.
	since                time.Duration
	succeeded, preempted bool
	// cause is that of its present or next wait.
	cause    jobs.Cause
	progress jobs.Progress
}

type boundPod struct {
	job  *entry
	stay int
}

// stillThere is Stay.To while the pod has its node.
const stillThere = time.Duration(1<<63 - 1)

// NewLedger returns a ledger that knows nothing yet.
func NewLedger() *Ledger {
	return &Ledger{
		gpus: usage.NewGPUs(), byUID: map[types.UID]*entry{}, expected: map[string]*entry{}, pods: map[types.UID]boundPod{}, nodeIndex: map[string]int32{},
		room: newRoomLog(),
	}
}

// Follow returns a ledger of the Jobs that are created in a cluster from now on.
func Follow(c *cluster.Cluster) *Ledger {
	l, present := NewLedger(), cluster.Commit{At: c.Simulation().Now()}
	for _, r := range []*api.Resource{api.ResourceSlices, api.ResourceClaims, api.Nodes, api.Pods} {
		for _, o := range c.Store().List(r, "", nil) {
			present.Changes = append(present.Changes, cluster.Change{Resource: r, Key: api.KeyOf(o), New: o})
		}
	}
	l.Commit(present)
	c.Store().OnCommit(l.Commit)
	jobinfo.HoldsOf(c.Simulation().Attach).Changed = func(pod *corev1.Pod, to jobinfo.Hold) {
		l.queued = true
		if owner := metav1.GetControllerOfNoCopy(pod); owner != nil && l.byUID[owner.UID] != nil {
			l.byUID[owner.UID].waitFor(jobs.CauseOf(to), c.Simulation().Now().Duration())
		}
	}
	return l
}

// Commit takes in a commit of the store.
func (l *Ledger) Commit(c cluster.Commit) {
	l.now = c.At.Duration()
	l.gpus.Commit(c)
	for i := range c.Changes {
		switch change := &c.Changes[i]; change.Resource {
		case api.Nodes:
			node, _ := change.New.(*corev1.Node)
			l.nodeChanged(change.Key, node)
		case api.ResourceSlices:
			if name := cmp.Or(change.New, change.Old).(*resourcev1.ResourceSlice).Spec.NodeName; name != nil {
				index := l.node(*name)
				l.nodeChanged(*name, l.nodes[index])
			}
		case api.Jobs:
			old, _ := change.Old.(*batchv1.Job)
			job, _ := change.New.(*batchv1.Job)
			l.jobChanged(change.Key, old, job)
		case api.Pods:
			old, _ := change.Old.(*corev1.Pod)
			pod, _ := change.New.(*corev1.Pod)
			l.podChanged(old, pod)
		}
	}
}

func (l *Ledger) node(name string) int32 {
	if _, known := l.nodeIndex[name]; !known {
		l.nodeIndex[name] = int32(len(l.nodes))
		l.nodes, l.nodeGPUs = append(l.nodes, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}), append(l.nodeGPUs, 0)
	}
	return l.nodeIndex[name]
}

// nodeChanged follows a change. node is nil if it was deleted.
func (l *Ledger) nodeChanged(name string, node *corev1.Node) {
	if name == usage.SchedulerNode {
		return
	}
	i, has := l.node(name), int64(0)
	if node != nil {
		l.nodes[i], has = node, l.gpus.OfNode(node)
	}
	l.room.offer(jobs.Offer{Node: i, At: l.now, Object: node, GPUs: has / gpu.Whole})
	if has != l.nodeGPUs[i] {
		l.nodeGPUs[i], l.capacities = has, append(l.capacities, jobs.Capacity{Node: i, At: l.now, GPU: has})
	}
}

// requestOf returns what a pod or a template asks for. A template's requests have no defaults yet, so limits stand in for them.
func (l *Ledger) requestOf(pod *corev1.Pod) jobs.Amounts {
	var o resourcehelper.PodResourcesOptions
	requests, limits := resourcehelper.PodRequests(pod, o), resourcehelper.PodLimits(pod, o)
	_, count := gpu.CountOf(limits)
	return jobs.Amounts{CPU: cmp.Or(requests.Cpu().MilliValue(), limits.Cpu().MilliValue()), GPU: cmp.Or(l.gpus.OfPod(pod), int64(count)*gpu.Whole)}
}

func (l *Ledger) add(job jobs.Job) *entry {
	e := &entry{Record: jobs.Record{Job: &job}, index: int32(len(l.entries)), wants: job.Members, since: job.Submit}
	e.cause = jobs.OtherCause
	l.entries = append(l.entries, e)
	return e
}

func (l *Ledger) jobCreated(key string, job *batchv1.Job) {
	e := l.expected[key]
	if delete(l.expected, key); e == nil {
		e = l.add(jobs.Job{Name: key, Queue: job.Namespace + "/" + job.Labels[queueLabel], Submit: l.now, Members: remainingPods(job)})
		requests := resourcehelper.PodRequests(&corev1.Pod{Spec: job.Spec.Template.Spec}, resourcehelper.PodResourcesOptions{})
		e.Job.Each.MemoryBytes = requests.Memory().Value()
		template := &corev1.Pod{ObjectMeta: job.Spec.Template.ObjectMeta, Spec: job.Spec.Template.Spec}
		template.Namespace = job.Namespace
		e.setRequest(l.requestOf(template))
	}
	l.byUID[job.UID], e.uid = e, job.UID
}

func (e *entry) setRequest(a jobs.Amounts) {
	gpus := (a.GPU + gpu.Whole - 1) / gpu.Whole
	e.Job.Each = jobs.Resources{MilliCPU: a.CPU, MemoryBytes: e.Job.Each.MemoryBytes, GPUs: int32(gpus), GPUMilli: int32(a.GPU / max(gpus, 1))}
}

// jobChanged follows a change. job is nil if it was deleted.
func (l *Ledger) jobChanged(key string, old, job *batchv1.Job) {
	if old == nil && job.Spec.Template.Spec.NodeName != usage.SchedulerNode {
		l.jobCreated(key, job)
	}
	e := l.byUID[cmp.Or(job, old).UID]
	if e == nil { // The Jobs of an imported cluster are not measured.
		return
	}
	if job != nil {
		l.followAdmission(e, old, job)
	}
	switch state := stateOf(job); {
	case e.replayed:
	case state != "":
		l.end(e, state, l.now)
	case remainingPods(job) != e.wants:
		l.resizes = append(l.resizes, jobs.Resize{Record: e.index, More: remainingPods(job) - e.wants, At: l.now})
		e.wants = remainingPods(job)
	}
}

// followAdmission follows a queue such as Kueue, which suspends Jobs and chooses their nodes. old is nil for a new Job.
func (l *Ledger) followAdmission(e *entry, old, job *batchv1.Job) {
	if !e.replayed && (old == nil || isSuspended(old) && !isSuspended(job)) {
		e.Job.Constraints = l.room.constraintsOf(&job.Spec.Template.Spec)
	}
	switch was := old != nil && isSuspended(old); {
	case was == isSuspended(job):
	case was:
		e.waitFor(jobs.OtherCause, l.now)
	case old == nil:
		e.waitFor(jobs.Quota, l.now)
	default:
		e.Preemptions++
		e.waitFor(jobs.Preempted, l.now)
	}
}

// waitFor changes the cause of the job's waiting. After an interruption, only another one does.
func (e *entry) waitFor(cause jobs.Cause, at time.Duration) {
	if e.State != "" || e.cause.IsInterruption() && !cause.IsInterruption() {
		return
	}
	if e.waits() {
		e.endWait(at)
	}
	e.cause = cause
}

func (e *entry) endWait(at time.Duration) {
	e.AddWait(jobs.Wait{From: e.since, To: at, Cause: e.cause})
	e.since = max(e.since, at)
}

func remainingPods(job *batchv1.Job) int32 {
	pods := api.Deref(job.Spec.Parallelism, 1)
	if job.Spec.Completions != nil {
		pods = max(0, min(pods, *job.Spec.Completions-job.Status.Succeeded))
	}
	return pods
}

func isSuspended(job *batchv1.Job) bool { return api.Deref(job.Spec.Suspend, false) }

// stateOf returns how a Job has ended, or "". job is nil if it was deleted.
func stateOf(job *batchv1.Job) jobs.State {
	has := func(kind batchv1.JobConditionType) bool {
		return slices.ContainsFunc(job.Status.Conditions, func(c batchv1.JobCondition) bool { return c.Type == kind && c.Status == corev1.ConditionTrue })
	}
	switch {
	case job == nil || has(batchv1.JobFailed):
		return jobs.Failed
	case has(batchv1.JobComplete):
		return jobs.Finished
	}
	return ""
}

func (l *Ledger) end(e *entry, state jobs.State, at time.Duration) {
	delete(l.byUID, e.uid)
	e.Record = e.endedAs(state, at)
}

func (e *entry) endedAs(state jobs.State, at time.Duration) jobs.Record {
	r := e.Record
	r.State, r.End, r.Waits = state, max(at, r.Job.Submit), slices.Clone(r.Waits)
	if e.waits() {
		r.AddWait(jobs.Wait{From: e.since, To: at, Cause: e.cause})
	}
	return r
}

func (e *entry) waits() bool {
	return len(e.bound) == 0 || e.replayed && len(e.bound) < int(e.Job.Members)
}

// abandon ends the attempt of a replayed job. Its pods no longer count as members, and their work is lost even if they succeed.
func (l *Ledger) abandon(e *entry, at time.Duration) {
	if !e.waits() {
		e.since = at
	}
	delete(l.byUID, e.uid)
	e.bound = nil
	for i := len(l.stays) - 1; i >= 0 && e.succeeded && l.stays[i].From >= e.Job.Submit; i-- {
		l.stays[i].Useful = l.stays[i].Useful && l.stays[i].Record != e.index
	}
}

// podChanged follows a change. pod is nil if it was deleted.
func (l *Ledger) podChanged(old, pod *corev1.Pod) {
	last := cmp.Or(pod, old)
	p, known := l.pods[last.UID]
	if e := p.job; e != nil && !e.preempted && usage.IsPreempted(last) && slices.Contains(e.bound, p.stay) {
		e.preempted = true
		e.Preemptions++
		e.waitFor(jobs.Preempted, l.now)
	}
	switch holds := pod != nil && pod.Spec.NodeName != "" && !api.IsPodTerminal(pod); {
	case usage.IsBackground(last) && !known:
		l.backgroundChanged(last, holds)
	case holds && !known && !l.room.down[l.node(pod.Spec.NodeName)]: // A pod on a crashed machine still waits.
		l.podBound(pod)
	case known && !holds:
		delete(l.pods, last.UID)
		l.stays[p.stay].To = min(l.stays[p.stay].To, l.now)
		if p.job != nil {
			l.memberLeft(p, hasSucceeded(last))
		}
	}
}

// hasSucceeded is false for a pod that exits with 0 because it is deleted.
func hasSucceeded(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodSucceeded && pod.DeletionTimestamp == nil
}

// stayOf returns the stay of a pod that has just got its node.
func (l *Ledger) stayOf(pod *corev1.Pod) jobs.Stay {
	s := jobs.Stay{Record: jobs.NoJob, Node: l.node(pod.Spec.NodeName), From: l.now, To: stillThere, Holds: l.requestOf(pod)}
	requests := resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{})
	s.MemoryBytes = requests.Memory().Value()
	if devices, _ := gpu.Indexes(pod); s.Holds.GPU < int64(len(devices))*gpu.Whole { // The kubelet rejects invalid ones.
		s.Shares = devices
	}
	return s
}

func (l *Ledger) backgroundChanged(pod *corev1.Pod, holds bool) {
	at, known := l.room.backgroundOf[pod.UID]
	switch {
	case holds && !known && pod.Spec.NodeName != usage.SchedulerNode:
		l.room.backgroundOf[pod.UID] = len(l.room.background)
		l.room.background = append(l.room.background, l.stayOf(pod))
	case known && !holds:
		l.room.background[at].To = l.now
		delete(l.room.backgroundOf, pod.UID)
	}
}

func (l *Ledger) podBound(pod *corev1.Pod) {
	p := boundPod{stay: len(l.stays)}
	stay := l.stayOf(pod)
	if owner := metav1.GetControllerOfNoCopy(pod); owner != nil && l.byUID[owner.UID] != nil {
		p.job = l.byUID[owner.UID]
		stay.Record = p.job.index
	}
	l.pods[pod.UID], l.stays = p, append(l.stays, stay)
	e := p.job
	if e == nil {
		return
	}
	if !e.replayed && e.Job.Each.GPUs == 0 { // A claim or a LimitRange may give the pod more than its template shows.
		e.setRequest(stay.Holds)
	}
	waited := e.waits()
	if e.bound, e.preempted = append(e.bound, p.stay), false; waited && !e.waits() {
		e.endWait(l.now)
		e.Start, e.since, e.succeeded, e.Nodes = l.now, l.now, false, nil
	}
	for !e.waits() && len(e.Nodes) < len(e.bound) {
		e.Nodes = append(e.Nodes, l.stays[e.bound[len(e.Nodes)]].Node)
	}
}

func (l *Ledger) memberLeft(p boundPod, succeeded bool) {
	e := p.job
	i, waited := slices.Index(e.bound, p.stay), e.waits()
	if i < 0 {
		return
	}
	e.bound, e.succeeded, l.stays[p.stay].Useful = slices.Delete(e.bound, i, i+1), e.succeeded || succeeded, succeeded
	if waited || !e.waits() || e.State != "" {
		return
	}
	if !e.replayed && !e.succeeded {
		e.Lost += l.now - e.since
	}
	e.since = l.now
}
