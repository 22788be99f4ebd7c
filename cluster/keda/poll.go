package keda

import (
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

var pollWait = sim.PollWait("KEDA's next poll", "pollingInterval")

// loop is the state of an object's polling. A change of the spec replaces it.
type loop struct {
	uid        types.UID
	generation int64
	triggers   []trigger
	// due is the time of the next poll, and interval the time between two.
	due      time.Time
	interval time.Duration
	// values are what the last poll has read, by trigger, and active whether that activates the target.
	values []int64
	active bool
	// coolsUntil is set while the target waits to be deactivated.
	coolsUntil time.Time
}

// action is what a poll does to the target.
type action int

const (
	leave action = iota
	// renew records that the triggers are active.
	renew
	activate
	coolDown
	deactivate
	// raise restores minReplicaCount.
	raise
)

// decide follows pkg/scaling/executor/scale_scaledobjects.go.
func (s *scaledObject) decide(active bool, current int32, now time.Time) action {
	idle, least := s.spec.IdleReplicaCount, s.minReplicas()
	switch {
	case active && (current == 0 || idle != nil && current < least):
		if s.isSet(annotationPausedOut) {
			return leave
		}
		return activate
	case active:
		return renew
	case idle != nil && current > *idle || least == 0 && current > 0:
		if s.isSet(annotationPausedIn) {
			return leave
		}
		if now.After(s.cooledAt()) {
			return deactivate
		}
		return coolDown
	case idle == nil && current < least:
		return raise
	}
	return leave
}

// read returns the values of an object's triggers, and the metrics of those that are active.
func (o *Operator) read(key string, triggers []trigger) (values []int64, active []string) {
	values = make([]int64, len(triggers))
	for i := range triggers {
		if t := &triggers[i]; !t.isResource() {
			if values[i], _ = o.value(key, t); values[i] > t.activation {
				active = append(active, t.metric.External.Metric.Name)
			}
		}
	}
	return values, active
}

// onlyResources reports whether all triggers are of CPU or memory. Such an object is always active.
func (s *scaledObject) onlyResources() bool {
	return !slices.ContainsFunc(s.spec.Triggers, func(t triggerSpec) bool { return !t.isResource() })
}

func (o *Operator) pollIfDue(t *sim.Task, s *scaledObject, l *loop) {
	now := o.env.Clock()
	if !now.Before(l.due) {
		l.due, l.interval = now.Add(s.pollingInterval()), s.pollingInterval()
		o.poll(t, s, l)
	}
	o.queue.Delay(api.KeyOf(s), pollWait, l.due.Sub(o.env.Clock()))
}

// poll reads the triggers and scales the target from or to zero. What fails is tried again by the next poll.
func (o *Operator) poll(t *sim.Task, s *scaledObject, l *loop) {
	values, names := o.read(api.KeyOf(s), l.triggers)
	l.values, l.active, l.coolsUntil = values, len(names) > 0, time.Time{}
	scale, err := o.scale(t, s)
	if err != nil {
		s.status.set(conditionReady, metav1.ConditionFalse, "ErrorGettingCurrentReplicas", err.Error())
		return
	}
	active := l.active || s.onlyResources() || s.isSet(annotationForced)
	if active {
		s.status.set(conditionActive, metav1.ConditionTrue, "ScalerActive", "a trigger is active")
	} else {
		s.status.set(conditionActive, metav1.ConditionFalse, "ScalerNotActive", "no trigger is active")
	}
	target := s.status.ScaleTargetKind + " " + api.Key(s.Namespace, s.spec.ScaleTargetRef.Name)
	next := s.decide(active, scale.Spec.Replicas, o.env.Clock())
	o.recordHold(s, next, scale.Spec.Replicas)
	switch next {
	case leave:
	case renew:
		s.status.LastActiveTime = new(client.Now(o.env.Process))
	case activate:
		to := max(s.minReplicas(), 1)
		if from, err := o.scaleTo(t, s, to); err != nil {
			o.recorder.Eventf(s.Custom, corev1.EventTypeWarning, "KEDAScaleTargetActivationFailed", "Failed to scale %s to %d: %v", target, to, err)
		} else {
			o.recorder.Eventf(s.Custom, corev1.EventTypeNormal, "KEDAScaleTargetActivated", "Scaled %s from %d to %d, triggered by %s", target, from, to, strings.Join(names, ";"))
			s.status.LastActiveTime = new(client.Now(o.env.Process))
		}
	case coolDown:
		s.status.set(conditionActive, metav1.ConditionFalse, "ScalerCooldown", "no trigger is active, and the cooldown period has not ended")
		l.coolsUntil = s.cooledAt().Add(s.pollingInterval())
	case deactivate:
		to := api.Deref(s.spec.IdleReplicaCount, s.minReplicas())
		if from, err := o.scaleTo(t, s, to); err != nil {
			o.recorder.Eventf(s.Custom, corev1.EventTypeWarning, "KEDAScaleTargetDeactivationFailed", "Failed to deactivate %s: %v", target, err)
		} else {
			o.recorder.Eventf(s.Custom, corev1.EventTypeNormal, "KEDAScaleTargetDeactivated", "Deactivated %s from %d to %d", target, from, to)
		}
	case raise:
		_, _ = o.scaleTo(t, s, s.minReplicas()) // KEDA reports no failure.
	}
}

// Outlook implements outlook.Component.
func (o *Operator) Outlook(visit func(outlook.Due)) {
	now := o.env.Clock()
	for _, key := range slices.Sorted(maps.Keys(o.loops)) {
		l := o.loops[key]
		if !l.coolsUntil.IsZero() {
			hasCron := slices.ContainsFunc(l.triggers, func(t trigger) bool { return t.window != nil })
			what := "the cooldown period of scaledobject " + key + " ends"
			visit(outlook.Due{In: l.coolsUntil.Sub(now), Repeats: hasCron, Scales: true, Key: key, What: what})
		}
		poll := outlook.Due{In: l.due.Sub(now), Scales: true, Key: key, What: "KEDA polls the triggers of scaledobject " + key}
		if _, active := o.read(key, l.triggers); l.active != (len(active) > 0) {
			visit(poll)
		} else if l.interval > time.Minute { // Only a poll finds that somebody else has scaled the target. A run waits a minute anyway.
			poll.In, poll.AfterChange = l.interval, true
			visit(poll)
		}
		for i := range l.triggers {
			if t := &l.triggers[i]; t.window != nil {
				if _, fed := o.value(key, t); !fed {
					_, until := t.window.at(now)
					visit(outlook.Due{In: until.Sub(now), Repeats: true, What: "a cron trigger of scaledobject " + key + " starts or ends"})
				}
			}
		}
	}
}
