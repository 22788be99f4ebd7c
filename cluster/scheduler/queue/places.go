package queue

import (
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/names"
)

// strategy determines how soon a pod is retried.
type strategy uint8

const (
	skip strategy = iota
	afterBackoff
	immediately
)

// requeue moves a pod according to the strategy, and returns its new state. If its back-off has already ended, the pod
// becomes active.
func (q *Queue) requeue(i *item, s strategy, event string) place {
	switch {
	case s == skip:
		q.toUnschedulable(i, event)
	case s == afterBackoff && q.isBackingOff(i.info):
		q.toBackoff(i, event)
	default:
		q.toActive(i, event, false)
	}
	return i.place
}

// toActive makes a pod active, unless a PreEnqueue plugin gates it. Pods from backoff are not checked again.
func (q *Queue) toActive(i *item, event string, fromBackoff bool) {
	isNew := event == framework.EventUnscheduledPodAdd.Label() || event == framework.EventUnscheduledPodUpdate.Label()
	if !fromBackoff && !q.preEnqueue(i.info) {
		if isNew && i.place == nowhere && q.config.NominatesGated {
			q.nominator.add(i.info.PodInfo, nil)
		}
		if i.place == nowhere || i.isHeld() {
			q.toUnschedulable(i, event)
		}
		return
	}
	if !fromBackoff {
		q.noteCause(i)
	}
	q.noteMove(i, event)
	if i.info.InitialAttempt == 0 {
		i.info.InitialAttempt = q.config.Now()
	}
	q.enter(i, inActive, Active, event)
	if isNew {
		q.nominator.add(i.info.PodInfo, nil)
	}
	q.config.Ready()
}

// toBackoff starts a pod's back-off, unless a PreEnqueue plugin gates it.
func (q *Queue) toBackoff(i *item, event string) {
	if !q.preEnqueue(i.info) {
		q.toUnschedulable(i, event)
		return
	}
	where := inBackoff
	if i.info.Rejectors() == 0 || q.inGroup(i.info.Pod) {
		where = inErrorBackoff
	}
	q.noteCause(i)
	q.noteMove(i, event)
	q.enter(i, where, Backoff, event)
	q.askForFlush(q.backoffTime(i.info).Add(backoffWindow))
	q.config.Ready()
}

func (q *Queue) noteCause(i *item) {
	if q.config.Cause != nil {
		i.info.Cause = q.config.Cause()
	}
}

func (q *Queue) noteMove(i *item, event string) {
	if q.config.Moves != nil {
		q.config.Moves(i.info, event)
	}
}

// toUnschedulable moves a pod to the unschedulable pods.
func (q *Queue) toUnschedulable(i *item, event string) {
	queue := Unschedulable
	if i.info.Gated() {
		queue = Gated
	}
	q.enter(i, inUnschedulable, queue, event)
	if !i.info.Gated() || q.config.FlushesGated {
		q.expectLeftover(i)
	}
}

// preEnqueue runs the PreEnqueue plugins, starting with the one that gated the pod last, and records the result.
func (q *Queue) preEnqueue(info *framework.QueuedPodInfo) bool {
	plugins := q.config.Profiles[info.Pod.Spec.SchedulerName].PreEnqueue
	gating := info.GatingPlugin
	for _, p := range plugins {
		if gating != framework.NoPlugin && q.config.Plugins.ID(p.Name()) == gating && !q.passes(p, info) {
			return false
		}
	}
	for _, p := range plugins {
		if (gating == framework.NoPlugin || q.config.Plugins.ID(p.Name()) != gating) && !q.passes(p, info) {
			return false
		}
	}
	info.GatingPlugin = framework.NoPlugin
	return true
}

func (q *Queue) passes(p framework.PreEnqueuePlugin, info *framework.QueuedPodInfo) bool {
	if framework.IsResizeDeferred(info.Pod) && !names.ConcernsResizes(p.Name()) || p.PreEnqueue(info.Pod).IsSuccess() {
		return true
	}
	id := q.config.Plugins.ID(p.Name())
	if !info.Rejectors().Has(id) {
		q.config.Metrics.Unschedulable(id, info.Pod.Spec.SchedulerName, 1)
	}
	info.UnschedulablePlugins = info.UnschedulablePlugins.With(id)
	info.GatingPlugin = id
	return false
}

// enter changes the state of an item. Metrics record this only if the state is new.
func (q *Queue) enter(i *item, where place, queue, event string) {
	arrives := i.place != where
	q.take(i)
	if replaced := q.items[keyOf(i.info.Pod)]; replaced != nil {
		q.take(replaced)
	}
	q.items[keyOf(i.info.Pod)] = i
	i.place = where
	if where == inUnschedulable {
		q.unschedulable.add(i)
	} else {
		q.heapOf(i).push(i)
	}
	i.counted = queue
	q.config.Metrics.Pending(queue, 1)
	if arrives {
		if queue == Gated {
			queue = Unschedulable
		}
		q.config.Metrics.Incoming(queue, event)
	}
}

// take removes an item from its heap or pool.
func (q *Queue) take(i *item) {
	switch i.place {
	case nowhere:
		return
	case inUnschedulable:
		q.unschedulable.remove(i)
	default:
		q.heapOf(i).remove(i)
	}
	q.config.Metrics.Pending(i.counted, -1)
	delete(q.items, keyOf(i.info.Pod))
	i.place = nowhere
}

func (q *Queue) heapOf(i *item) *heap {
	switch i.place {
	case inLine:
		return &i.line.pods
	case inActive:
		return &q.active
	case inBackoff:
		return &q.backoff
	default:
		return &q.errorBackoff
	}
}

func (q *Queue) countRejectors(info *framework.QueuedPodInfo, change int64) {
	info.Rejectors().Each(func(id framework.PluginID) {
		q.config.Metrics.Unschedulable(id, info.Pod.Spec.SchedulerName, change)
	})
}
