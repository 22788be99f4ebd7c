package origins

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/sim"
)

func isHarm(d *decision.Recorded) bool {
	return d.Effect == decision.Acts || d.Effect == decision.Refuses
}

// own makes a decision for what an object's own state shows, and no component has to decide.
func own(o decision.Object, at sim.Time, effect decision.Effect, reason, text string, inputs ...decision.Input) *decision.Recorded {
	d := decision.Decision{About: o, Effect: effect, Reason: reason, Text: text, Inputs: inputs}
	if effect != decision.Delays {
		d.Class = decision.State
	}
	return &decision.Recorded{Decision: d, At: at}
}

func anyEffect(*decision.Recorded) bool { return true }

func acts(d *decision.Recorded) bool { return d.Effect == decision.Acts }

// withDecision returns the trail of a decision's input, followed by the decision.
func withDecision(tr *trails.Trail, d *decision.Recorded) *trails.Trail {
	l := trails.Link{At: d.At, About: d.About, Text: d.Text, Minor: d.Effect == decision.Delays}
	found := tr.Then(l).OnlySeen().Suspecting(trails.Suspect{Object: d.By})
	if found.Limit.Told == nil {
		found.Limit.Told = &l
	}
	if isRefusal(d) {
		return found.RefusedBy(l, isCertain(tr, d))
	}
	return found
}

// hindrances are the reasons of decisions that make something slower or less safe. Whether that is enough for a failure is unknown.
var hindrances = []string{"Slow", "ShortOfCPU", "Overloaded", "PoolExhausted", "NotListening", "MinReadySeconds"}

// isRefusal reports whether a decision is a lasting refusal or a kill.
func isRefusal(d *decision.Recorded) bool {
	switch {
	case !isHarm(d), slices.Contains(hindrances, d.Reason):
		return false
	case d.Topic == decision.Size:
		return d.Effect == decision.Refuses && (d.Toward != 0 || d.Reason == blind)
	case d.Reason == "Terminating":
		return slices.ContainsFunc(d.Inputs, func(in decision.Input) bool { return in.Field == "metadata.finalizers" })
	}
	return !slices.ContainsFunc(d.Inputs, func(in decision.Input) bool { return in.Kind == decision.OfOverload })
}

// isCertain reports whether a decision can have no other source than that of a trail. That is a change of its only input, or the
// removal of what it misses.
func isCertain(tr *trails.Trail, d *decision.Recorded) bool {
	if !tr.Known() || tr.Source.Creation || len(tr.Links) != 1 || tr.Limit.Kind != "" {
		return false
	}
	if d.Class == decision.Missing {
		return tr.Source.Object == d.By
	}
	if len(d.Inputs) != 1 || d.Inputs[0].IsTrigger {
		return false
	}
	in := d.Inputs[0]
	return tr.Source.Object == in.Object && in.Object.Key != "" || in.Kind == decision.OfDisturbance && acts(d)
}
