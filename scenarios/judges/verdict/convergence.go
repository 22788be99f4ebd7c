package verdict

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/scenarios/observe/convergence"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/scenarios/observe/pods"
	"github.com/fauxkube/fauxkube/sim"
)

// Step is what has become of a step.
type Step struct {
	// EndsGroup is empty unless it is the last step of a repetition with a name.
	ID, EndsGroup string
	// Began and Ended are pods.Never until they have come. A step that has failed has not ended.
	Began, Ended sim.Time
	// Changes is true if the step changes the cluster. Any other has a convergence only if an episode counts for it.
	Changes bool
	// AwaitsRepair is true if the run has ended before the duration of a fault.
	AwaitsRepair bool
}

// figures returns the convergences of the chosen workloads of a scope, or without one, those of the whole cluster.
func (r *Result) figures(s *scope) *convergence.Figures {
	if r.scoped == nil {
		r.scoped = map[string]*convergence.Figures{"": r.Recorder.Figures(r.Ending)}
	}
	if s == nil || s.workloads.IsAll() {
		return r.scoped[""]
	}
	key := FigureOf(s.measure).Selection() + " " + s.measure.Selector
	if w := s.workloads; r.scoped[key] == nil {
		r.scoped[key] = r.scoped[""].Within(convergence.Scope{Name: w.Labels["workload"], Covers: w.Covers, ReadsLabels: w.Selector != nil})
	}
	return r.scoped[key]
}

// changesOf returns the changes of some steps, or their repairs.
func changesOf(f *convergence.Figures, repairs bool, steps ...*Step) (all []*convergence.Change) {
	for _, step := range steps {
		for _, c := range f.ChangesOf(step.ID) {
			if (c.Kind == convergence.Repair) == repairs {
				all = append(all, c)
			}
		}
	}
	return all
}

// longest returns the longest convergence after the changes or the repairs of a step, or nil if there are none. A scope, which may be
// nil, has those that are made in its time, and the rest of each one that goes on when it begins.
func (r *Result) longest(s *scope, step *Step, repairs bool) (longest *convergence.Time) {
	f := r.figures(s)
	for _, c := range changesOf(f, repairs, step) {
		t := f.After(c)
		if s != nil {
			if c.Start.Order > s.closed.Order || s.from > max(t.To-1, t.From) && (repairs || s.from > step.Ended) {
				continue
			}
			t = t.Since(s.from)
		}
		longest = convergence.Longer(longest, t)
	}
	return longest
}

// afterChanges returns nil for a step that has not ended, or has not changed the cluster.
func (r *Result) afterChanges(s *scope, step *Step) *convergence.Time {
	t := r.longest(s, step, false)
	if t == nil && step.Changes && (s == nil || !HasPeriod(s.measure)) {
		t = harmless(step.ID)
	}
	if step.Ended == pods.Never || t == nil || !step.Changes && t.Seconds() == 0 {
		return nil
	}
	return t
}

// harmless is the time of a step that has never acted, such as a fault whose moment did not come.
func harmless(step string) *convergence.Time {
	return &convergence.Time{Change: &convergence.Change{Step: step}}
}

// Convergences returns the convergence of the whole cluster after a step and after its repair. Each is nil if the step has none.
func (r *Result) Convergences(step *Step) (after, repair *convergence.Time) {
	return r.afterChanges(nil, step), r.longest(nil, step, true)
}

// SetConvergences writes the convergences of a step into its row.
func (r *Result) SetConvergences(row *reports.Step, step *Step) {
	describe := func(t *convergence.Time) (exact, atLeast *float64, last *reports.Episode) {
		if t == nil {
			return nil, nil, nil
		}
		if last = r.lastEpisode(t, step); t.AtLeast {
			return nil, new(t.Seconds()), last
		}
		return new(t.Seconds()), nil, last
	}
	after, repair := r.Convergences(step)
	row.Convergence, row.ConvergenceAtLeast, row.LastEpisode = describe(after)
	row.Repair, row.RepairAtLeast, row.LastRepairEpisode = describe(repair)
}

func (r *Result) lastEpisode(t *convergence.Time, of ...*Step) *reports.Episode {
	return r.figures(nil).LastEpisode(t, r.origin, func(id string) bool { return hasStep(of, id) })
}

func hasStep(all []*Step, id string) bool {
	return slices.ContainsFunc(all, func(s *Step) bool { return s.ID == id })
}

// convergence reads a measure of a convergence.
func (r *Result) convergence(s *scope) (reading, error) {
	q := r.AllPods()
	q.Selects = func(p *pods.Pod) bool { return s.workloads.Covers(p.Workload, p.Labels) }
	if !s.workloads.IsAll() && r.figures(s).IsEmpty() && !slices.ContainsFunc(r.Pods.All(), q.Selects) &&
		!s.workloads.Missing(health.Of(r.Cluster)).Found {
		return reading{}, errors.New("no pod or workload matches" + FigureOf(s.measure).ScopeSuffix())
	}
	find, id := r.longestOfAll, s.measure.Fault
	if id != "" {
		find = r.convergenceOfStep
	}
	t, err := find(s)
	if err != nil {
		return reading{step: id}, err
	}
	own := r.StepsOf(id)
	if id == "" {
		id = t.Change.Step
		own = r.StepsOf(id)
	}
	x := timeReading(t.Seconds(), t.AtLeast)
	if x.step, x.episode, x.hasExample = id, r.lastEpisode(t, own...), true; t.IsUncertain() {
		x.certain = new(r.certainPart(s, t, own))
	}
	switch {
	case !t.AtLeast:
		x.example.Interval = t.Interval
	case x.episode == nil || x.episode.To != nil:
		x.remark, x.isCutOff = "the run ended before all effects could show", true
	}
	if e := x.episode; e != nil && e.Workload == e.Subject {
		isPod := e.Workload.Kind == api.Pods.Kind
		q.Selects = func(p *pods.Pod) bool { // Pods without a controller are taken together.
			isOfEpisode := p.Workload == e.Workload && p.Ready.Sub(r.origin).Seconds() >= e.From
			return (isOfEpisode || isPod && p.Workload.Kind == api.Pods.Kind) && s.workloads.Covers(p.Workload, p.Labels)
		}
		x.slowest = func() []pods.Wait { return q.LastReady(t.From, t.To, namedPods) }
	}
	return x, nil
}

