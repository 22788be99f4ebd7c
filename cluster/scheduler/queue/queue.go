package queue

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/sim"
)

// Defaults of kube-scheduler (pkg/scheduler/backend/queue/scheduling_queue.go, pkg/scheduler/apis/config/v1/defaults.go).
const (
	DefaultInitialBackoff     = time.Second
	DefaultMaxBackoff         = 10 * time.Second
	DefaultMaxInUnschedulable = 5 * time.Minute
	// LeftoverPeriod is how often upstream checks for pods that have been unschedulable for too long.
	LeftoverPeriod = 30 * time.Second
	// backoffWindow is the resolution of back-offs and the interval at which they are checked.
	backoffWindow = time.Second
)

// Config configures a queue. Zero durations mean the defaults. A negative MaxBackoff disables back-off.
type Config struct {
	Less               func(a, b *framework.QueuedPodInfo) bool
	Now                func() framework.Time
	Symbols            *framework.Symbols
	Plugins            *framework.PluginNames
	Profiles           map[string]Profile // by schedulerName
	InitialBackoff     time.Duration
	MaxBackoff         time.Duration
	MaxInUnschedulable time.Duration
	// Pod returns the informer's version of a pod, or nil. It is used to check whether nominations are still valid.
	Pod func(namespace, name string) *corev1.Pod
	// Ready is called when the queue has a pod for Pop.
	Ready func()
	// FlushAt is called with the time at which Flush must be called. Each call replaces the previous one with an
	// earlier time.
	FlushAt func(framework.Time)
	Metrics Metrics
	// Phase is how long before the queue's beginning the loop turned last that flushes pods which have been unschedulable for too long.
	Phase time.Duration
	// Cause returns the cause of the current call for the run's log; nil if there is no log.
	Cause func() sim.Cause
	// Moves, if not nil, is called when an event makes a pod active or starts its back-off.
	Moves func(pod *framework.QueuedPodInfo, event string)
	// FlushesGated makes the periodic retry ask the PreEnqueue plugins of gated pods again (kubernetes/kubernetes pull request 139162).
	FlushesGated bool
	// NominatesGated lets a new pod keep the room on its nominated node while it is gated (kubernetes/kubernetes pull request 139057).
	NominatesGated bool
	// MissesEvents plants a bug: the events during a pod's attempt are ignored.
	MissesEvents bool
	// PodGroups means that pods of a PodGroup are scheduled together. Such pods wait for the end of their back-off even
	// if the scheduler is idle. Upstream's queue in v1.36 does not support groups, so an idle scheduler would retry a
	// group that does not fit continuously.
	PodGroups bool
	// DemandOf, if set, makes this the queue of a scheduler whose attempts take no time. Only errors cause a back-off, events retry groups
	// too, and rejected pods keep their place. Those for which it does not return nil wait in lines (lines.go).
	DemandOf func(*framework.QueuedPodInfo) Demand
}

// Profile contains those functions of a profile that concern the queue.
type Profile struct {
	PreEnqueue []framework.PreEnqueuePlugin
	Enqueue    []framework.EnqueueExtensions
	// Sign returns a pod's signature for batching; nil if pods are not signed.
	Sign func(*corev1.Pod) string
}

// Metrics receives the queue's metrics. The names of queues are those in scheduler_pending_pods.
type Metrics interface {
	Incoming(queue, event string)
	Pending(queue string, change int64)
	Unschedulable(plugin framework.PluginID, profile string, change int64)
}

// Names of the queues in metrics.
const (
	Active        = "active"
	Backoff       = "backoff"
	Unschedulable = "unschedulable"
	Gated         = "gated"
)

// Queue is the scheduling queue. It is not safe for concurrent use.
type Queue struct {
	config Config
	start  framework.Time
	hints  map[string]*hintTable

	items         map[types.NamespacedName]*item
	active        heap
	backoff       heap
	errorBackoff  heap
	unschedulable pool
	lines         lines
	inFlight      inFlight
	nominator     nominator

	sequence uint64
	cycle    int64
	flushAt  framework.Time // the requested time of the next flush; 0 means none
	leftover framework.Time // the earliest time at which a pod will have been unschedulable for too long; 0 means none
}

// item is a pod in the queue.
type item struct {
	info  *framework.QueuedPodInfo
	place place
	index int // in its heap
	line  *line
	// failedAt is set if the last attempt or periodic retry has not changed the pod's timestamp.
	failedAt framework.Time
	// in the pool
	bucket     *bucket
	prev, next *item
	counted    string // the queue in which metrics count the pod
}

