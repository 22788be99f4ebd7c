package origins

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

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

// explain follows a decision to its source. trigger says why the decision had to be made, and may be nil.
func (t *Tracer) explain(d *decision.Recorded, trigger func() *chain) *chain {
	if d == nil {
		return nil
	}
	return t.ask(question{"decision " + d.Reason + d.Text, d.About, d.At}, func() *chain {
		if late := t.whyLateClaimUnbound(d); late != nil {
			return late
		}
		best, w := t.weighAtOnset(d)
		inner := best.clone().Root
		if w == weightNone && d.Class == decision.Limit {
			best = &chain{Source: source{Kind: reports.OriginLimit, At: d.At, Object: d.By, Creation: true}}
		} else if best.hasSource() && best.Source.Kind == reports.OriginField && d.Class.IsLimit() && best.Source.Object == d.By {
			best = best.clone()
			best.Source.Kind = reports.OriginLimit
		}
		if w < weightState && d.Effect != decision.Acts && !slices.ContainsFunc(d.Inputs, isUntracedRequest(w)) {
			best = t.withTrigger(best, d, trigger)
		}
		found := withDecision(best, d).withAdvice(t.adviceFor(d, w))
		found.Lasts = d.Effect != decision.Delays
		found.Source.Disturbs = found.Source.Disturbs || d.Reason == "Preempted" // The replacement then meets what the winner has left.
		// A pod that waits for a claim has the claim's root.
		if d.Class != "" && (d.Class != decision.Scheduling || inner.Witness.Kind != api.PersistentVolumeClaims.Kind) {
			found.Root = t.rootOf(d)
		}
		return found
	})
}

// isUntracedRequest returns a test for a request that has failed for an unknown reason. The trigger is not to blame for that.
func isUntracedRequest(w weight) func(decision.Input) bool {
	return func(in decision.Input) bool { return w == weightNone && in.Kind == decision.OfRequest }
}

// withTrigger puts the trigger of a decision before its chain, unless that is only the creation of the workload.
func (t *Tracer) withTrigger(c *chain, d *decision.Recorded, trigger func() *chain) *chain {
	var found *chain
	if i := slices.IndexFunc(d.Inputs, func(in decision.Input) bool { return in.IsTrigger }); i >= 0 {
		found = t.traceInput(d.Inputs[i], d)
	} else if trigger != nil {
		found = trigger()
	}
	switch {
	case !found.hasSource():
		return c
	case c.hasSource() && found.Source.Creation && (found.Source.Step == c.Source.Step || !c.Source.Creation):
		return c
	case c.hasSource() && !c.Source.Creation && found.Source.Work:
		return c // The workload has not met this work before the change.
	case c != nil && (d.Effect == decision.Delays || c.Source.Field == "image" && c.Source.Creation):
		c = c.clone()
		c.Links, c.Advice = nil, "" // The usual time of a start or of a request needs no step.
	case c != nil && c.Source.Absent:
		c = c.clone()
		c.Links = nil // Nor does a default.
	}
	if d.Effect != decision.Delays {
		found = found.clone()
		found.Advice = "" // What helps against the trigger does not remove the obstacle.
	}
	return c.after(found)
}

// weigh returns the chain of the input that is to blame for a decision.
func (t *Tracer) weigh(d *decision.Recorded) (best *chain, most weight) {
	var suspects [weightDecisive + 1][]suspect
	for _, in := range d.Inputs {
		if in.IsTrigger {
			continue
		}
		c := t.traceInput(in, d)
		if in.Object.Resource == api.Nodes {
			c = t.asNeighbour(c, d)
		}
		w := t.weightOf(c, in, d)
		if c != nil {
			suspects[w] = append(suspects[w], suspect{Object: c.Source.Object, Field: c.Source.Field})
		}
		if w > most || w == most && w == weightChanged && c.Source.At > best.Source.At {
			best, most = c, w
		}
	}
	slices.Reverse(suspects[:])
	return best.withSuspects(slices.Concat(suspects[:]...)...), most
}

// asNeighbour makes a step the source if it has later created the workload that does harm through a node.
func (t *Tracer) asNeighbour(c *chain, d *decision.Recorded) *chain {
	if !c.hasSource() || c.Source.Kind != reports.OriginField || t.weightOfSource(&c.Source, d) != weightChanged {
		return c
	}
	c = c.clone()
	c.Source.Kind = reports.OriginStep
	return c
}

