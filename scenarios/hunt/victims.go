package hunt

import (
	"cmp"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/internal/record/feedback"
)

// aim is where a move is to take place: at a workload, in a run whose pods are known.
type aim struct {
	record   *feedback.Record
	workload *workload
	at       time.Duration
	// isExact says that the pods are where the record has them. Earlier moves can have changed that.
	isExact bool
	// spared is a node that another move has already.
	spared string
}

// chooseVictim sets the machine or the zone of a move. Most hit a node with a pod of the workload. A cordon goes where pods would.
func (pl *planner) chooseVictim(m *move, a aim, d draws) {
	g := pl.ground
	used := a.nodes(g)
	m.who, m.isPinned, m.others = pick(d, "host", g.hosts...), false, nil
	if !m.hitsNode() && m.takes() != aZone {
		return
	}
	all := g.nodesAt(a.at)
	possible, serving := pl.possibleNodes(a), a.servingNodes(g)
	switch n := d.below("victim", 100); {
	case len(all) == 0:
	case len(possible) > 0 && (m.role() == closes && n < 80 || n >= 92):
		m.who = pl.nextNode(possible, d)
	case len(used) == 0 || m.role() == closes || n >= 88:
		m.who = pl.nextNode(all, d)
	case n < 25:
		m.who, m.isPinned = used[0], a.isExact
	case n < 70 && len(serving) > 0:
		m.who, m.isPinned = pl.nextNode(serving, d), a.isExact
	default:
		m.who, m.isPinned = pl.nextNode(used, d), a.isExact
	}
	if m.takes() == aZone {
		m.who = g.zoneOf(m.who)
	}
	if m.name() == drain && d.chance("upgrade", 20) {
		others := slices.DeleteFunc(used, func(node string) bool { return node == m.who || !slices.Contains(g.nodes, node) })
		m.others = others[:min(len(others), mostUpgraded-1)]
	}
}

// possibleNodes returns the workers to which pods of a workload go soon after the time of an aim. If there are none, it returns those
// on which any run has had them.
func (pl *planner) possibleNodes(a aim) (nodes []string) {
	if a.workload == nil {
		return nil
	}
	workers := pl.ground.nodesAt(a.at)
	add := func(r *feedback.Record, during feedback.Span) {
		for _, s := range r.Stays[a.workload.key] {
			if during.Contains(s.From) && s.Node != a.spared && slices.Contains(workers, s.Node) && !slices.Contains(nodes, s.Node) {
				nodes = append(nodes, s.Node)
			}
		}
	}
	add(a.record, feedback.Span{From: a.at, To: a.at + minute})
	if len(nodes) > 0 {
		return nodes
	}
	add(pl.calm.Record, feedback.Span{To: feedback.Open})
	for _, p := range pl.parents {
		add(p.Record, feedback.Span{To: feedback.Open})
	}
	return nodes
}

func (pl *planner) nextNode(nodes []string, d draws) string {
	var options []option[string]
	for _, node := range nodes {
		options = append(options, option[string]{node, node, 1})
	}
	node, _ := takeTurn(pl.rotation, d, "node", options)
	return node
}

// nodes returns the workers with pods of the workload: first those with most ready pods, and among them those whose pods stay longest.
func (a aim) nodes(g *Ground) (used []string) {
	if a.workload == nil {
		return nil
	}
	ready, until, workers := map[string]int{}, map[string]time.Duration{}, g.nodesAt(a.at)
	for _, s := range a.record.StaysAt(a.workload.key, a.at) {
		if !slices.Contains(used, s.Node) && slices.Contains(workers, s.Node) {
			used = append(used, s.Node)
		}
		if s.Ready <= a.at {
			ready[s.Node]++
		}
		until[s.Node] = max(until[s.Node], s.To)
	}
	slices.SortStableFunc(used, func(x, y string) int { return cmp.Or(ready[y]-ready[x], cmp.Compare(until[y], until[x])) })
	return used
}

// hasPods reports whether the workload has pods at the time of the aim, or gets some soon after.
func (a aim) hasPods() bool {
	return a.workload != nil && slices.ContainsFunc(a.record.Stays[a.workload.key], func(s feedback.Stay) bool {
		return s.From <= a.at+noticed && a.at < s.To
	})
}

// servingNodes returns those of its nodes that have a pod of the workload which has become ready.
func (a aim) servingNodes(g *Ground) []string {
	return slices.DeleteFunc(a.nodes(g), func(node string) bool {
		serves := func(s feedback.Stay) bool { return s.Node == node && s.Ready <= a.at }
		return !slices.ContainsFunc(a.record.StaysAt(a.workload.key, a.at), serves)
	})
}
