package origins

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api/decision"
)

// withDecision returns the trail of a decision's input, followed by the decision.
func withDecision(tr *trail, d *decision.Recorded) *trail {
	l := link{at: d.At, about: d.About, text: d.Text, minor: d.Effect == decision.Delays}
	found := tr.then(l).onlySeen().suspecting(suspect{object: d.By})
	if found.limit.told == nil {
		found.limit.told = &l
	}
	if isRefusal(d) {
		return found.refusedBy(l, isCertain(tr, d))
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
func isCertain(tr *trail, d *decision.Recorded) bool {
	if !tr.known() || tr.source.creation || len(tr.links) != 1 || tr.limit.kind != "" {
		return false
	}
	if d.Class == decision.Missing {
		return tr.source.object == d.By
	}
	if len(d.Inputs) != 1 || d.Inputs[0].IsTrigger {
		return false
	}
	in := d.Inputs[0]
	return tr.source.object == in.Object && in.Object.Key != "" || in.Kind == decision.OfDisturbance && acts(d)
}
