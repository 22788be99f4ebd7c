package drill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/causes/patches"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// Fix is a change that has helped a workload in trials, and has made nothing worse.
type Fix struct {
	Workload string `json:"workload"`
	// Object and Field say where the change is. Text describes it, and Patch is its YAML.
	Object reports.Ref `json:"object"`
	Field  string      `json:"field"`
	Text   string      `json:"text"`
	Patch  string      `json:"patch"`
	// Caveat is a condition that no simulation can check.
	Caveat string `json:"caveat,omitempty"`
	// Before and After are the results of the kind of trial Trial, in words.
	Trial  string `json:"trial"`
	Before string `json:"before"`
	After  string `json:"after"`
	// Remains lists the kinds of trials in which the cause still does harm.
	Remains []string `json:"remains,omitempty"`
}

// CheckPatchFolder returns the error with which WritePatches would refuse a folder. Commands call it before a drill.
func CheckPatchFolder(folder string) error { return patches.CheckFolder(folder) }

// WritePatches adds the fixes to the kustomize component in a folder. It overwrites no file that it has not written.
func (r *Result) WritePatches(folder string) error {
	if !r.triedFixes {
		return errors.New("no patches were written: changes are tried only after all trials have run in this build")
	}
	err := patches.Write(folder, r.patches)
	if err == nil {
		r.patchFolder = folder
	}
	return err
}

// mostRounds limits how often trials are repeated. The first round tries a change for every cause, and usually decides all.
const mostRounds = 5

// tryFixes sets the fixes of a drill's causes. Each round includes the changes that have helped before, so that all work together.
func (d *drill) tryFixes(ctx context.Context) error {
	d.result.triedFixes = true
	var open []*remedy
	for _, c := range d.result.Causes {
		if !c.Accepted {
			open = append(open, remediesFor(c, d)...)
		}
	}
	if len(open) == 0 {
		return nil
	}
	var lists []*[]patches.Patch
	for _, r := range open {
		lists = append(lists, &r.candidates)
	}
	objects, err := planning.ContentsOf(d.scenario)
	if err != nil {
		return fmt.Errorf("try changes: %w", err)
	}
	patches.AdaptEach(objects, lists...)
	for rounds := 0; ; rounds++ {
		if open = slices.DeleteFunc(open, func(r *remedy) bool { return len(r.candidates) == 0 }); len(open) == 0 || rounds == mostRounds {
			break
		}
		r := round{before: d, remedies: slices.DeleteFunc(slices.Clone(open), func(r *remedy) bool { return r.alone })}
		if len(r.remedies) == 0 {
			r.remedies = open[:1]
		}
		if err := r.run(batch.InStage(ctx, fmt.Sprintf("fixes, round %d of at most %d", rounds+1, mostRounds))); err != nil {
			return fmt.Errorf("try changes: %w", err)
		}
		r.decide()
	}
	for _, r := range open {
		r.cause.NoFix = cmp.Or(r.cause.NoFix, "not all changes were tried for "+r.weakness.workload.Name+"; drill again once the other causes are fixed")
	}
	return nil
}

// round is a drill with the first candidate of each remedy.
type round struct {
	before, after *drill
	remedies      []*remedy
	// refusal says why the changes could not be applied. after is nil then.
	refusal error
}

func withPatch(all []patches.Patch, p patches.Patch) []patches.Patch {
	if slices.ContainsFunc(all, func(other patches.Patch) bool { return other.Target == p.Target && other.YAML() == p.YAML() }) {
		return all
	}
	return append(all, p)
}

func (r *round) run(ctx context.Context) error {
	all := slices.Clone(r.before.result.patches)
	for _, m := range r.remedies {
		all = withPatch(all, m.candidates[0])
	}
	objects, err := planning.ContentsOf(r.before.scenario)
	if err != nil {
		return err
	}
	s, err := patches.Apply(objects, all)
	if r.refusal = err; s == nil {
		return nil
	}
	o := r.before.options.sameTrials()
	o.Progress = r.before.options.Progress
	if r.after, err = newDrill(s, o); err != nil {
		return err
	}
	r.after.enlarged, r.after.secondNodes = r.before.enlarged, r.before.secondNodes
	if err := r.after.survey(ctx); err != nil || r.after.result.NotReady != nil || len(r.newFindings()) > 0 {
		return err
	}
	r.after.keepAffected(r.remedies)
	err = r.after.try(ctx, nil)
	r.before.result.FixTrials += r.after.result.Trials
	return err
}

