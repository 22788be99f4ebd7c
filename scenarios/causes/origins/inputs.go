package origins

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/sim"
)

// inputQuestions asks which input of a decision is to blame.
type inputQuestions struct {
	*inquiry
	changes   *changeQuestions
	fields    *fieldQuestions
	latency   *latencyQuestions
	losses    *lossQuestions
	objects   *objectQuestions
	rooms     *roomQuestions
	services  *serviceQuestions
	workloads *workloadQuestions
}

// weight says how well an input explains a decision.
type weight int

// Values of weight, in increasing order.
const (
	weightNone     weight = iota
	weightUnknown         // it has no known source
	weightAbsent          // a field was never set
	weightOriginal        // it is as old as the workload
	weightEarlier         // it has changed, but the workload has run with it or was created later
	weightState           // another object is in trouble, or a weak fault acts
	weightChanged         // it has changed since the workload last ran
	weightDecisive
)

// explain follows a decision to its source. occasion says why the decision had to be made, and may be nil.
func (q *inputQuestions) explain(d *decision.Recorded, occasion func() *trails.Trail) *trails.Trail {
	if d == nil {
		return nil
	}
	return q.ask(question{"decision " + d.Reason + d.Text, d.About, d.At}, func() *trails.Trail {
		if late := q.lateClaim(d); late != nil {
			return late
		}
		best, w := q.weighAtOnset(d)
		inner := best.Clone().Root
		if w == weightNone && d.Class == decision.Limit {
			best = &trails.Trail{Source: trails.Source{Kind: reports.OriginLimit, At: d.At, Object: d.By, Creation: true}}
		} else if best.Known() && best.Source.Kind == reports.OriginField && d.Class.IsLimit() && best.Source.Object == d.By {
			best = best.Clone()
			best.Source.Kind = reports.OriginLimit
		}
		if w < weightState && d.Effect != decision.Acts && !slices.ContainsFunc(d.Inputs, isUntracedRequest(w)) {
			best = q.withOccasion(best, d, occasion)
		}
		found := withDecision(best, d).Advising(q.adviceFor(d, w))
		found.Lasts = d.Effect != decision.Delays
		found.Source.Disturbs = found.Source.Disturbs || d.Reason == "Preempted" // The replacement then meets what the winner has left.
		// A pod that waits for a claim has the claim's root.
		if d.Class != "" && (d.Class != decision.Scheduling || inner.Witness.Kind != api.PersistentVolumeClaims.Kind) {
			found.Root = q.rootOf(d)
		}
		return found
	})
}

// isUntracedRequest returns a test for a request that has failed for an unknown reason. The occasion is not to blame for that.
func isUntracedRequest(w weight) func(decision.Input) bool {
	return func(in decision.Input) bool { return w == weightNone && in.Kind == decision.OfRequest }
}

// withOccasion puts the occasion of a decision before its trail, unless that is only the creation of the workload.
func (q *inputQuestions) withOccasion(tr *trails.Trail, d *decision.Recorded, occasion func() *trails.Trail) *trails.Trail {
	var found *trails.Trail
	if i := slices.IndexFunc(d.Inputs, func(in decision.Input) bool { return in.IsTrigger }); i >= 0 {
		found = q.input(d.Inputs[i], d)
	} else if occasion != nil {
		found = occasion()
	}
	switch {
	case !found.Known():
		return tr
	case tr.Known() && found.Source.Creation && (found.Source.Step == tr.Source.Step || !tr.Source.Creation):
		return tr
	case tr.Known() && !tr.Source.Creation && found.Source.Work:
		return tr // The workload has not met this work before the change.
	case tr != nil && (d.Effect == decision.Delays || tr.Source.Field == "image" && tr.Source.Creation):
		tr = tr.Clone()
		tr.Links, tr.Advice = nil, "" // The usual time of a start or of a request needs no step.
	case tr != nil && tr.Source.Absent:
		tr = tr.Clone()
		tr.Links = nil // Nor does a default.
	}
	if d.Effect != decision.Delays {
		found = found.Clone()
		found.Advice = "" // What helps against the occasion does not remove the obstacle.
	}
	return tr.After(found)
}

// weigh returns the trail of the input that is to blame for a decision.
func (q *inputQuestions) weigh(d *decision.Recorded) (best *trails.Trail, most weight) {
	var suspects [weightDecisive + 1][]trails.Suspect
	for _, in := range d.Inputs {
		if in.IsTrigger {
			continue
		}
		tr := q.input(in, d)
		if in.Object.Resource == api.Nodes {
			tr = q.asNeighbour(tr, d)
		}
		w := q.weightOf(tr, in, d)
		if tr != nil {
			suspects[w] = append(suspects[w], trails.Suspect{Object: tr.Source.Object, Field: tr.Source.Field})
		}
		if w > most || w == most && w == weightChanged && tr.Source.At > best.Source.At {
			best, most = tr, w
		}
	}
	slices.Reverse(suspects[:])
	return best.Suspecting(slices.Concat(suspects[:]...)...), most
}

