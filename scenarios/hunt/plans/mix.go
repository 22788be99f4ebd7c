package plans

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
)

const (
	// extraPercent is the share of plans that get up to maxExtraFaults faults of ExtraFaultKinds.
	extraPercent, maxExtraFaults = 33, 3
	// maxAttempts limits how often a fault is drawn. A draw comes to nothing if the budget has no room or the victim does not exist.
	maxAttempts = 10 * mostFaults
)

// AllFaultKinds returns every kind of fault that any hunt can draw.
func AllFaultKinds() []FaultKind {
	return slices.Concat(FaultKinds, podFaultKinds, ExtraFaultKinds, OutageKinds, ControllerFaultKinds, ServiceFaultKinds, failpointKinds)
}

// FaultKinds returns the common kinds of faults that the scenario can notice.
func (g *Ground) FaultKinds() []FaultKind {
	if g.Serves() {
		return slices.Concat(FaultKinds, podFaultKinds)
	}
	return FaultKinds
}

// someOf returns about half of the kinds that can occur, each repeated by its weight.
func (g *Ground) someOf(all []FaultKind, d Draws) (kinds []FaultKind) {
	for _, k := range all {
		if g.Has(&k) && d.Chance("with "+k.Name, 50) {
			kinds = append(kinds, slices.Repeat([]FaultKind{k}, max(Often[k.Name], 1))...)
		}
	}
	return kinds
}

// addClusterFaults draws the faults of a hunt for bugs in any part of the cluster. The plan gets at least one step if that is possible.
func (p *Plan) addClusterFaults(g *Ground, l *Ledger, d Draws) {
	if kinds := g.someOf(g.FaultKinds(), d); len(kinds) > 0 {
		for i, n := 0, 1+d.Below("faults", mostFaults); i < n || len(p.Steps) == 0 && i < maxAttempts; i++ {
			p.AddFault(g, l, kinds, d.Of(fmt.Sprintf("fault %d", i)))
		}
	}
	if kinds := g.someOf(ExtraFaultKinds, d); len(kinds) > 0 && d.Chance("extra", extraPercent) {
		for i := range 1 + d.Below("extra faults", maxExtraFaults) {
			p.AddFault(g, l, kinds, d.Of(fmt.Sprintf("extra fault %d", i)))
		}
	}
}

// addApplicationFaults draws faults of nodes, pods and volumes, and then at most as many of the control plane. The budget limits the
// former much more than the latter, so weights alone would not do.
func (p *Plan) addApplicationFaults(g *Ground, l *Ledger, d Draws) {
	var own, others []FaultKind
	for _, k := range g.someOf(slices.Concat(g.FaultKinds(), ExtraFaultKinds), d) {
		if k.hits == onApplication {
			own = append(own, k)
		} else {
			others = append(others, k)
		}
	}
	wanted := 1 + d.Below("faults", mostFaults/2)
	added := p.addFaults(g, l, own, wanted, d.Of("application"))
	if l.budget.Nodes > 0 { // Otherwise the user has asked for faults of the control plane only.
		wanted = d.Below("other faults", added+1)
	}
	p.addFaults(g, l, others, wanted, d.Of("control plane"))
}

// addChosenFaults draws the faults of a hunt that spec.hunt.faults restricts, other than those of real controllers.
func (p *Plan) addChosenFaults(g *Ground, l *Ledger, d Draws) {
	kinds := slices.DeleteFunc(slices.Concat(g.FaultKinds(), ExtraFaultKinds), func(k FaultKind) bool { return !g.Has(&k) })
	p.addFaults(g, l, kinds, 2+d.Below("faults", mostFaults/2), d.Of("chosen"))
}

// addFaults adds up to n steps that inject a fault, and returns how many it has added.
func (p *Plan) addFaults(g *Ground, l *Ledger, kinds []FaultKind, n int, d Draws) (added int) {
	before := len(p.Steps)
	for i := 0; added < n && i < maxAttempts; i++ {
		if n-added == 1 {
			kinds = slices.DeleteFunc(slices.Clone(kinds), func(k FaultKind) bool { return k.Follow != nil })
		}
		if len(kinds) == 0 {
			break
		}
		p.AddFault(g, l, kinds, d.Of(fmt.Sprintf("fault %d", i)))
		added = len(p.Steps) - before
	}
	return added
}

// Applies reports whether the scenario has anything that a kind of fault could hit.
func (g *Ground) Applies(k *FaultKind) bool {
	hits := func(w *surveys.Workload) bool {
		m := Move{Draws: NewDraws(1, k.Name), Who: g.Hosts[0], Lasts: k.shortest, Workload: w}
		return k.Draw(m.drawnIn(g)) != nil
	}
	aimsAt := func(w surveys.Workload) bool { return hits(&w) }
	return hits(nil) || slices.ContainsFunc(g.Workloads, aimsAt) || slices.ContainsFunc(g.Owners, aimsAt)
}
