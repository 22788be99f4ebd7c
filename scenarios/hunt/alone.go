package hunt

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/feedback"
)

// repeatFailedOperations schedules trials for each operation that failed in a plan. A fault may have been the reason, or too little
// time. An operation that does not finish by itself either, such as a drain that a disruption budget blocks, is a finding.
func (h *Hunt) repeatFailedOperations(t *Trial, r *Result) {
	if t.id.Alone > 0 {
		for _, i := range t.items[max(len(t.items)-1, 0):] { // The others only lead up to it.
			h.failsAlone[i.kind] = h.failsAlone[i.kind] || r.Finding != nil && r.Finding.Class != Outage
		}
		return
	}
	for n, i := range t.items {
		if _, failed := r.Failed[i.step]; failed && isOperation(i.kind) && !h.ground.ignores(i.kind) {
			again := id{Seed: t.id.Seed, Variation: t.id.Variation, Part: t.id.Part, Alone: n + 1}
			h.again = append(h.again, again)
			// The scenario's own disturbances could keep the operation from finishing.
			if !slices.ContainsFunc(h.ground.forSeed(t.id.Seed).busy, span{i.when.from - recovery, i.when.from + convergence}.overlaps) {
				again.Alone += inPlace
				h.again = append(h.again, again)
			}
		}
	}
}

func isOperation(kind string) bool {
	return slices.ContainsFunc(operations, func(o operation) bool { return o.name == kind })
}

// inPlace is added to id.Alone for the trial that repeats an operation where it was. The other one repeats it when the scenario is at rest.
const inPlace = 1000

// alone returns the plan of a trial that repeats an operation of another plan without faults. n is id.Alone less 1, and
// seen is the feedback of that plan.
func (g *Ground) alone(p *plan, n int, b Budget, seen *feedback.Record) *plan {
	i := p.items[n%inPlace]
	single, at, node := &plan{luck: luck{seed: p.seed, likeSurvey: p.likeSurvey}, window: g.window()}, g.window(), p.nodeOf(i)
	switch {
	case n >= inPlace:
		at, single.window = i.when.from, max(single.window, i.when.from)
		single.addEarlierOperations(p, at)
	case i.kind == drain:
		node, single.luck = g.successor(seen, node, i.when.from, at), g.surveyLuck()
	}
	single.addPatiently(p, i, node, at)
	single.beyond = g.exceeds(i.class, span{at, at}, b)
	return single
}

// addPatiently adds an operation of another plan, which must succeed in the time that everything has to converge. A drain gets a node.
func (p *plan) addPatiently(other *plan, i item, node string, at time.Duration) {
	name, steps := i.step, other.steps
	if i.kind == drain {
		steps = operationNamed(i.kind).steps(&drawnOperation{node: node}, name, at, 0)
	}
	p.items = append(p.items, item{i.kind, name, entry{i.class, node, span{at, at}}})
	for _, step := range steps {
		switch {
		case step.Name == i.step:
			do := patient(step.Do.(scenarios.Kubectl), convergence) // Every operation begins with kubectl.
			p.steps = append(p.steps, format.Step{Name: name, At: format.Duration(at), HasAt: true, Do: do})
		case isEndOf(i.step, step.Name):
			step = undoing(step, name, 0)
			p.steps, name = append(p.steps, step), step.Name
		}
	}
}

// nodeOf returns the node of an operation, or "".
func (p *plan) nodeOf(i item) string { return p.operated[i.step] }

// successor returns the node that, at a later time of the survey, has pods of most of the workloads that a node had in a run. It
// prefers that node.
func (g *Ground) successor(seen *feedback.Record, node string, then, later time.Duration) string {
	shared, best := map[string]int{}, node
	for i := range g.workloads {
		w := &g.workloads[i]
		if slices.Contains(aim{record: seen, workload: w, at: then}.nodes(g), node) {
			for _, other := range (aim{record: g.record, workload: w, at: later}).nodes(g) {
				shared[other]++
			}
		}
	}
	for _, other := range g.nodes {
		if shared[other] > shared[best] {
			best = other
		}
	}
	return best
}

// addEarlierOperations adds the operations of another plan that are over at a time.
func (p *plan) addEarlierOperations(other *plan, at time.Duration) {
	for _, i := range other.items {
		if !isOperation(i.kind) || i.when.to+operationNamed(i.kind).lingers >= at {
			continue
		}
		p.items = append(p.items, i)
		p.steps = append(p.steps, slices.DeleteFunc(slices.Clone(other.steps), func(step format.Step) bool { return !i.has(step) })...)
	}
}

// isRefusal reports whether the operation of a trial failed without waiting for anything. Its node may have been removed by an
// autoscaler, for example. The hunt's notes count such failures.
func isRefusal(t *Trial, f *Finding) bool {
	if f == nil {
		return false
	}
	r := f.reported()
	waited := r.Reason == reports.ReasonTimedOut || r.Reason == reports.ReasonDisruptionBudget || r.Reason == "PodsRemain"
	return r.Code == reports.CodeStepFailed && slices.Contains(t.added, r.Subject) && !waited
}