// asNeighbour makes a step the source if it has later created the workload that does harm through a node.
func (q *inputQuestions) asNeighbour(tr *trails.Trail, d *decision.Recorded) *trails.Trail {
	if !tr.Known() || tr.Source.Kind != reports.OriginField || q.weightOfSource(&tr.Source, d) != weightChanged {
		return tr
	}
	tr = tr.Clone()
	tr.Source.Kind = reports.OriginStep
	return tr
}

func (q *inputQuestions) weightOf(tr *trails.Trail, in decision.Input, d *decision.Recorded) weight {
	switch {
	case tr == nil, isUsualWork(tr, in, d):
		return weightNone
	case in.IsDecisive && (tr.Known() || tr.Lasts):
		return weightDecisive
	case tr.Source.Weak:
		return weightState
	}
	w := q.weightOfSource(&tr.Source, d)
	if tr.Lasts && in.Kind != decision.OfField && in.Kind != decision.OfExistence {
		return max(w, weightState)
	}
	return w
}

// isUsualWork reports whether an input is an image that a workload has always had, and that only takes its usual time.
func isUsualWork(tr *trails.Trail, in decision.Input, d *decision.Recorded) bool {
	return in.Field == "image" && tr.Source.Creation && slices.Contains([]string{"Slow", "Overloaded", "Running", "Starting"}, d.Reason)
}

// weightOfSource compares a change with the life of the workload that a decision is about.
func (q *inputQuestions) weightOfSource(s *trails.Source, d *decision.Recorded) weight {
	if s.Step == nil {
		return weightUnknown
	}
	var workload decision.Object
	var born sim.Time
	if o := q.LastKnown(d.About, d.At); o != nil {
		workload = decision.Of(q.Top(o, d.At))
		born = q.CreatedAt(workload, d.At)
	}
	switch {
	case s.Creation && s.Absent && (s.At <= born || s.Step.Began <= born):
		return weightAbsent
	case s.Creation && (s.At <= born || s.Step.Began <= born):
		return weightOriginal
	case s.Kind == reports.OriginFault:
		return weightChanged
	case s.At < born, s.Object == workload && d.Effect != decision.Acts && q.LastReady(workload, d.At) > s.At:
		return weightEarlier
	}
	return weightChanged
}

// input traces one input of a decision.
func (q *inputQuestions) input(in decision.Input, d *decision.Recorded) *trails.Trail {
	if in.Object.Resource != nil && in.Object.Key == "" {
		return q.anyOfKind(in, d)
	}
	switch at := d.At; in.Kind {
	case decision.OfField:
		return q.fields.origin(in, d)
	case decision.OfExistence:
		return q.changes.existence(in.Object, at)
	case decision.OfState:
		return q.objects.unready(in.Object, at)
	case decision.OfPods:
		return q.workloads.podsOf(in.Object, at)
	case decision.OfRoom:
		return q.rooms.taken(in.Object.Key, d)
	case decision.OfDisturbance:
		return q.disturbed(in.Object, in.Aspects, at)
	case decision.OfOverload:
		return q.latency.overload(in.Object, at)
	case decision.OfAddress:
		return q.services.address(in.Key, d)
	case decision.OfRequest:
		return q.losses.failed(in.Err, at)
	}
	panic(fmt.Sprintf("origins: an input has the kind %d", in.Kind))
}

// anyOfKind traces an input for each object of its kind, and returns the newest trail. Existence counts only if it has ended.
func (q *inputQuestions) anyOfKind(in decision.Input, d *decision.Recorded) (found *trails.Trail) {
	for _, o := range q.EverOf(in.Object.Resource, "") {
		if in.Object = o; in.Kind != decision.OfExistence || q.Get(o, d.At) == nil {
			found = trails.Newest(found, q.input(in, d))
		}
	}
	return found
}

// lateClaim follows a claim that the scheduler has missed, and that has come since but is still not bound. It is nil if there is none.
// The scheduler records no further decision while it waits for the claim's volume.
func (q *inputQuestions) lateClaim(d *decision.Recorded) *trails.Trail {
	for _, in := range d.Inputs {
		if d.Class != decision.Scheduling || in.Object.Resource != api.PersistentVolumeClaims || q.Get(in.Object, d.At) != nil {
			continue
		}
		if claim, exists := q.Get(in.Object, q.Now).(*corev1.PersistentVolumeClaim); exists && claim.Status.Phase == corev1.ClaimPending {
			return q.objects.unready(in.Object, q.Now).Continued(trails.Link{At: q.Now, About: d.About, Text: "waits for that claim"})
		}
	}
	return nil
}