// isHeld reports whether the pod waits for an event.
func (i *item) isHeld() bool { return i.place == inUnschedulable || i.place == inLine }

// heldSince returns the time of the pod's last attempt.
func (i *item) heldSince() framework.Time { return max(i.info.Timestamp, i.failedAt) }

type place uint8

const (
	nowhere place = iota
	inActive
	inBackoff
	inErrorBackoff
	inUnschedulable
	inLine
)

// New returns an empty queue.
func New(c Config) *Queue {
	if c.InitialBackoff == 0 {
		c.InitialBackoff = DefaultInitialBackoff
	}
	if c.MaxBackoff == 0 {
		c.MaxBackoff = DefaultMaxBackoff
	}
	if c.MaxInUnschedulable == 0 {
		c.MaxInUnschedulable = DefaultMaxInUnschedulable
	}
	q := &Queue{
		config:   c,
		start:    c.Now().Add(-c.Phase),
		hints:    buildHints(c.Profiles, c.Plugins),
		items:    map[types.NamespacedName]*item{},
		inFlight: newInFlight(),
		lines:    lines{byDemand: map[Demand]*line{}},
	}
	q.nominator = newNominator(q)
	q.active.less = q.activeLess
	q.backoff.less = q.backoffLess
	q.errorBackoff.less = q.errorBackoffLess
	return q
}

func keyOf(pod *corev1.Pod) types.NamespacedName {
	return types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name}
}

func (q *Queue) inGroup(pod *corev1.Pod) bool {
	return q.config.PodGroups && framework.GroupOf(pod) != "" && !framework.IsResizeDeferred(pod)
}

// Len returns the numbers of waiting pods.
func (q *Queue) Len() (active, backoff, unschedulable int) {
	active, backoff = q.active.len(), q.backoff.len()+q.errorBackoff.len()
	return active, backoff, len(q.items) - active - backoff
}

// Find returns the entry of a waiting pod or nil, and whether the pod waits for an event.
func (q *Queue) Find(pod *corev1.Pod) (info *framework.QueuedPodInfo, awaitsEvent bool) {
	if i := q.items[keyOf(pod)]; i != nil && i.info.Pod.UID == pod.UID {
		return i.info, i.isHeld()
	}
	return nil, false
}

// SchedulingCycle returns the number of pods popped so far.
func (q *Queue) SchedulingCycle() int64 { return q.cycle }

func (q *Queue) newEntry(pod *corev1.Pod) *framework.QueuedPodInfo {
	q.sequence++
	return &framework.QueuedPodInfo{
		PodInfo: q.config.Symbols.NewPodInfo(pod), Timestamp: q.config.Now(), Sequence: q.sequence, Signature: q.sign(pod),
	}
}

func (q *Queue) sign(pod *corev1.Pod) string {
	if sign := q.config.Profiles[pod.Spec.SchedulerName].Sign; sign != nil {
		return sign(pod)
	}
	return ""
}

// Add adds a new pod.
func (q *Queue) Add(pod *corev1.Pod) {
	q.toActive(&item{info: q.newEntry(pod)}, framework.EventUnscheduledPodAdd.Label(), false)
}

// Update handles a new version of a pod. A waiting pod is retried if the plugins that rejected it consider the change
// relevant. If the pod is in flight, the update is logged.
func (q *Queue) Update(before, after *corev1.Pod) {
	events := framework.PodUpdates(before, after)
	if q.inFlight.has(after.UID) {
		for _, e := range events {
			q.inFlight.log(change{e, before, after})
		}
		return
	}
	i := q.items[keyOf(after)]
	if i == nil {
		q.toActive(&item{info: q.newEntry(after)}, framework.EventUnscheduledPodUpdate.Label(), false)
		return
	}
	q.replace(i, after)
	q.nominator.update(before, i.info.PodInfo)
	if i.place != inUnschedulable {
		q.heapOf(i).fix(i)
		return
	}
	for _, e := range events {
		where := q.requeue(i, q.worth(i.info, change{e, before, after}), e.Label())
		if where == inActive || where == inBackoff {
			return
		}
	}
}

// replace replaces the pod in an entry. If the new pod has the same name but a different UID, its history is cleared.
func (q *Queue) replace(i *item, pod *corev1.Pod) {
	if i.info.Pod.UID == pod.UID {
		i.info.PodInfo = q.config.Symbols.With(i.info.PodInfo, pod)
	} else {
		i.info.PodInfo = q.config.Symbols.NewPodInfo(pod)
	}
	i.info.Signature = q.sign(pod)
}

