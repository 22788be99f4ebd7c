package hunt

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
	"github.com/fauxkube/fauxkube/scenarios/inputs/webhooks"
)

// exploration is what the plans of a hunt's seeds have reached. It does not depend on the order of their results.
type exploration struct {
	seeds []uint64
	// first has the lowest seed that has reached each state.
	first map[trials.State]uint64
	// uncalled are the webhooks that no trial has called. It is nil until a trial has said which it has not.
	uncalled []string
}

func (e *exploration) add(t *trials.Trial, r *trials.Result) {
	if r.Uncalled != nil && e.uncalled == nil {
		e.uncalled = slices.Clone(r.Uncalled)
	} else if r.Uncalled != nil {
		e.uncalled = slices.DeleteFunc(e.uncalled, func(name string) bool { return !slices.Contains(r.Uncalled, name) })
	}
	if !t.Origin.ID.Original() || len(r.States) == 0 {
		return
	}
	if e.first == nil {
		e.first = map[trials.State]uint64{}
	}
	e.seeds = append(e.seeds, t.Origin.ID.Seed)
	for _, s := range r.States {
		if seed, known := e.first[s]; !known || t.Origin.ID.Seed < seed {
			e.first[s] = t.Origin.ID.Seed
		}
	}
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
	text := fmt.Sprintf("%d of %d kinds of faults and operations, and %s", kinds, kinds+len(h.untried()),
		units.Count(len(e.first), "state"))
	latest := slices.Max(slices.Collect(maps.Values(e.first))) //sim:unordered a maximum
	idle := len(slices.DeleteFunc(slices.Clone(e.seeds), func(seed uint64) bool { return seed <= latest }))
	const fewest = 10
	if idle < max(len(e.seeds)/4, fewest) {
		return fmt.Sprintf("%s; seed %d still reached a new one, so try more seeds", text, latest)
	}
	return fmt.Sprintf("%s; the last %d seeds reached no new one", text, idle)
}