func (t *Tracer) weightOf(c *chain, in decision.Input, d *decision.Recorded) weight {
	switch {
	case c == nil, isUsualWork(c, in, d):
		return weightNone
	case in.IsDecisive && (c.hasSource() || c.Lasts):
		return weightDecisive
	case c.Source.Weak:
		return weightState
	}
	w := t.weightOfSource(&c.Source, d)
	if c.Lasts && in.Kind != decision.OfField && in.Kind != decision.OfExistence {
		return max(w, weightState)
	}
	return w
}

// isUsualWork reports whether an input is an image that a workload has always had, and that only takes its usual time.
func isUsualWork(c *chain, in decision.Input, d *decision.Recorded) bool {
	return in.Field == "image" && c.Source.Creation && slices.Contains([]string{"Slow", "Overloaded", "Running", "Starting"}, d.Reason)
}

// weightOfSource compares a change with the life of the workload that a decision is about.
func (t *Tracer) weightOfSource(s *source, d *decision.Recorded) weight {
	if s.Step == nil {
		return weightUnknown
	}
	var workload decision.Object
	var born sim.Time
	if o := t.LastKnown(d.About, d.At); o != nil {
		workload = decision.Of(t.Top(o, d.At))
		born = t.CreatedAt(workload, d.At)
	}
	switch {
	case s.Creation && s.Absent && (s.At <= born || s.Step.Began <= born):
		return weightAbsent
	case s.Creation && (s.At <= born || s.Step.Began <= born):
		return weightOriginal
	case s.Kind == reports.OriginFault:
		return weightChanged
	case s.At < born, s.Object == workload && d.Effect != decision.Acts && t.LastReady(workload, d.At) > s.At:
		return weightEarlier
	}
	return weightChanged
}

// traceInput traces one input of a decision.
func (t *Tracer) traceInput(in decision.Input, d *decision.Recorded) *chain {
	if in.Object.Resource != nil && in.Object.Key == "" {
		return t.anyOfKind(in, d)
	}
	switch at := d.At; in.Kind {
	case decision.OfField:
		return t.whoSet(in, d)
	case decision.OfExistence:
		return t.whyCreatedOrRemoved(in.Object, at)
	case decision.OfState:
		return t.whyUnready(in.Object, at)
	case decision.OfPods:
		return t.whyPodsMissing(in.Object, at)
	case decision.OfRoom:
		return t.whyNoRoom(in.Object.Key, d)
	case decision.OfDisturbance:
		return t.whyDisturbed(in.Object, in.Aspects, at)
	case decision.OfOverload:
		return t.whyOverloaded(in.Object, at)
	case decision.OfAddress:
		return t.whyAddressDead(in.Key, d)
	case decision.OfRequest:
		return t.whyRequestFailed(in.Err, at)
	}
	panic(fmt.Sprintf("origins: an input has the kind %d", in.Kind))
}

// anyOfKind traces an input for each object of its kind, and returns the newest chain. Existence counts only if it has ended.
func (t *Tracer) anyOfKind(in decision.Input, d *decision.Recorded) (found *chain) {
	for _, o := range t.EverOf(in.Object.Resource, "") {
		if in.Object = o; in.Kind != decision.OfExistence || t.Get(o, d.At) == nil {
			found = newest(found, t.traceInput(in, d))
		}
	}
	return found
}

// whyLateClaimUnbound follows a claim that the scheduler has missed, and that has come since but is still not bound. It is nil if there
// is none. The scheduler records no further decision while it waits for the claim's volume.
func (t *Tracer) whyLateClaimUnbound(d *decision.Recorded) *chain {
	for _, in := range d.Inputs {
		if d.Class != decision.Scheduling || in.Object.Resource != api.PersistentVolumeClaims || t.Get(in.Object, d.At) != nil {
			continue
		}
		if claim, exists := t.Get(in.Object, t.Now).(*corev1.PersistentVolumeClaim); exists && claim.Status.Phase == corev1.ClaimPending {
			return t.whyUnready(in.Object, t.Now).thenIfAny(link{At: t.Now, About: d.About, Text: "waits for that claim"})
		}
	}
	return nil
}
