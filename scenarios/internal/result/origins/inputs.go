package origins

import (
	"fmt"
	"slices"

	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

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
func (t *Tracer) explain(d *decision.Recorded, occasion func() *trail) *trail {
	if d == nil {
		return nil
	}
	return t.ask(question{"decision " + d.Reason, d.About, d.At}, func() *trail {
		if late := lateClaim(t, d); late != nil {
			return late
		}
		best, w := t.weighAtOnset(d)
		inner := best.clone().root
		if w == weightNone && d.Class == decision.Limit {
			best = &trail{source: source{kind: reports.OriginLimit, at: d.At, object: d.By, creation: true}}
		} else if best.known() && best.source.kind == reports.OriginField && d.Class.IsLimit() && best.source.object == d.By {
			best = best.clone()
			best.source.kind = reports.OriginLimit
		}
		if w < weightState && d.Effect != decision.Acts && !slices.ContainsFunc(d.Inputs, isUntracedRequest(w)) {
			best = t.withOccasion(best, d, occasion)
		}
		found := withDecision(best, d).advising(t.adviceFor(d, w))
		found.lasts = d.Effect != decision.Delays
		found.source.disturbs = found.source.disturbs || d.Reason == "Preempted" // The replacement then meets what the winner has left.
		// A pod that waits for a claim has the claim's root.
		if d.Class != "" && (d.Class != decision.Scheduling || inner.Witness.Kind != api.PersistentVolumeClaims.Kind) {
			found.root = t.rootOf(d)
		}
		return found
	})
}

// adviceFor returns what helps against a decision, without what is already done. w is the weight of the input that is to blame.
func (t *Tracer) adviceFor(d *decision.Recorded, w weight) string {
	switch {
	case d.Reason == "ScaleDown" && t.hasBudget(d.About, d.At):
		return "keep the autoscaler from removing the pods' node"
	case d.Reason == "ScaleDownStabilized":
		return "lower behavior.scaleDown.stabilizationWindowSeconds of " + d.By.String()
	case d.Advice == "" && w <= weightOriginal:
		return t.adviceForKey(d)
	}
	return d.Advice
}

func (t *Tracer) hasBudget(name decision.Object, at sim.Time) bool {
	pod := t.lastKnown(name, at)
	if pod == nil {
		return false
	}
	budgets := api.Items[*policyv1.PodDisruptionBudget](t.list(api.PodDisruptionBudgets, pod.GetNamespace(), nil, at))
	return slices.ContainsFunc(budgets, func(b *policyv1.PodDisruptionBudget) bool {
		return api.Selector(b.Spec.Selector).Matches(labels.Set(pod.GetLabels()))
	})
}

// adviceForKey says what to do if an object exists and lacks a key that a pod reads. Otherwise it returns "".
func (t *Tracer) adviceForKey(d *decision.Recorded) string {
	readsKey := slices.ContainsFunc(d.Inputs, func(in decision.Input) bool { return in.Kind == decision.OfField && in.Object == d.By })
	hasKeys := d.By.Resource == api.Secrets || d.By.Resource == api.ConfigMaps
	if d.Class != decision.Missing || !hasKeys || !readsKey || t.get(d.By, d.At) == nil {
		return ""
	}
	return fmt.Sprintf("add the key to %s, or correct the key in the pods' spec", d.By)
}

// isUntracedRequest returns a test for a request that has failed for an unknown reason. The occasion is not to blame for that.
func isUntracedRequest(w weight) func(decision.Input) bool {
	return func(in decision.Input) bool { return w == weightNone && in.Kind == decision.OfRequest }
}

// withOccasion puts the occasion of a decision before its trail, unless that is only the creation of the workload.
func (t *Tracer) withOccasion(tr *trail, d *decision.Recorded, occasion func() *trail) *trail {
	var found *trail
	if i := slices.IndexFunc(d.Inputs, func(in decision.Input) bool { return in.IsTrigger }); i >= 0 {
		found = t.input(d.Inputs[i], d)
	} else if occasion != nil {
		found = occasion()
	}
	switch {
	case !found.known():
		return tr
	case tr.known() && found.source.creation && (found.source.step == tr.source.step || !tr.source.creation):
		return tr
	case tr.known() && !tr.source.creation && found.source.work:
		return tr // The workload has not met this work before the change.
	case tr != nil && (d.Effect == decision.Delays || tr.source.field == "image" && tr.source.creation):
		tr = tr.clone()
		tr.links, tr.advice = nil, "" // The usual time of a start or of a request needs no step.
	case tr != nil && tr.source.absent:
		tr = tr.clone()
		tr.links = nil // Nor does a default.
	}
	if d.Effect != decision.Delays {
		found = found.clone()
		found.advice = "" // What helps against the occasion does not remove the obstacle.
	}
	return tr.after(found)
}

// weigh returns the trail of the input that is to blame for a decision.
func (t *Tracer) weigh(d *decision.Recorded) (best *trail, most weight) {
	var suspects [weightDecisive + 1][]suspect
	for _, in := range d.Inputs {
		if in.IsTrigger {
			continue
		}
		tr := t.input(in, d)
		if in.Object.Resource == api.Nodes {
			tr = t.asNeighbour(tr, d)
		}
		w := t.weightOf(tr, in, d)
		if tr != nil {
			suspects[w] = append(suspects[w], suspect{object: tr.source.object, field: tr.source.field})
		}
		if w > most || w == most && w == weightChanged && tr.source.at > best.source.at {
			best, most = tr, w
		}
	}
	slices.Reverse(suspects[:])
	return best.suspecting(slices.Concat(suspects[:]...)...), most
}

// asNeighbour makes a step the source if it has later created the workload that does harm through a node.
func (t *Tracer) asNeighbour(tr *trail, d *decision.Recorded) *trail {
	if !tr.known() || tr.source.kind != reports.OriginField || t.weightOfSource(&tr.source, d) != weightChanged {
		return tr
	}
	tr = tr.clone()
	tr.source.kind = reports.OriginStep
	return tr
}

func (t *Tracer) weightOf(tr *trail, in decision.Input, d *decision.Recorded) weight {
	switch {
	case tr == nil, isUsualWork(tr, in, d):
		return weightNone
	case in.IsDecisive && (tr.known() || tr.lasts):
		return weightDecisive
	case tr.source.weak:
		return weightState
	}
	w := t.weightOfSource(&tr.source, d)
	if tr.lasts && in.Kind != decision.OfField && in.Kind != decision.OfExistence {
		return max(w, weightState)
	}
	return w
}

// isUsualWork reports whether an input is an image that a workload has always had, and that only takes its usual time.
func isUsualWork(tr *trail, in decision.Input, d *decision.Recorded) bool {
	return in.Field == "image" && tr.source.creation && slices.Contains([]string{"Slow", "Overloaded", "Running", "Starting"}, d.Reason)
}

// weightOfSource compares a change with the life of the workload that a decision is about.
func (t *Tracer) weightOfSource(s *source, d *decision.Recorded) weight {
	if s.step == nil {
		return weightUnknown
	}
	var workload decision.Object
	var born sim.Time
	if o := t.lastKnown(d.About, d.At); o != nil {
		workload = decision.Of(t.top(o, d.At))
		born = t.createdAt(workload, d.At)
	}
	switch {
	case s.creation && s.absent && (s.at <= born || s.step.Began <= born):
		return weightAbsent
	case s.creation && (s.at <= born || s.step.Began <= born):
		return weightOriginal
	case s.kind == reports.OriginFault:
		return weightChanged
	case s.at < born, s.object == workload && d.Effect != decision.Acts && t.lastReady(workload, d.At) > s.at:
		return weightEarlier
	}
	return weightChanged
}

// input traces one input of a decision.
func (t *Tracer) input(in decision.Input, d *decision.Recorded) *trail {
	if in.Object.Resource != nil && in.Object.Key == "" {
		return t.anyOfKind(in, d)
	}
	switch at := d.At; in.Kind {
	case decision.OfField:
		return t.field(in, d)
	case decision.OfExistence:
		return t.existence(in.Object, at)
	case decision.OfState:
		return t.unready(in.Object, at)
	case decision.OfPods:
		return t.podsOf(in.Object, at)
	case decision.OfRoom:
		return t.room(in.Object.Key, d)
	case decision.OfDisturbance:
		return t.disturbed(in.Object, in.Aspects, at)
	case decision.OfOverload:
		return t.overload(in.Object, at)
	case decision.OfAddress:
		return t.address(in.Key, d)
	case decision.OfRequest:
		return t.failed(in.Err, at)
	}
	panic(fmt.Sprintf("origins: an input has the kind %d", in.Kind))
}

// anyOfKind traces an input for each object of its kind, and returns the newest trail. Existence counts only if it has ended.
func (t *Tracer) anyOfKind(in decision.Input, d *decision.Recorded) (found *trail) {
	for _, o := range t.everOf(in.Object.Resource, "") {
		if in.Object = o; in.Kind != decision.OfExistence || t.get(o, d.At) == nil {
			found = newest(found, t.input(in, d))
		}
	}
	return found
}

// existence says why an object exists, or why it does not.
func (t *Tracer) existence(o decision.Object, at sim.Time) *trail {
	if deletion := t.lastWhere(o, at, (*version).deletes); deletion != nil {
		return t.change(deletion)
	}
	if all := t.history(o, at); len(all) > 0 && all[0].old == nil {
		return t.change(all[0])
	}
	if t.get(o, at) != nil || !t.HasLog() {
		return nil
	}
	missing := link{at: at, about: o, text: "does not exist", minor: true}
	return &trail{links: []link{missing}, source: source{kind: reports.OriginField, object: o, creation: true}}
}
