package hunt

import "slices"

// role is what a kind of fault or operation does in a plan. Moves with different roles seldom compete for the budget.
type role string

const (
	takesPods role = "takes" // pods or their node fail, or are removed
	rollsOut  role = "rolls"
	resizes   role = "resizes"
	closes    role = "closes" // a node takes no new pods
	stalls    role = "stalls" // pods go on, but new ones come late or not at all
)

// episodeRoles has for each role the share of new episodes that have it, in percent.
var episodeRoles = []option[role]{
	{value: takesPods, weight: 90},
	{value: rollsOut, weight: 60},
	{value: resizes, weight: 35},
	{value: closes, weight: 35},
	{value: stalls, weight: 30},
}

// roleSets has each set of roles, with the weight that follows from their shares.
var roleSets = func() []option[[]role] {
	sets := []option[[]role]{{weight: 1_000_000}}
	for _, r := range episodeRoles {
		var next []option[[]role]
		for _, s := range sets {
			with := option[[]role]{append(slices.Clone(s.value), r.value), s.name + " " + string(r.value), s.weight * r.weight / 100}
			s.weight -= with.weight
			next = append(next, with, s)
		}
		sets = next
	}
	return sets[:len(sets)-1] // The last one is empty.
}()

// common is how many times a kind counts among those of its role when a plan aims at workloads; 1 for those that are not here.
// The numbers are a judgement of what is frequent and harmful in real clusters.
var common = map[string]int{
	drain: 48, "node crash": 48, "pod kill": 28, "zone outage": 28, "container kill": 12, "image pull error": 12, "new disk": 8,
	"node partition": 6, "node shutdown": 6, "full disk": 6, "pod partition": 8, "pod latency": 8, "CPU stress": 8, "DNS error": 8,
	"scheduler kill": 28, "controller manager kill": 28, "failing attachments": 28, "slow detachments": 12,
}

func (k kind) role() role {
	switch o := k.operation; {
	case k.takes() == aNode, k.takes() == aZone, k.takes() == allNodes, o != nil && o.deletesPod:
		return takesPods
	case o == nil:
		return stalls
	case o.onNode:
		return closes
	case o.resizes:
		return resizes
	}
	return rollsOut
}

// repertoire returns the kinds that can have an effect in the scenario and fit the budget, with their weights.
func (g *Ground) repertoire(b Budget) (all []option[kind]) {
	weights := often
	if g.isAboutWorkloads() {
		weights = common
	}
	add := func(k kind) {
		if newLedger(g, b).take(k.takes(), "", span{-2 * recovery, -2 * recovery}) {
			all = append(all, option[kind]{k, k.name(), max(weights[k.name()], 1)})
		}
	}
	for _, k := range slices.Concat(g.faultKinds(), extraFaultKinds, controllerFaultKinds) {
		if g.has(&k) && g.applies(&k) {
			add(kind{fault: &k})
		}
	}
	for i := range operations {
		o := &operations[i]
		hasVictim := len(g.nodes) > 1
		if !o.onNode {
			hasVictim = slices.ContainsFunc(g.workloads, func(w workload) bool { return o.appliesTo(&w) })
		}
		if hasVictim && !g.excludes(o.name) {
			add(kind{operation: o})
		}
	}
	return all
}

// applies reports whether the scenario has anything that a kind of fault could hit.
func (g *Ground) applies(k *faultKind) bool {
	hits := func(w *workload) bool {
		m := move{draws: newDraws(1, k.name), who: g.hosts[0], lasts: k.shortest, workload: w}
		return k.draw(m.drawnIn(g)) != nil
	}
	aimsAt := func(w workload) bool { return hits(&w) }
	return hits(nil) || slices.ContainsFunc(g.workloads, aimsAt) || slices.ContainsFunc(g.owners, aimsAt)
}
