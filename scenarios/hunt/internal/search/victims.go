package search

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/observe/feedback"
)

// Aim is where a move is to take place: at a workload, in a run whose pods are known.
type Aim struct {
	Record   *feedback.Record
	Workload *surveys.Workload
	At       time.Duration
	// isExact says that the pods are where the record has them. Earlier moves can have changed that.
	isExact bool
	// spared is a node that another move has already.
	spared string
}

// chooseVictim sets the machine or the zone of a move. Most hit a node with a pod of the workload. A cordon goes where pods would.
func (pl *planner) chooseVictim(m *plans.Move, a Aim, d plans.Draws) {
	g := pl.ground
	used := a.Nodes(g)
	m.Who, m.IsPinned, m.Others = plans.Pick(d, "host", g.Hosts...), false, nil
	if !m.HitsNode() && m.Takes() != plans.OneZone {
		return
	}
	all := g.NodesAt(a.At)
	possible, serving := pl.possibleNodes(a), a.servingNodes(g)
	switch n := d.Below("victim", 100); {
	case len(all) == 0:
	case len(possible) > 0 && (RoleOf(m.Kind) == closes && n < 80 || n >= 92):
		m.Who = pl.nextNode(possible, d)
	case len(used) == 0 || RoleOf(m.Kind) == closes || n >= 88:
		m.Who = pl.nextNode(all, d)
	case n < 25:
		m.Who, m.IsPinned = used[0], a.isExact
	case n < 70 && len(serving) > 0:
		m.Who, m.IsPinned = pl.nextNode(serving, d), a.isExact
	default:
		m.Who, m.IsPinned = pl.nextNode(used, d), a.isExact
	}
	if m.Takes() == plans.OneZone {
		m.Who = g.ZoneOf(m.Who)
	}
	if m.Name() == timeline.Drain && d.Chance("upgrade", 20) {
		others := slices.DeleteFunc(used, func(node string) bool { return node == m.Who || !slices.Contains(g.Nodes, node) })
		m.Others = others[:min(len(others), plans.MostUpgraded-1)]
	}
}

// possibleNodes returns the workers to which pods of a workload go soon after the time of an aim. If there are none, it returns those
// on which any run has had them.
func (pl *planner) possibleNodes(a Aim) (nodes []string) {
	if a.Workload == nil {
		return nil
	}
	workers := pl.ground.NodesAt(a.At)
	add := func(r *feedback.Record, during feedback.Span) {
		for _, s := range r.Stays[a.Workload.Key] {
			if during.Contains(s.From) && s.Node != a.spared && slices.Contains(workers, s.Node) && !slices.Contains(nodes, s.Node) {
				nodes = append(nodes, s.Node)
			}
		}
	}
	add(a.Record, feedback.Span{From: a.At, To: a.At + time.Minute})
	if len(nodes) > 0 {
		return nodes
	}
	add(pl.calm.Record, feedback.Span{To: feedback.Open})
	for _, p := range pl.parents {
		add(p.Record, feedback.Span{To: feedback.Open})
	}
	return nodes
}

func (pl *planner) nextNode(nodes []string, d plans.Draws) string {
	var options []option[string]
	for _, node := range nodes {
		options = append(options, option[string]{node, node, 1})
	}
	node, _ := takeTurn(pl.rotation, d, "node", options)
	return node
}

// Nodes returns the workers with pods of the workload.
func (a Aim) Nodes(g *plans.Ground) []string { return g.NodesOf(a.Workload, a.Record, a.At) }

// hasPods reports whether the workload has pods at the time of the aim, or gets some soon after.
func (a Aim) hasPods() bool {
	return a.Workload != nil && slices.ContainsFunc(a.Record.Stays[a.Workload.Key], func(s feedback.Stay) bool {
		return s.From <= a.At+noticed && a.At < s.To
	})
}

// servingNodes returns those of its nodes that have a pod of the workload which has become ready.
func (a Aim) servingNodes(g *plans.Ground) []string {
	return slices.DeleteFunc(a.Nodes(g), func(node string) bool {
		serves := func(s feedback.Stay) bool { return s.Node == node && s.Ready <= a.At }
		return !slices.ContainsFunc(a.Record.StaysAt(a.Workload.Key, a.At), serves)
	})
}
