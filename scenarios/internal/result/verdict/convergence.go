package verdict

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/scenarios/convergence"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/pods"
	"github.com/fauxkube/fauxkube/sim"
)

// Disturbance is a moment from which a convergence counts.
type Disturbance struct {
	Start convergence.Start
	// StepEnded is later than Start if the step has waited for the effects of its change.
	StepEnded sim.Time
	// Fault is nil if the disturbance shows in the objects at once.
	Fault *convergence.Fault
}

// Step is what the convergences of a step are derived from.
type Step struct {
	// IDs has the step's ID, and then that of a group of steps which it ends.
	IDs []string
	// Changes is true if the step changes the cluster. Loads is true if it began to send requests while the cluster was in its desired
	// state. Such a step has a convergence only if objects leave that state.
	Changes, Loads bool
	// Unfinished is true if the step has begun, and has failed or not ended.
	Unfinished bool
	// Acts has the step's change, and each later time at which one of its faults acted. Repairs are the ends of its faults.
	Acts, Repairs []Disturbance
	// AwaitsRepair is true if the run has ended before the duration of a fault.
	AwaitsRepair bool
}

// longest returns the longest convergence after the disturbances in a scope, or nil if there are none. It includes the rest of each
// convergence that goes on when the scope begins.
func (r *Result) longest(s *scope, all []Disturbance) (longest *convergence.Time) {
	for _, d := range all {
		ended := d.Start
		if ended.At = max(ended.At, d.StepEnded); s.until != pods.Never && ended.IsAfter(s.closed) {
			continue
		}
		if t := s.timeline.After(d.Start, d.Fault, r.EndedEarly); s.from <= ended.At || s.from < t.To {
			t.From, t.To = max(t.From, s.from), max(t.To, s.from)
			longest = longer(longest, t)
		}
	}
	return longest
}

// longer returns a if it is not shorter. The result is a lower bound if one of the two is. Both may be nil.
func longer(a, b *convergence.Time) *convergence.Time {
	if a == nil || b == nil {
		return cmp.Or(a, b)
	}
	result := *a
	if b.Seconds() > a.Seconds() {
		result = *b
	}
	result.AtLeast = a.AtLeast || b.AtLeast
	return &result
}

// Convergences returns the convergence of the whole cluster after a step and after its repair. Each is nil if the step has none.
func (r *Result) Convergences(step *Step) (after, repair *convergence.Time) {
	whole := &scope{until: pods.Never, timeline: r.Tracker.Whole()}
	return r.afterChange(whole, step), r.longest(whole, step.Repairs)
}

// afterChange returns nil for a step that has not changed the cluster.
func (r *Result) afterChange(s *scope, step *Step) *convergence.Time {
	if !step.Changes && !step.Loads {
		return nil
	}
	t := r.longest(s, step.Acts)
	if t == nil || !step.Changes && t.Seconds() == 0 {
		return nil
	}
	return t
}

// SetConvergences writes the convergences of a step into its row.
func (r *Result) SetConvergences(row *reports.Step, step *Step) {
	split := func(t *convergence.Time) (exact, atLeast *float64) {
		switch {
		case t == nil:
			return nil, nil
		case t.AtLeast:
			return nil, new(t.Seconds())
		}
		return new(t.Seconds()), nil
	}
	after, repair := r.Convergences(step)
	row.Convergence, row.ConvergenceAtLeast = split(after)
	row.Repair, row.RepairAtLeast = split(repair)
}

// convergence reads a measure of a convergence.
func (r *Result) convergence(s *scope) (reading, error) {
	if s.timeline.IsEmpty() {
		return reading{}, errors.New("no pod or workload matches" + FigureOf(s.measure).ScopeSuffix())
	}
	find := r.longestOfAll
	if s.measure.Fault != "" {
		find = r.convergenceOfStep
	}
	t, step, err := find(s)
	if err != nil {
		return reading{step: s.measure.Fault}, err
	}
	x := exactly(t.Seconds())
	x.step, x.example.Interval, x.hasExample = step, t.Interval, true
	if t.AtLeast {
		x.example.Interval = sim.Interval{}
		x.most, x.remark = math.Inf(1), "the run ended before the cluster had converged"
	}
	q := r.AllPods()
	q.Selects = func(p *pods.Pod) bool { return s.workloads.Covers(p.Workload, p.Labels) }
	x.slowest = func() []pods.Wait { return q.LastReady(t.From, t.To, namedPods) }
	return x, nil
}

func (r *Result) convergenceOfStep(s *scope) (*convergence.Time, string, error) {
	id := s.measure.Fault
	i := slices.IndexFunc(r.Steps, func(step Step) bool { return slices.Contains(step.IDs, id) })
	switch {
	case i < 0 || len(r.Steps[i].Acts) == 0:
		return nil, id, fmt.Errorf("step %s was not done, so there is no convergence after it", id)
	case s.measure.Metric == catalogue.Convergence:
		return r.longest(s, r.Steps[i].Acts), id, nil
	case r.Steps[i].AwaitsRepair:
		return nil, id, fmt.Errorf("the run ended before the fault of step %s", id)
	case len(r.Steps[i].Repairs) == 0:
		return nil, id, fmt.Errorf("step %s has no fault that was repaired: all faults on its target need a duration for that", id)
	}
	return r.longest(s, r.Steps[i].Repairs), id, nil
}

// longestOfAll includes the repairs. It is a lower bound if the run has ended before a step or a repair that belongs to the scope.
func (r *Result) longestOfAll(s *scope) (longest *convergence.Time, id string, err error) {
	incomplete, onlyRepairs := false, s.measure.Metric == catalogue.RepairConvergence
	for i := range r.Steps {
		step := &r.Steps[i]
		t := r.longest(s, step.Repairs)
		if !onlyRepairs {
			t = longer(r.afterChange(s, step), t)
		}
		if t != nil && (longest == nil || t.Seconds() > longest.Seconds()) {
			id = step.IDs[0]
		}
		longest = longer(longest, t)
		incomplete = incomplete || s.until == pods.Never && (step.AwaitsRepair || step.Changes && step.Unfinished && !onlyRepairs)
	}
	switch {
	case longest == nil && onlyRepairs:
		return nil, "", errors.New("no fault was repaired, so there is no convergence after a repair")
	case longest == nil:
		return nil, "", errors.New("no step has changed the cluster, so there is no convergence")
	}
	longest.AtLeast = longest.AtLeast || incomplete
	return longest, id, nil
}
