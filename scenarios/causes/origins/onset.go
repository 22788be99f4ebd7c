package origins

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/sim"
)

// This file keeps a change from being blamed for what had gone wrong before it, as an attempted repair would be.

// weighAtOnset is weigh for the first of the equal decisions that a workload has met without a recovery between them.
func (q *inputQuestions) weighAtOnset(d *decision.Recorded) (*trails.Trail, weight) {
	best, w := q.weigh(d)
	for best.Known() && best.Source.Kind == reports.OriginStep && !best.Source.Disturbs && best.Source.Field != "image" {
		earlier := q.sameBefore(d, best.Source.At)
		if earlier == nil {
			break
		}
		then, weightThen := q.weigh(earlier)
		if !then.Known() || then.Source.Disturbs || then.Source.At >= best.Source.At || q.hasChangedSince(earlier, best.Source.At) {
			break
		}
		if isRepair := then.Source.Object == best.Source.Object && then.Source.Field == best.Source.Field; !isRepair &&
			!q.isInput(then, d) {
			break
		}
		best, w = then, weightThen
	}
	return best, w
}

// hasChangedSince reports whether an input of a decision has changed between it and a later time.
func (q *inputQuestions) hasChangedSince(d *decision.Recorded, at sim.Time) bool {
	later := &decision.Recorded{Decision: d.Decision, At: at - 1}
	return slices.ContainsFunc(d.Inputs, func(in decision.Input) bool {
		tr := q.input(in, later)
		return in.Kind == decision.OfField && tr.Known() && tr.Source.At > d.At
	})
}

// isInput reports whether one of a decision's inputs has the source of a trail.
func (q *inputQuestions) isInput(tr *trails.Trail, d *decision.Recorded) bool {
	return slices.ContainsFunc(d.Inputs, func(in decision.Input) bool {
		own := q.input(in, d)
		return own.Known() && own.Source.At == tr.Source.At && own.Source.Field == tr.Source.Field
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
func (q *inputQuestions) sameBefore(d *decision.Recorded, at sim.Time) (last *decision.Recorded) {
	o := q.LastKnown(d.About, d.At)
	if o == nil {
		return nil
	}
	top := q.Top(o, d.At)
	parts, pods := q.Family(top, at)
	for _, pod := range pods {
		parts = append(parts, pod)
	}
	isLike := func(other *decision.Recorded) bool {
		return other.Reason == d.Reason && other.Effect == d.Effect && other.Obstacle == d.Obstacle && containerOf(other) == containerOf(d)
	}
	for _, part := range parts {
		found := q.Decided(decision.Of(part), d.Topic, 0, at-1, isLike)
		if found != nil && (last == nil || found.At > last.At) && q.stillHeld(found, part, top, at) {
			last = found
		}
	}
	return last
}

// stillHeld reports whether a part of a workload had not got over a decision at a later time.
func (q *inputQuestions) stillHeld(d *decision.Recorded, part, top api.Object, at sim.Time) bool {
	const longestBackOff = 6 * time.Minute // It includes the time of a start.
	pod, isPod := part.(*corev1.Pod)
	switch {
	case d.Effect == decision.Acts:
		return isPod && d.Class == decision.State && at.Sub(d.At) < longestBackOff && q.Exists(pod, at)
	case d.Effect != decision.Refuses:
		return false
	case isPod:
		began, _ := q.LastService(pod, at)
		return began < d.At && stillHolds(d, pod) && q.Exists(pod, at) && at.Sub(q.CreatedAt(d.About, at)) > patience
	}
	return q.LastReady(decision.Of(top), at) < d.At
}
