package origins

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// This file keeps a change from being blamed for what had gone wrong before it, as an attempted repair would be.

// weighAtOnset is weigh for the first of the equal decisions that a workload has met without a recovery between them.
func (t *Tracer) weighAtOnset(d *decision.Recorded) (*chain, weight) {
	best, w := t.weigh(d)
	for best.hasSource() && best.Source.Kind == reports.OriginStep && !best.Source.Disturbs && best.Source.Field != "image" {
		earlier := t.sameBefore(d, best.Source.At)
		if earlier == nil {
			break
		}
		then, weightThen := t.weigh(earlier)
		if !then.hasSource() || then.Source.Disturbs || then.Source.At >= best.Source.At || t.hasChangedSince(earlier, best.Source.At) {
			break
		}
		if isRepair := then.Source.Object == best.Source.Object && then.Source.Field == best.Source.Field; !isRepair &&
			!t.isInput(then, d) {
			break
		}
		best, w = then, weightThen
	}
	return best, w
}

// hasChangedSince reports whether an input of a decision has changed between it and a later time.
func (t *Tracer) hasChangedSince(d *decision.Recorded, at sim.Time) bool {
	later := &decision.Recorded{Decision: d.Decision, At: at - 1}
	return slices.ContainsFunc(d.Inputs, func(in decision.Input) bool {
		c := t.traceInput(in, later)
		return in.Kind == decision.OfField && c.hasSource() && c.Source.At > d.At
	})
}

// isInput reports whether one of a decision's inputs has the source of a chain.
func (t *Tracer) isInput(c *chain, d *decision.Recorded) bool {
	return slices.ContainsFunc(d.Inputs, func(in decision.Input) bool {
		own := t.traceInput(in, d)
		return own.hasSource() && own.Source.At == c.Source.At && own.Source.Field == c.Source.Field
	})
}

// containerOf returns the name of the container that a decision is about, or "".
func containerOf(d *decision.Recorded) string {
	if i := slices.IndexFunc(d.Inputs, func(in decision.Input) bool { return in.Container != "" }); i >= 0 {
		return d.Inputs[i].Container
	}
	return ""
}

// sameBefore returns the last decision before a time that is like another, is about the same workload, and still held then; or nil.
func (t *Tracer) sameBefore(d *decision.Recorded, at sim.Time) (last *decision.Recorded) {
	o := t.LastKnown(d.About, d.At)
	if o == nil {
		return nil
	}
	top := t.Top(o, d.At)
	isLike := func(other *decision.Recorded) bool {
		return other.Reason == d.Reason && other.Effect == d.Effect && other.Obstacle == d.Obstacle && containerOf(other) == containerOf(d)
	}
	for _, part := range t.Members(top, at) {
		found := t.Decided(decision.Of(part), d.Topic, 0, at-1, isLike)
		if found != nil && (last == nil || found.At > last.At) && t.stillHeld(found, part, top, at) {
			last = found
		}
	}
	return last
}

// stillHeld reports whether a part of a workload had not got over a decision at a later time.
func (t *Tracer) stillHeld(d *decision.Recorded, part, top api.Object, at sim.Time) bool {
	const longestBackOff = 6 * time.Minute // It includes the time of a start.
	pod, isPod := part.(*corev1.Pod)
	switch {
	case d.Effect == decision.Acts:
		return isPod && d.Class == decision.State && at.Sub(d.At) < longestBackOff && t.Exists(pod, at)
	case d.Effect != decision.Refuses:
		return false
	case isPod:
		began, _ := t.LastService(pod, at)
		return began < d.At && stillHolds(d, pod) && t.Exists(pod, at) && at.Sub(t.CreatedAt(d.About, at)) > stallThreshold
	}
	return t.LastReady(decision.Of(top), at) < d.At
}
