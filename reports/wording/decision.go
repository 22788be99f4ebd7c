package wording

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// WriteDecisions writes explanations for a terminal.
func WriteDecisions(w io.Writer, decisions []reports.Decision, s sheet.Screen) error {
	var t tables
	t.decisions(decisions)
	return sheet.WriteSections(w, t.sections, s)
}

// Maximum numbers of rows in a decision's tables.
const (
	shownNodes    = 10
	shownRefusals = 20
	namedNodes    = 3
)

func (t *tables) decisions(decisions []reports.Decision) {
	for i := range decisions {
		d := &decisions[i]
		outcome := "chose " + d.Node
		if d.Node == "" {
			outcome = "found no node: " + d.Message
		} else if d.Message != "" {
			outcome += " (" + d.Message + ")"
		}
		t.sentences("", sheet.Requested, fmt.Sprintf("Pod %s, attempt %d at %s: %s %s", d.Pod, d.Attempt, at(d.At), d.Scheduler, outcome))
		if len(d.Victims) > 0 {
			t.sentences("", sheet.Requested, "It nominated "+d.NominatedNode+", and chose to preempt "+strings.Join(d.Victims, ", "))
		} else if d.NominatedNode != "" {
			t.sentences("", sheet.Requested, "It nominated "+d.NominatedNode)
		}
		t.scores(d)
		t.refusals(d)
	}
}

// scores shows the nodes that were scored, best first.
func (t *tables) scores(d *reports.Decision) {
	var compared []*reports.DecisionNode
	for i := range d.Nodes {
		if len(d.Nodes[i].Scores) > 0 {
			compared = append(compared, &d.Nodes[i])
		}
	}
	if len(compared) == 0 {
		return
	}
	slices.SortStableFunc(compared, func(a, b *reports.DecisionNode) int { return int(b.Total - a.Total) })
	header := []string{"node", "total"}
	for _, s := range compared[0].Scores {
		header = append(header, fmt.Sprintf("%s x%d", s.Plugin, s.Weight))
	}
	var rows [][]string
	for _, n := range compared[:min(len(compared), shownNodes)] {
		row := []string{n.Node, fmt.Sprint(n.Total)}
		for _, s := range n.Scores {
			row = append(row, fmt.Sprintf("%d (%d)", s.Score, s.Raw))
		}
		rows = append(rows, row)
	}
	title := fmt.Sprintf("Scores (raw) of the best %d of %d nodes that were compared", len(rows), len(compared))
	t.add(title, sheet.Requested, header, rows)
}

// refusals shows each reason once, with the number of nodes.
func (t *tables) refusals(d *reports.Decision) {
	type group struct {
		plugin, why string
		nodes       []string
	}
	var groups []*group
	for i := range d.Nodes {
		for _, r := range d.Nodes[i].Refusals {
			why := strings.Join(r.Reasons, ", ")
			k := slices.IndexFunc(groups, func(g *group) bool { return g.plugin == r.Plugin && g.why == why })
			if k < 0 {
				k = len(groups)
				groups = append(groups, &group{plugin: r.Plugin, why: why})
			}
			groups[k].nodes = append(groups[k].nodes, d.Nodes[i].Node)
		}
	}
	slices.SortStableFunc(groups, func(a, b *group) int { return len(b.nodes) - len(a.nodes) })
	var rows [][]string
	for _, g := range groups[:min(len(groups), shownRefusals)] {
		names := strings.Join(g.nodes[:min(len(g.nodes), namedNodes)], ", ")
		if len(g.nodes) > namedNodes {
			names += ", ..."
		}
		rows = append(rows, []string{fmt.Sprint(len(g.nodes)), g.plugin, g.why, names})
	}
	t.add("Refusals", sheet.Requested, []string{"nodes", "plugin", "reason", "names"}, rows)
}
