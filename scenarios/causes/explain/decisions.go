package explain

import (
	"path"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// explainedAttempt is an explained scheduling attempt, and when it was made.
type explainedAttempt struct {
	at sim.Time
	scheduler.Explanation
}

// Decisions keeps the scheduling attempts of the pods that match its patterns.
type Decisions struct {
	Patterns  []string
	decisions []explainedAttempt
}

// Subscribe makes the scheduler explain what it does with the pods that were asked about.
func (l *Decisions) Subscribe(s *sim.Simulation, t *cluster.Topology) {
	if len(l.Patterns) == 0 {
		return
	}
	t.Explain = func(namespace, name string) bool { return asksFor(l.Patterns, namespace, name) }
	t.Explained = func(e scheduler.Explanation) {
		l.decisions = append(l.decisions, explainedAttempt{s.Now(), e})
	}
}

// asksFor reports whether a pod is meant by one of the patterns. A pattern without a namespace is about all of them.
func asksFor(patterns []string, namespace, name string) bool {
	for _, pattern := range patterns {
		if !strings.Contains(pattern, "/") {
			pattern = "*/" + pattern
		}
		if ok, err := path.Match(pattern, namespace+"/"+name); ok && err == nil {
			return true
		}
	}
	return false
}

// Unexplained are the patterns that no scheduled pod has matched.
func (l *Decisions) Unexplained() []string {
	return slices.DeleteFunc(slices.Clone(l.Patterns), func(pattern string) bool {
		return slices.ContainsFunc(l.decisions, func(d explainedAttempt) bool {
			return asksFor([]string{pattern}, d.Pod.Namespace, d.Pod.Name)
		})
	})
}

// Explained turns the decisions into the report's form.
func (l *Decisions) Explained(seconds func(sim.Time) *float64) []reports.Decision {
	var rows []reports.Decision
	for i := range l.decisions {
		d := &l.decisions[i]
		row := reports.Decision{
			Pod: d.Pod.Namespace + "/" + d.Pod.Name, At: seconds(d.at), Scheduler: d.Profile, Attempt: d.Attempt, Node: d.Node, Message: d.Message,
			NominatedNode: d.Nominated, Victims: d.Victims,
		}
		for k := range d.Nodes {
			row.Nodes = append(row.Nodes, explainedNode(&d.Nodes[k]))
		}
		rows = append(rows, row)
	}
	return rows
}

func explainedNode(n *runtime.NodeExplanation) reports.DecisionNode {
	row := reports.DecisionNode{Node: n.Node, Total: n.Total}
	for _, s := range n.Refusals {
		row.Refusals = append(row.Refusals, reports.Refusal{Plugin: s.Plugin(), Code: s.Code().String(), Reasons: s.Reasons()})
	}
	for _, p := range n.Parts {
		row.Scores = append(row.Scores, reports.Score{Plugin: p.Plugin, Raw: p.Raw, Score: p.Score, Weight: p.Weight})
	}
	return row
}