func timeReading(seconds float64, atLeast bool) reading {
	if atLeast {
		return reading{value: seconds, most: math.Inf(1)}
	}
	return exactly(seconds)
}

// certainPart returns what an uncertain time is in any case. If the measure is about all candidates, it is one of theirs.
func (r *Result) certainPart(s *scope, t *convergence.Time, own []*Step) reading {
	x, candidates := timeReading(t.Certain.Seconds(), t.CertainAtLeast), r.figures(nil).Candidates(t)
	isOther := func(c *convergence.Change) bool { return !hasStep(own, c.Step) }
	switch {
	case len(candidates) < 2:
	case s.measure.Fault == "" && s.measure.Metric == catalogue.Convergence && s.until == pods.Never:
		x = timeReading(max(x.value, t.To.Sub(max(candidates[len(candidates)-1].Start.At, t.From)).Seconds()), t.AtLeast)
	case s.measure.Metric == catalogue.Convergence && !slices.ContainsFunc(candidates, isOther):
		x = timeReading(t.Seconds(), t.AtLeast)
	}
	return x
}

// afterGroup counts the steps of a repetition or a chart from their first change. It returns nil for a single step, and for a scope that
// has only a part of the run.
func (r *Result) afterGroup(s *scope, name string) *convergence.Time {
	if HasPeriod(s.measure) {
		return nil
	}
	all := r.StepsOf(name)
	changes := changesOf(r.figures(s), false, all...)
	if len(all) < 2 || len(changes) == 0 {
		return nil
	}
	t := r.figures(s).After(changes...)
	t.Change = &convergence.Change{Step: name, Start: t.Change.Start}
	return t
}

func (r *Result) convergenceOfStep(s *scope) (t *convergence.Time, err error) {
	id, repairs := s.measure.Fault, s.measure.Metric == catalogue.RepairConvergence
	all := r.StepsOf(id)
	switch {
	case len(all) == 0 || slices.ContainsFunc(all, func(step *Step) bool { return step.Ended == pods.Never }):
		return nil, fmt.Errorf("step %s was not done, so there is no convergence after it", id)
	case repairs && slices.ContainsFunc(all, func(step *Step) bool { return step.AwaitsRepair }):
		return nil, fmt.Errorf("the run ended before the fault of step %s", id)
	}
	if t := r.afterGroup(s, id); t != nil && !repairs {
		return t, nil
	}
	for _, step := range all {
		t = convergence.Longer(t, r.longest(s, step, repairs))
	}
	switch {
	case t != nil:
		return t, nil
	case repairs:
		return nil, fmt.Errorf("step %s has no fault that was repaired: all faults on its target need a duration for that", id)
	}
	return harmless(id), nil
}

// longestOfAll includes the repairs. It is a lower bound if the run has ended before a step or a repair that belongs to the scope.
func (r *Result) longestOfAll(s *scope) (longest *convergence.Time, err error) {
	incomplete, onlyRepairs := false, s.measure.Metric == catalogue.RepairConvergence
	for i := range r.Steps {
		step := &r.Steps[i]
		if !onlyRepairs {
			longest = convergence.Longer(longest, r.afterChanges(s, step))
			longest = convergence.Longer(longest, r.afterGroup(s, cmp.Or(step.EndsGroup, step.ID)))
		}
		longest = convergence.Longer(longest, r.longest(s, step, true))
		isUnfinished := step.Changes && step.Ended == pods.Never && !onlyRepairs && (s.until == pods.Never || step.Began < s.until)
		incomplete = incomplete || isUnfinished || s.until == pods.Never && step.AwaitsRepair
	}
	switch {
	case longest == nil && onlyRepairs:
		return nil, errors.New("no fault was repaired, so there is no convergence after a repair")
	case longest == nil:
		return nil, errors.New("no step has changed the cluster, so there is no convergence")
	}
	longest.AtLeast, longest.CertainAtLeast = longest.AtLeast || incomplete, longest.CertainAtLeast || incomplete
	return longest, nil
}

// stepTime reads the duration of a step or a group.
func (r *Result) stepTime(id string) (reading, error) {
	began, ended := pods.Never, sim.Time(0)
	for _, step := range r.StepsOf(id) {
		began, ended = min(began, step.Began), max(ended, step.Ended)
	}
	if began == pods.Never {
		return reading{step: id}, fmt.Errorf("step %s has not begun", id)
	}
	x := timeReading(min(ended, r.Cluster.Simulation().Now()).Sub(began).Seconds(), ended == pods.Never)
	if x.step = id; ended == pods.Never {
		x.remark = "the step was not done when the run ended"
	}
	return x, nil
}
