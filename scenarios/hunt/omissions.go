package hunt

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
)

// Omissions says what the hunt does not check or try, one sentence each. Its verdict says nothing about these.
func (h *Hunt) Omissions() (sentences []string) {
	for _, n := range h.notes() {
		sentences = append(sentences, n.Message)
	}
	return sentences
}

// notes returns the omissions.
func (h *Hunt) notes() (notes []reports.Note) {
	g, spec := h.ground, &h.ground.Scenario.Spec
	note := func(kind reports.NoteKind, code reports.Code, what string, names []string) {
		if len(names) > 0 {
			notes = append(notes, reports.Note{Kind: kind, Code: code, Message: what + ": " + plans.Quoted(names)})
		}
	}
	var passing, afterwards []string
	for i := range spec.Expect {
		switch e := &spec.Expect[i]; {
		case g.Ignores(e.Name), e.OutsideFaults != nil:
		case g.Passing[e.Eventually]:
			passing = append(passing, timeline.NameOf(e))
		case e.Stable > 0 && !g.Application: // Otherwise the user has not written it.
			afterwards = append(afterwards, timeline.NameOf(e))
		}
	}
	note(reports.Accepted, "hunt-ignores", "not checked (spec.hunt.ignore)", spec.Hunt.Ignore)
	note(reports.Accepted, "hunt-accepts-unready", "may stay unready (spec.hunt.acceptUnready)", spec.Hunt.AcceptUnready)
	note(reports.Skipped, "passing-states-unchecked", "brief states are not checked", passing)
	note(reports.Skipped, "stability-unchecked", "checked only after faults", afterwards)
	if len(spec.Measure) > 0 {
		notes = append(notes, findings.Skipped("measures-unchecked", "", "not checked: the bounds in spec.measure"))
	}
	if h.options.filters(findings.Expectation) {
		notes = append(notes, findings.Skipped("expectations-unchecked", "", "not checked: expectations, because --only leaves them out"))
	} else if !g.Application && len(spec.KeepServing) == 0 && len(g.Workloads) > 0 &&
		!slices.ContainsFunc(spec.Expect, g.JudgesAvailability) {
		notes = append(notes, findings.Skipped("availability-unchecked", "", "not checked: availability during faults%s",
			whyAvailabilityIsUnchecked(g)))
	}
	note(reports.Skipped, "hunt-without", "not tried (spec.hunt.without)", spec.Hunt.Without)
	note(reports.Skipped, "hunt-faults", "only these faults and operations were tried (--faults, spec.hunt.faults)", spec.Hunt.Faults)
	if h.LeftOut > 0 {
		notes = append(notes, findings.Skipped("recovery-unchecked", "",
			"not checked: whether the cluster recovers in %s that ended with a finding which --only leaves out",
			units.Count(h.LeftOut, "run")))
	}
	return slices.Concat(h.excused.notes(), h.notesOfVanished(), notes, h.controllerNotes(), h.serviceNotes(), h.programNotes(),
		h.judgedNotes(),
		g.NamedNotes(h.budget), h.budgetNotes(), h.trialNotes(), h.pauseNotes(), neverDrawn())
}

// neverDrawn returns a note about the actions that are missing from all hunts because they destroy data.
func neverDrawn() []reports.Note {
	var names []string
	for _, a := range fault.Actions() {
		if a.LosesData {
			names = append(names, a.String())
		}
	}
	return []reports.Note{findings.Skipped("faults-never-drawn", "", "never tried: faults that destroy data (%s)",
		strings.Join(names, ", "))}
}

// whyAvailabilityIsUnchecked returns the end of a sentence for a scenario in which no expectation judges availability.
func whyAvailabilityIsUnchecked(g *plans.Ground) string {
	for _, e := range g.Scenario.Spec.Expect {
		switch {
		case e.Always+e.Never == "":
		case g.Ignores(e.Name):
			return ", because spec.hunt.ignore names the expectation; use fauxkube drill"
		case e.OutsideFaults != nil:
			return ", because outsideFaults leaves that time out; add spec.keepServing, or use fauxkube drill"
		}
	}
	return "; add an always expectation, or use fauxkube drill"
}

// budgetNotes names the faults for which the budget has no room.
func (h *Hunt) budgetNotes() (notes []reports.Note) {
	g := h.ground
	if len(g.Zones) > 0 && h.budget.Zones == 0 {
		notes = append(notes, findings.Skipped("outside-budget", "zones",
			"need not be survived: the loss of a zone; --budget zones=1 requires it"))
	}
	if g.SparesHosts() {
		notes = append(notes, findings.Skipped("external-control-plane", "",
			"not tried: faults of the control plane, because it is external"))
	} else if h.budget.Hosts < 0 && len(g.Hosts) < 3 && !g.HitsOnlyWorkers() {
		notes = append(notes, findings.Skipped("outside-budget", "hosts",
			"need not be survived: the loss of a control-plane host, since there are fewer than three; --budget hosts=1 requires it"))
	}
	if len(g.Joining) > 0 {
		notes = append(notes, findings.Skipped("joining-nodes", "",
			"not tried: drains, taints and zone outages of the %s that joined after the start", units.Count(len(g.Joining), "node")))
	}
	if !g.StoreAlone && h.Tried > 0 && h.budget.Nodes > 0 && !h.tookNode && len(g.Scenario.Spec.Hunt.Faults) == 0 {
		notes = append(notes, findings.Skipped("no-node-lost", "", "not tried: the loss of a node; none had a fault in any run"))
	}
	if share := g.ExhaustedPercent(h.budget); share >= 25 {
		notes = append(notes, findings.Skipped("budget-exhausted", "",
			"the scenario's own faults use up the fault limit for nodes during %d %% of its time, when no other node may fail; "+
				"--budget nodes=%d allows more", share, h.budget.Nodes+1))
	}
	return notes
}

