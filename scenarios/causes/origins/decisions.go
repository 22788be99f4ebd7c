package origins

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/sim"
)

// isObstacle reports whether a decision has refused or ended something, and has not only delayed or allowed it.
func isObstacle(d *decision.Recorded) bool {
	return d.Effect == decision.Acts || d.Effect == decision.Refuses
}

// inferred returns a decision that no component has recorded, because the state of an object shows it.
func inferred(o decision.Object, at sim.Time, effect decision.Effect, reason, text string, inputs ...decision.Input) *decision.Recorded {
	d := decision.Decision{About: o, Effect: effect, Reason: reason, Text: text, Inputs: inputs}
	if effect != decision.Delays {
		d.Class = decision.State
	}
	return &decision.Recorded{Decision: d, At: at}
}

func anyEffect(*decision.Recorded) bool { return true }

func acts(d *decision.Recorded) bool { return d.Effect == decision.Acts }

// withDecision returns the chain of a decision's input, followed by the decision.
func withDecision(c *chain, d *decision.Recorded) *chain {
	l := link{At: d.At, About: d.About, Text: d.Text, Minor: d.Effect == decision.Delays}
	found := c.then(l).withoutRefusal().withSuspects(suspect{Object: d.By})
	if found.Limit.Link == nil {
		found.Limit.Link = &l
	}
	if isRefusal(d) {
		return found.withRefusal(l, isCertain(c, d))
	}
	return found
}

// hindrances are the reasons of decisions that make something slower or less safe. Whether that is enough for a failure is unknown.
var hindrances = []string{"Slow", "ShortOfCPU", "Overloaded", "PoolExhausted", "NotListening", "MinReadySeconds"}

// isRefusal reports whether a decision is a lasting refusal or a kill.
func isRefusal(d *decision.Recorded) bool {
	switch {
	case !isObstacle(d), slices.Contains(hindrances, d.Reason):
		return false
	case d.Topic == decision.Size:
		return d.Effect == decision.Refuses && (d.Toward != 0 || d.Reason == reasonNoMetrics)
	case d.Reason == "Terminating":
		return slices.ContainsFunc(d.Inputs, func(in decision.Input) bool { return in.Field == "metadata.finalizers" })
	}
	return !slices.ContainsFunc(d.Inputs, func(in decision.Input) bool { return in.Kind == decision.OfOverload })
}

// isCertain reports whether a decision can have no other source than that of a chain. That is a change of its only input, or the
// removal of what it misses.
func isCertain(c *chain, d *decision.Recorded) bool {
	if !c.hasSource() || c.Source.Creation || len(c.Links) != 1 || c.Limit.Kind != "" {
		return false
	}
	if d.Class == decision.Missing {
		return c.Source.Object == d.By
	}
	if len(d.Inputs) != 1 || d.Inputs[0].IsTrigger {
		return false
	}
	in := d.Inputs[0]
	return c.Source.Object == in.Object && in.Object.Key != "" || in.Kind == decision.OfDisturbance && acts(d)
}

// adviceFor returns a decision's advice, or what to do if an object lacks a key that a pod reads. w is the weight of the blamed input.
func (t *Tracer) adviceFor(d *decision.Recorded, w weight) string {
	readsKey := slices.ContainsFunc(d.Inputs, func(in decision.Input) bool { return in.Kind == decision.OfField && in.Object == d.By })
	hasKeys := d.By.Resource == api.Secrets || d.By.Resource == api.ConfigMaps
	if d.Advice != "" || w > weightOriginal || d.Class != decision.Missing || !hasKeys || !readsKey || t.Get(d.By, d.At) == nil {
		return d.Advice
	}
	return fmt.Sprintf("add the key to %s, or correct the key in the pods' spec", d.By)
}
