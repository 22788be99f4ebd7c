package origins

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/sim"
)

// whyNotScaled says why a workload does not have more or fewer replicas.
func (t *Tracer) whyNotScaled(w api.Object, toward decision.Direction, at sim.Time) *chain {
	name := decision.Of(w)
	if d := t.heldByOperator(name, toward, at); d != nil {
		return t.explain(d, nil)
	}
	if name.Resource == api.DaemonSets {
		return t.whyNodeSkipped(name, toward, at)
	}
	d := t.Decided(name, decision.Size, 0, at, func(d *decision.Recorded) bool { return !isOfOperator(d) })
	if d != nil && d.Effect == decision.Refuses && d.Toward*toward >= 0 && at.Sub(d.At) < time.Minute {
		// An autoscaler at its target holds nothing back if the size is its own work.
		scaled := t.Decided(name, decision.Size, 0, at, acts)
		if d.Toward != 0 || d.Reason == reasonNoMetrics || scaled == nil {
			return t.explain(d, nil)
		}
	}
	return t.whoSetAt(name, "spec.replicas", at)
}

// whyNodeSkipped says why a DaemonSet has no pod on a node. Of the nodes that its last pass has left out, the one that changed last counts.
func (t *Tracer) whyNodeSkipped(set decision.Object, toward decision.Direction, at sim.Time) (found *chain) {
	for _, d := range slices.Backward(t.Decisions.About(set)) {
		if d.Topic != decision.Size || d.At > at {
			continue
		}
		if d.Effect != decision.Refuses || toward != decision.More {
			break
		}
		switch next := t.explain(d, nil); {
		case !found.hasSource(), next.hasSource() && found.Source.Creation && !next.Source.Creation:
			found = next
		case next.hasSource() && !next.Source.Creation:
			found = newest(found, next)
		}
	}
	return found
}

// isOfOperator reports whether a decision about a size is that of an operator, which leaves most sizes to an autoscaler.
func isOfOperator(d *decision.Recorded) bool { return d.By.Resource != nil && d.By.Resource.Custom }

// heldByOperator returns the decision by which an operator keeps a size, or nil. Its autoscaler must hold nothing back itself.
func (t *Tracer) heldByOperator(name decision.Object, toward decision.Direction, at sim.Time) *decision.Recorded {
	d := t.Decided(name, decision.Size, 0, at, isOfOperator)
	if d == nil || d.Effect != decision.Refuses || d.Toward != toward {
		return nil
	}
	other := t.Decided(name, decision.Size, at.Add(-time.Minute), at, func(d *decision.Recorded) bool { return !isOfOperator(d) })
	if other != nil && other.Toward == toward && other.Reason != "TooFewReplicas" {
		return nil
	}
	return d
}
