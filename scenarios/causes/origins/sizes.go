package origins

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/sim"
)

// sizeQuestions asks why a workload does not have more or fewer replicas.
type sizeQuestions struct {
	*inquiry
	fields *fieldQuestions
	inputs *inputQuestions
}

// kept says why a workload does not have more or fewer replicas.
func (q *sizeQuestions) kept(w api.Object, toward decision.Direction, at sim.Time) *trails.Trail {
	name := decision.Of(w)
	if d := q.heldByOperator(name, toward, at); d != nil {
		return q.inputs.explain(d, nil)
	}
	if name.Resource == api.DaemonSets {
		return q.leftOut(name, toward, at)
	}
	d := q.Decided(name, decision.Size, 0, at, func(d *decision.Recorded) bool { return !isOfOperator(d) })
	if d != nil && d.Effect == decision.Refuses && d.Toward*toward >= 0 && at.Sub(d.At) < time.Minute {
		// An autoscaler at its target holds nothing back if the size is its own work.
		scaled := q.Decided(name, decision.Size, 0, at, acts)
		if d.Toward != 0 || d.Reason == blind || scaled == nil {
			return q.inputs.explain(d, nil)
		}
	}
	return q.fields.origin(decision.Field(name, "spec.replicas"), &decision.Recorded{At: at})
}

// leftOut says why a DaemonSet has no pod on a node. Of the nodes that its last pass has left out, the one that changed last counts.
func (q *sizeQuestions) leftOut(set decision.Object, toward decision.Direction, at sim.Time) (found *trails.Trail) {
	for _, d := range slices.Backward(q.Decisions.About(set)) {
		if d.Topic != decision.Size || d.At > at {
			continue
		}
		if d.Effect != decision.Refuses || toward != decision.More {
			break
		}
		switch next := q.inputs.explain(d, nil); {
		case !found.Known(), next.Known() && found.Source.Creation && !next.Source.Creation:
			found = next
		case next.Known() && !next.Source.Creation:
			found = trails.Newest(found, next)
		}
	}
	return found
}

// isOfOperator reports whether a decision about a size is that of an operator, which leaves most sizes to an autoscaler.
func isOfOperator(d *decision.Recorded) bool { return d.By.Resource != nil && d.By.Resource.Custom }

// heldByOperator returns the decision by which an operator keeps a size, or nil. Its autoscaler must hold nothing back itself.
func (q *sizeQuestions) heldByOperator(name decision.Object, toward decision.Direction, at sim.Time) *decision.Recorded {
	d := q.Decided(name, decision.Size, 0, at, isOfOperator)
	if d == nil || d.Effect != decision.Refuses || d.Toward != toward {
		return nil
	}
	other := q.Decided(name, decision.Size, at.Add(-time.Minute), at, func(d *decision.Recorded) bool { return !isOfOperator(d) })
	if other != nil && other.Toward == toward && other.Reason != "TooFewReplicas" {
		return nil
	}
	return d
}