// newFindings returns the findings of runs that only the round has.
func (r *round) newFindings() []*reports.Tallied {
	return slices.DeleteFunc(slices.Clone(r.after.tally.Findings), func(f *reports.Tallied) bool {
		baseline := r.before.options.Baseline
		known := hasLike(r.before.tally.Findings, f) || r.before.result.wasThereAtFirst(&f.Finding)
		return known || baseline != nil && hasLike(baseline.Findings, f) || r.wasImported(f)
	})
}

// wasImported reports whether a finding is about the spec of an imported workload that has rolled out. A run checks that spec only once it
// has changed, so the flaw is not the change's.
func (r *round) wasImported(f *reports.Tallied) bool {
	if !r.after.isImported() || r.after.inventory == nil || f.Source != reports.SourceObject || len(f.Objects) == 0 {
		return false
	}
	w := r.after.inventory.find(f.Objects[0])
	return w != nil && w.Wanted == 0 && api.ResourceOf(w.object).IsReady(w.object) && !keepsDying(&f.Finding)
}

// damage is something that a round has made worse. workload is empty if it is about none in particular.
type damage struct{ workload, text string }

func (r *round) damages() (all []damage) {
	if r.refusal != nil {
		return []damage{{text: r.refusal.Error()}}
	}
	for _, f := range r.newFindings() {
		found := damage{text: firstSentence(f.String())}
		for _, ref := range append(slices.Clone(f.Objects), api.Deref(f.Cause, reports.RootCause{}).Object) {
			if w := r.before.inventory.find(ref); w != nil {
				found.workload = w.Name
			}
		}
		all = append(all, found)
	}
	if slices.ContainsFunc(all, func(d damage) bool { return d.workload != "" }) { // The others are about its pods.
		all = slices.DeleteFunc(all, func(d damage) bool { return d.workload == "" })
	}
	if r.after.inventory == nil {
		return all
	}
	for _, old := range r.before.result.Workloads {
		if now := r.after.inventory.find(old.ref); len(all) == 0 && old.autoscaler == "" && !old.belongsToNodes() && (now == nil || now.Replicas < old.Replicas) {
			all = append(all, damage{old.Name, old.Name + " has fewer ready replicas"})
		}
	}
	for i := range r.after.observed {
		if w := &r.after.observed[i]; r.isNew(w) {
			all = append(all, damage{w.workload.Name, effectOf(w, w.workload.Name)})
		}
	}
	return all
}

// isNew reports whether the changes have caused a weakness.
func (r *round) isNew(w *weakness) bool {
	if w.harm == HarmInterrupted { // No change shortens a hook. Pods that are spread, or can be evicted at all, only show that it is missing.
		return false
	}
	name := w.workload.Name
	changed := slices.ContainsFunc(r.remedies, func(m *remedy) bool {
		return m.weakness.workload.Name == name && (m.candidates[0].Moves || m.cause.kind == CauseBudget && w.kind == CauseEvictedTogether)
	})
	// New templates make the scheduler draw other nodes, also for pods whose rules are the same.
	if !changed && (w.kind == CauseTogether || w.kind == CauseMajority || w.kind == CauseEvictedTogether) {
		return false
	}
	return !slices.ContainsFunc(r.before.observed, func(old weakness) bool {
		sameTrial := old.outcome.Trial == w.outcome.Trial
		if old.workload.Name != name { // Chance decides which pods go without room, or are on a node that becomes NotReady.
			return sameTrial && old.root == w.root && (w.kind == CauseNoRoom || w.isCollateral())
		}
		milder := old.harm.includes(w.harm) || w.harm == HarmDegraded && old.harm == HarmOutage && w.kind == CauseMajority
		return w.warns && (old.kind == w.kind || sameTrial && !old.warns) || sameTrial && milder && (old.kind == w.kind || w.kind == CauseMajority)
	})
}

