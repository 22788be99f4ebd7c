package hunt

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/actions/webhooks"
	"github.com/fauxkube/fauxkube/sim"
)

// State is the hash of something that a run has reached. It does not depend on generated names or on times.
type State uint32

// statesOf returns what a run has reached: rare states of components, the reasons of decisions and
// of Events for each kind of object, and the numbers of replicas to which each workload has fallen.
func statesOf(run *scenarios.Execution, report *reports.Report, marks []string) (all []State) {
	add := func(parts ...string) { all = append(all, State(sim.HashString(strings.Join(parts, " ")))) }
	for _, mark := range marks {
		add(mark)
	}
	for sort := range decision.Sorts(run.Simulation()) { //sim:unordered sorted below
		add(sort.Resource.Kind, sort.Reason, fmt.Sprint(sort.Effect))
	}
	for _, o := range run.Cluster().Store().List(api.Events, "", nil) {
		if e, isEvent := o.(*corev1.Event); isEvent {
			add(e.InvolvedObject.Kind, e.Reason)
		}
	}
	for _, b := range report.Breakdowns {
		for _, line := range b.Lines {
			for i := 1; i < len(line.Low) && b.Kind == reports.OfWorkload && line.Name == reports.LineAvailable; i++ {
				if line.Low[i] < line.High[i-1] {
					add(b.Name, fmt.Sprint(line.Low[i]))
				}
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// addFiredFailpoints adds a state for each failpoint of a plan that has fired.
func (r *Result) addFiredFailpoints(p *plan) {
	for _, i := range p.items {
		_, failed := r.Failed[i.step]
		if f, ok := p.faults[i.step].(*fault.FailpointChaos); ok && !failed && !slices.Contains(r.Waiting, i.step) {
			r.States = append(r.States, State(sim.HashString(f.Failpoint)))
		}
	}
	slices.Sort(r.States)
	r.States = slices.Compact(r.States)
}

// exploration is what the plans of a hunt's seeds have reached. It does not depend on the order of their results.
type exploration struct {
	seeds []uint64
	// first has the lowest seed that has reached each state.
	first map[State]uint64
	// uncalled are the webhooks that no trial has called. It is nil until a trial has said which it has not.
	uncalled []string
}

func (e *exploration) add(t *Trial, r *Result) {
	if r.Uncalled != nil && e.uncalled == nil {
		e.uncalled = slices.Clone(r.Uncalled)
	} else if r.Uncalled != nil {
		e.uncalled = slices.DeleteFunc(e.uncalled, func(name string) bool { return !slices.Contains(r.Uncalled, name) })
	}
	if !t.id.original() || len(r.States) == 0 {
		return
	}
	if e.first == nil {
		e.first = map[State]uint64{}
	}
	e.seeds = append(e.seeds, t.id.Seed)
	for _, s := range r.States {
		if seed, known := e.first[s]; !known || t.id.Seed < seed {
			e.first[s] = t.id.Seed
		}
	}
}

// uncalledIn returns the webhooks that no request of a run has matched. It is never nil.
func uncalledIn(report *reports.Report) []string {
	for _, n := range report.AllNotes() {
		if n.Code == webhooks.CodeIdle {
			return strings.Split(n.Subject, ", ")
		}
	}
	return []string{}
}

// correct returns the notes of the run without faults, without the webhooks that a trial has called.
func (e *exploration) correct(notes []reports.Note) []reports.Note {
	i := slices.IndexFunc(notes, func(n reports.Note) bool { return n.Code == webhooks.CodeIdle })
	if i < 0 || e.uncalled == nil {
		return notes
	}
	notes = slices.Clone(notes)
	left := slices.DeleteFunc(strings.Split(notes[i].Subject, ", "), func(name string) bool { return !slices.Contains(e.uncalled, name) })
	if len(left) == 0 {
		return slices.Delete(notes, i, i+1)
	}
	notes[i].Subject, notes[i].Message = strings.Join(left, ", "), "no request of any run has matched these webhooks: "+format.Abridge(left)
	return notes
}

// explored says in one line how much the hunt has explored, and whether more seeds are likely to reach more. It is empty if that is
// unknown.
func (h *Hunt) explored() string {
	e := &h.exploration
	if len(e.seeds) == 0 {
		return ""
	}
	kinds := len(slices.DeleteFunc(h.Figures(), func(k *KindFigures) bool { return k.Count == 0 }))
	text := fmt.Sprintf("%d of %d kinds of faults and operations, and %s", kinds, kinds+len(h.untried()), count(len(e.first), "state"))
	latest := slices.Max(slices.Collect(maps.Values(e.first))) //sim:unordered a maximum
	idle := len(slices.DeleteFunc(slices.Clone(e.seeds), func(seed uint64) bool { return seed <= latest }))
	const fewest = 10
	if idle < max(len(e.seeds)/4, fewest) {
		return fmt.Sprintf("%s; seed %d still reached a new one, so try more seeds", text, latest)
	}
	return fmt.Sprintf("%s; the last %d seeds reached no new one", text, idle)
}
