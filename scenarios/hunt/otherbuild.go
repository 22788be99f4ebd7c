package hunt

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Another build may draw other plans from the same seeds. The merge of its parts therefore takes what it says about a trial from the
// trial's result. It shrinks nothing, and leaves the folder's journal alone.

// takeParts is try for the parts of another build.
func (o *Outcome) takeParts(ctx context.Context) error {
	h := o.Hunt
	keys := slices.DeleteFunc(h.parts.Keys(), isOfCalmRun)
	kinds := itemsByName()
	for _, key := range keys {
		r, _, err := h.parts.Get(key)
		if err != nil {
			return err
		}
		which, ok := parseKey(key)
		if !ok {
			return fmt.Errorf("a part has the unknown run %q: it was changed", key)
		}
		t := h.ground.trialOf(which, r, kinds)
		if len(r.Convergence) == 0 && which.original() { // It names no fault that took place, as when the store runs alone.
			t.items = h.ground.forSeed(which.Seed).plan(which.Seed, h.budget).items
		}
		// The parts of f030d107 have no Beyond. But only a plan that fails beyond the budget is tried again in parts.
		if _, divided := slices.BinarySearch(keys, id{Seed: which.Seed, Part: 1}.key()); divided && which.original() && t.Beyond == "" {
			t.Beyond = "as the build of the parts judged it"
		}
		h.count(t, &r.Result)
	}
	for _, seed := range h.options.Seeds {
		if !h.known[id{Seed: seed}] {
			return fmt.Errorf("no part has seed %d: one of them was changed", seed)
		}
	}
	maps.DeleteFunc(h.known, func(which id, _ bool) bool { return !which.original() }) // This build's plans may have no such follow-ups.
	return context.Cause(ctx)
}

// parseKey is the reverse of id.key.
func parseKey(key string) (i id, ok bool) {
	_, _ = fmt.Sscanf(key, "%d/%d/%d/%d", &i.Seed, &i.Variation, &i.Part, &i.Alone) // That of a seed's own plan ends early.
	return i, i.key() == key
}

// addedStep matches the names that plan.add gives, with the kind, and with the suffix of an item's later steps. Stored results have
// nothing else about their plans.
var addedStep = regexp.MustCompile(`^(?:hunt-)*(.+)-\d+((?:` + endOf + `|` + thenOf + `)*)$`)

// itemsByName has an item of each kind of fault and operation, by the kind as it is written in the names of steps.
func itemsByName() map[string]item {
	items := map[string]item{}
	for _, k := range allFaultKinds() {
		items[inStepNames(k.name)] = item{kind: k.name, entry: entry{class: k.takes}}
	}
	for _, o := range operations {
		items[inStepNames(o.name)] = item{kind: o.name, entry: entry{class: o.takes}}
	}
	return items
}

// trialOf returns a trial with the faults and operations that a result names. It has no scenario, and cannot run.
func (g *Ground) trialOf(which id, r *partResult, kinds map[string]item) *Trial {
	t := &Trial{Seed: which.Seed, Beyond: r.Beyond, id: which}
	steps := slices.Concat(slices.Sorted(maps.Keys(r.Convergence)), slices.Sorted(maps.Keys(r.Failed)))
	if f := r.Finding; f != nil && f.Class == Step && !slices.Contains(steps, f.reported().Subject) {
		steps = append(steps, f.reported().Subject)
	}
	for _, step := range steps {
		m := addedStep.FindStringSubmatch(step)
		if m == nil || slices.ContainsFunc(g.scenario.Spec.Steps, func(own format.Step) bool { return own.Name == step }) {
			continue
		}
		if i, known := kinds[m[1]]; known {
			if i.step, t.added = step, append(t.added, step); m[2] == "" {
				t.items = append(t.items, i)
			}
		}
	}
	return t
}

// noteOtherBuild says what the merge has left out.
func (o *Outcome) noteOtherBuild() {
	split := o.options.Split
	notes := split.BuildNotes()
	if !slices.ContainsFunc(o.Hunt.parts.Keys(), isOfCalmRun) { // Such builds left variations to the merge.
		const text = "not tried: variations of promising plans, because the parts are of another build"
		notes = append(notes, skipped("variations-untried", "", text))
	}
	o.Notes = append(notes, slices.DeleteFunc(o.Notes, func(n reports.Note) bool {
		return n.Code == notes[0].Code || n.Code == "end-state-compared" // The drill has the first too. Results do not say whether they were compared.
	})...)
	for _, f := range o.Findings {
		if f.group != nil {
			f.Remarks = append(f.Remarks, "not shrunk: run this command with the build that found it ("+split.Build()+")")
		}
	}
}
