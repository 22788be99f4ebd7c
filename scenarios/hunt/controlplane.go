package hunt

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/fault"
)

// No manifest can make up for a control plane that is blind for long, or that takes healthy nodes for lost. What the application suffers
// then is beyond every budget, and is the control plane's doing.

// controlPlaneFailure says how the control plane has failed in a run with some items of a plan, or returns "".
func (g *Ground) controlPlaneFailure(p *plan, items []item, lostNodes []string) string {
	switch {
	case p.blindsControlPlane(items):
		return blindControlPlane
	case slices.ContainsFunc(items, p.canHideHeartbeats) && g.hasLostHealthyNodes(items, lostNodes):
		return "a control plane that takes healthy nodes for lost"
	}
	return ""
}

const blindControlPlane = "a component of the control plane that is more than a minute behind"

// blindsControlPlane reports whether a late watch keeps the controllers or the scheduler from their work for longer than any hunt stops
// them.
func (p *plan) blindsControlPlane(items []item) bool {
	return slices.ContainsFunc(items, func(i item) bool {
		w, isOfWatch := p.faults[i.step].(*fault.WatchChaos)
		return isOfWatch && (w.Component == "controller-manager" || w.Component == "scheduler") &&
			cmp.Or(w.Delay, w.Duration).Duration() > longestStop
	})
}

// canHideHeartbeats reports whether an item hits a part of the control plane other than the scheduler.
func (p *plan) canHideHeartbeats(i item) bool {
	switch f := p.faults[i.step].(type) {
	case *fault.ControlPlaneChaos:
		return f.Component != "scheduler"
	case *fault.WatchChaos:
		return f.Component != "scheduler" && i.hitsControlPlane()
	}
	return i.hitsControlPlane()
}

// hasLostHealthyNodes reports whether more workers were lost than the items and the scenario's own steps account for.
func (g *Ground) hasLostHealthyNodes(items []item, lostNodes []string) bool {
	unexplained := 0
	for _, node := range lostNodes {
		hits := func(i item) bool {
			return i.class == allNodes || i.class == aNode && i.who == node || i.class == aZone && slices.Contains(g.zones[i.who], node)
		}
		if slices.Contains(g.nodes, node) && !slices.ContainsFunc(items, hits) {
			unexplained++
		}
	}
	return unexplained > max(len(g.record.LostNodes), len(g.busy)) // With another seed, each own fault can lose a node.
}

// retries returns the parts of a plan, followed by the other parts that it has without its faults of the control plane.
func (g *Ground) retries(p *plan, b Budget) [][]item {
	all, calmer := g.parts(p, b), *p
	calmer.items = slices.DeleteFunc(slices.Clone(p.items), item.hitsControlPlane)
	for _, part := range g.parts(&calmer, b) {
		if !slices.ContainsFunc(all, func(other []item) bool { return slices.Equal(part, other) }) {
			all = append(all, part)
		}
	}
	return all
}

func (i item) hitsControlPlane() bool { return isOfControlPlane(i.kind) }

func isOfControlPlane(kind string) bool {
	return slices.ContainsFunc(allFaultKinds(), func(k faultKind) bool {
		return k.name == kind && (k.hits == onControlPlane || k.hits == onStore)
	})
}