// Delete removes a pod.
func (q *Queue) Delete(pod *corev1.Pod) {
	q.nominator.remove(pod)
	i := q.items[keyOf(pod)]
	if i == nil {
		return
	}
	if i.isHeld() {
		q.countRejectors(i.info, -1)
	}
	q.take(i)
}

// Pop removes and returns the next pod, or nil if there is none. The caller must later call Done or AddUnschedulable.
func (q *Queue) Pop() *framework.QueuedPodInfo {
	for {
		q.advanceLines()
		i := q.active.peek()
		if i == nil {
			if i = q.backoff.peek(); i == nil {
				return nil
			}
			q.config.Metrics.Incoming(Active, framework.PopFromBackoffQ)
		}
		q.take(i)
		i.info.Attempts++
		if q.inFlight.has(i.info.Pod.UID) {
			continue // The pod is already in flight.
		}
		return q.fly(i)
	}
}

// fly marks a pod as in flight.
func (q *Queue) fly(i *item) *framework.QueuedPodInfo {
	q.inFlight.start(i.info.Pod.UID)
	q.cycle++
	q.countRejectors(i.info, -1)
	return i.info
}

// PopSpecific removes and returns a given pod, regardless of its back-off. It returns nil if the pod is gated, in
// flight or not in the queue.
func (q *Queue) PopSpecific(pod *corev1.Pod) *framework.QueuedPodInfo {
	q.Activate(pod)
	i := q.items[keyOf(pod)]
	if i == nil || i.place != inActive {
		return nil
	}
	q.take(i)
	i.info.Attempts++
	if q.inFlight.has(i.info.Pod.UID) {
		return nil // The pod is already in flight.
	}
	return q.fly(i)
}

// Done marks the end of a pod's attempt. Later events no longer concern it.
func (q *Queue) Done(uid types.UID) { q.inFlight.end(uid) }

// AddUnschedulable returns a popped pod that could not be scheduled to the queue. The events since it was popped
// determine when it is retried.
func (q *Queue) AddUnschedulable(info *framework.QueuedPodInfo) error {
	defer q.Done(info.Pod.UID)
	if i := q.items[keyOf(info.Pod)]; i != nil {
		return fmt.Errorf("pod %s/%s is already present in the scheduling queue", info.Pod.Namespace, info.Pod.Name)
	}
	if info.Rejectors() == 0 {
		info.ConsecutiveErrors++
	} else {
		info.UnschedulableCount++
		info.ConsecutiveErrors = 0
	}
	if !q.isInstant() || info.ConsecutiveErrors > 0 {
		q.sequence++
		info.Timestamp, info.Sequence = q.config.Now(), q.sequence
	}
	info.BackoffExpiration = 0
	info.FlushedFromUnschedulable = false
	q.countRejectors(info, 1)
	if q.isInstant() {
		q.holdBack(info)
		return nil
	}
	q.requeue(&item{info: info}, q.worthAfterFlight(info), framework.ScheduleAttemptFailure)
	return nil
}

// Activate makes pods active immediately. A pod in flight will be retried when it returns.
func (q *Queue) Activate(pods ...*corev1.Pod) {
	for _, pod := range pods {
		i := q.items[keyOf(pod)]
		switch {
		case i != nil && i.place != inActive:
			q.toActive(i, framework.ForceActivate, !i.isHeld())
		case q.inFlight.has(pod.UID):
			q.inFlight.log(change{framework.EventForceActivate, nil, pod})
		}
	}
}

// Move passes an event to the plugins that rejected the unschedulable pods, and retries the pods that it may help. If
// only is not nil, it selects the pods to consider.
func (q *Queue) Move(event framework.ClusterEvent, before, after any, only func(*corev1.Pod) bool) {
	q.move(change{event, before, after}, only)
}

func (q *Queue) move(c change, only func(*corev1.Pod) bool) {
	if q.isInstant() && c.event == framework.EventAssignedPodDelete {
		q.WakeLines()
	}
	interested, any := q.interested(c.event)
	if !any {
		return
	}
	for _, i := range q.unschedulable.candidates(interested, c.event.IsWildCard()) {
		if only != nil && !only(i.info.Pod) || i.info.Gated() && !interested.Has(i.info.GatingPlugin) {
			continue
		}
		if worth := q.worth(i.info, c); worth != skip {
			q.requeue(i, worth, c.event.Label())
		}
	}
	q.inFlight.logIfAny(c)
}
