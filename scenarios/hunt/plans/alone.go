package plans

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/observe/feedback"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

func IsOperation(kind string) bool {
	return slices.ContainsFunc(Operations, func(o Operation) bool { return o.Name == kind })
}

// InPlace is added to trials.ID.Alone for the trial that repeats an operation where it was. The other one repeats it when the scenario is
// at rest.
const InPlace = 1000

// Alone returns the plan of a trial that repeats an operation of another plan without faults. n is trials.ID.Alone less 1, and
// seen is the feedback of that plan.
func (g *Ground) Alone(p *Plan, n int, b Budget, seen *feedback.Record) *Plan {
	i := p.Items[n%InPlace]
	single, at, node := &Plan{Luck: Luck{Seed: p.Seed, LikeSurvey: p.LikeSurvey}, Window: g.Window()}, g.Window(), p.nodeOf(i)
	switch {
	case n >= InPlace:
		at, single.Window = i.When.From, max(single.Window, i.When.From)
		single.addEarlierOperations(p, at)
	case i.Kind == timeline.Drain:
		node, single.Luck = g.successor(seen, node, i.When.From, at), g.SurveyLuck()
	}
	single.addPatiently(p, i, node, at)
	single.Beyond = g.Exceeds(i.Class, timeline.Span{From: at, To: at}, b)
	return single
}

// addPatiently adds an operation of another plan, which must succeed in the time that everything has to converge. A drain gets a node.
func (p *Plan) addPatiently(other *Plan, i Item, node string, at time.Duration) {
	name, list := i.Step, other.Steps
	if i.Kind == timeline.Drain {
		list = OperationNamed(i.Kind).Steps(&DrawnOperation{Node: node}, name, at, 0)
	}
	p.Items = append(p.Items, Item{i.Kind, name, Entry{i.Class, node, timeline.Span{From: at, To: at}}})
	for _, step := range list {
		switch {
		case step.Name == i.Step:
			do := timeline.Patient(step.Do.(steps.Kubectl), timeline.Convergence) // Every operation begins with kubectl.
			p.Steps = append(p.Steps, format.Step{Name: name, At: format.Duration(at), HasAt: true, Do: do})
		case timeline.IsEndOf(i.Step, step.Name):
			step = Undoing(step, name, 0)
			p.Steps, name = append(p.Steps, step), step.Name
		}
	}
}

// nodeOf returns the node of an operation, or "".
func (p *Plan) nodeOf(i Item) string { return p.operated[i.Step] }

// successor returns the node that, at a later time of the survey, has pods of most of the workloads that a node had in a run. It
// prefers that node.
func (g *Ground) successor(seen *feedback.Record, node string, then, later time.Duration) string {
	shared, best := map[string]int{}, node
	for i := range g.Workloads {
		w := &g.Workloads[i]
		if slices.Contains(g.NodesOf(w, seen, then), node) {
			for _, other := range g.NodesOf(w, g.Record, later) {
				shared[other]++
			}
		}
	}
	for _, other := range g.Nodes {
		if shared[other] > shared[best] {
			best = other
		}
	}
	return best
}

// addEarlierOperations adds the operations of another plan that are over at a time.
func (p *Plan) addEarlierOperations(other *Plan, at time.Duration) {
	for _, i := range other.Items {
		if !IsOperation(i.Kind) || i.When.To+OperationNamed(i.Kind).lingers >= at {
			continue
		}
		p.Items = append(p.Items, i)
		p.Steps = append(p.Steps, slices.DeleteFunc(slices.Clone(other.Steps), func(step format.Step) bool { return !i.Has(step) })...)
	}
}