// unknownCheck counts the trials in which a check was not decided because of unknown losses. why is the first of their reasons by alphabet.
type unknownCheck struct {
	runs int
	why  string
}

// countOmissions counts what a trial could not do or judge.
func (h *Hunt) countOmissions(r *trials.Result) {
	h.countPauses(r)
	for _, name := range r.Unjudged {
		h.unjudged[name]++
	}
	for name, why := range r.Unknown { //sim:unordered each name has its own entry
		u := h.unknown[name]
		h.unknown[name] = unknownCheck{runs: u.runs + 1, why: min(cmp.Or(u.why, why), why)}
	}
	for _, step := range h.ground.Faults {
		if _, failed := r.Failed[step]; failed {
			h.missed[step]++
		}
	}
}

// trialNotes says what trials could not do or judge.
func (h *Hunt) trialNotes() (notes []reports.Note) {
	for _, name := range slices.Sorted(maps.Keys(h.unjudged)) {
		notes = append(notes, findings.Skipped(reports.CodeExpectationNeverCame, name,
			"not checked in %d of %d runs, in which the time between its steps never came: %q", h.unjudged[name], h.Tried, name))
	}
	for _, name := range slices.Sorted(maps.Keys(h.unknown)) {
		u := h.unknown[name]
		notes = append(notes, findings.Skipped(reports.CodeUnknownInput, name, "%q, in %d of %d runs: %s", name, u.runs, h.Tried, u.why))
	}
	for _, name := range slices.Sorted(maps.Keys(h.missed)) {
		notes = append(notes, findings.Skipped("fault-not-injected", name, "the fault of step %s could not be injected in %d of %d runs",
			name, h.missed[name], h.Tried))
	}
	for _, name := range slices.Sorted(maps.Keys(h.ignored)) {
		notes = append(notes, findings.Skipped("known-bug-ignored", name, "%d of %d runs ended with the ignored bug %s", h.ignored[name],
			h.Tried, name))
	}
	if h.repeats > 0 {
		notes = append(notes, findings.Skipped("drill-repeated", "",
			"not shown: %s of trials that the drill has too; they may hide others", units.Count(h.repeats, "finding")))
	}
	if untried := h.untried(); len(untried) > 0 {
		notes = append(notes, findings.Skipped("faults-untried", "",
			"not tried with these seeds: %s of faults, such as %s", units.Count(len(untried), "kind"),
			plans.Quoted(untried[:min(len(untried), 2)])))
	}
	for _, k := range h.Figures() {
		// Faults often find nothing to act on. Users must know only if an operation fails, or if a kind that they named never acts.
		fails, repeated := h.failsAlone[k.Kind]
		alone := ""
		if repeated && !fails {
			alone = " (but finished when repeated alone with more time)"
		}
		isAskedFor := plans.IsOperation(k.Kind) || (slices.Contains(h.ground.NamedKinds(), k.Kind) || plans.IsOfService(k.Kind)) &&
			k.Count == 0
		if k.Failed > 0 && k.Kind == timeline.Drain && alone == "" || isAskedFor && k.Failed > max(k.Count, 2) {
			notes = append(notes, findings.Skipped("disturbance-failed", k.Kind,
				"%s failed %d of %d times%s, as with seed %d: %s", k.Kind, k.Failed, k.Failed+k.Count, alone, k.FailedSeed,
				findings.ReasonOf(k.Reason)))
		}
	}
	return notes
}

// untried lists the kinds of faults that the scenario and the budget allow, and that have never taken place.
func (h *Hunt) untried() (names []string) {
	g := h.ground
	for _, k := range g.ServiceKinds() {
		if h.kinds[k.Name] == nil || h.kinds[k.Name].Count == 0 {
			names = append(names, k.Name)
		}
	}
	for _, k := range slices.Concat(g.FaultKinds(), plans.ExtraFaultKinds, plans.OutageKinds, plans.ControllerFaultKinds) {
		tookPlace := h.kinds[k.Name] != nil && h.kinds[k.Name].Count > 0
		if !tookPlace && g.Has(&k) && plans.NewLedger(g, h.budget).Take(k.Takes, "",
			timeline.Span{From: -plans.Recovery, To: -plans.Recovery}) && g.Applies(&k) {
			names = append(names, k.Name)
		}
	}
	return names
}
