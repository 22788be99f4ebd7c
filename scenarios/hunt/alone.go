package hunt

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// repeatFailedOperations schedules a trial for each operation that failed in a plan. A fault may have been the reason, or too little
// time. An operation that does not finish by itself either, such as a drain that a disruption budget blocks, is a finding.
func (h *Hunt) repeatFailedOperations(t *Trial, r *Result) {
	if t.id.Alone > 0 {
		for _, i := range t.items {
			h.failsAlone[i.kind] = h.failsAlone[i.kind] || r.Finding != nil && r.Finding.Class != Outage
		}
		return
	}
	for n, i := range t.items {
		if _, failed := r.Failed[i.step]; failed && isOperation(i.kind) && !h.ground.ignores(i.kind) {
			h.again = append(h.again, id{Seed: t.id.Seed, Variation: t.id.Variation, Part: t.id.Part, Alone: n + 1})
		}
	}
}

func isOperation(kind string) bool {
	return slices.ContainsFunc(operations, func(o operation) bool { return o.name == kind })
}

// alone returns a plan with nothing but the n-th item of another plan. That operation begins after the scenario's last step, gets the
// time that everything has to converge, and must succeed.
func (g *Ground) alone(p *plan, n int, b Budget) *plan {
	i, at := p.items[n], g.window()
	single := &plan{window: at, aimed: p.aimed}
	name := single.add(g, i.kind, entry{i.class, i.who, span{at, at}})
	for _, step := range p.steps {
		switch {
		case step.Name == i.step:
			do := patient(step.Do.(scenarios.Kubectl), convergence) // Every operation begins with kubectl.
			single.steps = append(single.steps, format.Step{Name: name, At: format.Duration(at), HasAt: true, Do: do})
		case isEndOf(i.step, step.Name):
			step = undoing(step, name, 0)
			single.steps, name = append(single.steps, step), step.Name
		}
	}
	single.beyond = g.exceeds(i.class, span{at, at}, b)
	return single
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