// suspects returns the remedies that may have done some damage: those of its workload, or else those that move pods, or else all.
func (r *round) suspects(d damage) []*remedy {
	all := r.remedies
	for _, is := range []func(*remedy) bool{
		func(m *remedy) bool {
			return m.weakness.workload.Name == d.workload && m.weakness.harm != HarmInterrupted
		},
		func(m *remedy) bool { return m.candidates[0].Moves },
		func(m *remedy) bool { return m.weakness.workload.Name == d.workload },
	} {
		if some := slices.DeleteFunc(slices.Clone(all), func(m *remedy) bool { return !is(m) }); len(some) > 0 {
			all = some
		}
	}
	return all
}

// decide keeps the candidates that have helped, and drops those that have not or have done damage.
func (r *round) decide() {
	guilty, doubtful, damaged := map[*remedy]string{}, map[*remedy]bool{}, map[string]bool{}
	for _, d := range r.damages() {
		suspects := r.suspects(d)
		for _, m := range suspects {
			if damaged[m.weakness.workload.Name], doubtful[m] = true, true; len(suspects) == 1 {
				guilty[m] = cmp.Or(guilty[m], "with it, "+d.text)
			}
		}
	}
	for _, m := range r.remedies {
		switch {
		case guilty[m] != "":
			m.reject(guilty[m])
		case doubtful[m]:
			m.alone = len(guilty) == 0
		case r.after != nil && r.after.result.Trials > 0 && !damaged[m.weakness.workload.Name]:
			r.measure(m)
		}
	}
}

func (r *remedy) reject(why string) {
	r.cause.tried = appendNew(r.cause.tried, r.weakness.workload)
	if r.candidates, r.alone = r.candidates[1:], false; len(r.candidates) == 0 {
		r.cause.NoFix = cmp.Or(r.cause.NoFix, fmt.Sprintf("no change that was tried helps %s: %s", r.weakness.workload.Name, why))
	}
}

// measure keeps a candidate if the weakness is gone from its kind of trial.
func (r *round) measure(m *remedy) {
	w, trial, p := m.weakness, m.weakness.outcome.Trial, m.candidates[0]
	var remains []string
	for _, now := range r.after.observed {
		if now.workload.Name == w.workload.Name && (now.kind == w.kind || now.kind == CauseMajority && w.kind == CauseTogether) {
			remains = appendNew(remains, now.outcome.Trial)
		}
	}
	victims := victimsOf(r.after.cluster.Trials, w.workload.Name, trialKinds[trial])
	if len(victims) == 0 || slices.Contains(remains, trial) {
		m.reject(eventOf(w.outcome) + " still harms it")
		return
	}
	worst := slices.MaxFunc(victims, compareVictims)
	if m.cause.measured == nil {
		m.cause.measured = &measuredFix{weakness: w, after: r.after.result.courses[courseOf(&worst.Outcome, worst.Workload)]}
	}
	m.cause.tried = appendNew(m.cause.tried, w.workload)
	m.cause.Fixes = append(m.cause.Fixes, Fix{
		Workload: w.workload.Name, Object: p.Target, Field: p.Field, Text: p.Text, Patch: p.YAML(), Caveat: p.Caveat, Remains: remains,
		Trial: trial, Before: figureOf(w.kind, w.outcome, w.workload.Replicas), After: figureOf(w.kind, &worst.Outcome, worst.Replicas),
	})
	if w.harm == HarmInterrupted {
		m.cause.Fixes[len(m.cause.Fixes)-1].After = strconv.Itoa(worst.Outcome.avoidable.by(w.kind))
	}
	m.candidates, r.before.result.patches = nil, withPatch(r.before.result.patches, p)
}

// results returns both results as a sentence.
func (f *Fix) results() string {
	text := fmt.Sprintf("%s: without the change, %s; with it, %s", f.Trial, f.Before, f.After)
	if len(f.Remains) > 0 {
		text += "; not enough for the " + strings.Join(f.Remains, " and the ")
	}
	return text
}

// action returns the change with its caveat.
func (f *Fix) action() string { return strings.TrimSuffix(f.Text+"; "+f.Caveat, "; ") }
