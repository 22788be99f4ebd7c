package drill

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/manifests/lint"
)

// causeOf returns the cause of a finding, or nil if a run has made that.
func (r *Result) causeOf(f *reports.Tallied) *Cause {
	for _, c := range r.Causes {
		if f.Cause != nil && f.Cause.Subject == c.ID && !c.Warning && c.Accepted == (f.Excuse != "") {
			return c
		}
	}
	return nil
}

// rank orders the findings: what is broken without any fault, the causes, and the other findings of runs.
func (r *Result) rank(f *reports.Tallied) int {
	switch {
	case f.Source == reports.SourcePromise || isHarmOfChange(f) || r.wasThereAtFirst(&f.Finding):
		return 0
	case r.causeOf(f) != nil:
		return 1
	}
	return 2
}

// sheetFindings returns the findings that have no excuse.
func (r *Result) sheetFindings() (all []sheet.Finding) {
	for _, f := range r.Findings {
		switch c := r.causeOf(f); {
		case f.Excuse != "", c == nil && r.wasThereAtFirst(&f.Finding):
		case f.Code == CodeDestroyed:
			all = append(all, lossOnSheet(f))
		case lint.IsCode(f.Code):
			all = append(all, mistakeOnSheet(f))
		case f.Reason == reasonBlocked:
			all = append(all, blockedOnSheet(f))
		case f.Code == CodeServiceCutOff && f.Cause != nil && f.Cause.Origin != nil:
			facts := []sheet.Fact{{Label: sheet.NotTried, Text: f.Cause.Origin.Advice}, {Label: "not accepted", Text: r.reasons[f]}}
			found := sheet.Finding{Text: f.Cause.Text, Place: f.Place.String(), Facts: facts}
			if len(all) > 0 || r.PartlyReady != nil { // The first line has the effect of the first.
				found.Text += "; " + f.Message
			}
			all = append(all, found)
		case c == nil:
			seen := sheet.Fact{Label: "seen", Text: strings.Join(f.Details, "; ")}
			all = append(all, sheet.Finding{Text: f.String(), Place: f.Place.String(), Facts: []sheet.Fact{seen}})
		default:
			found := sheet.Finding{Text: c.Text, Facts: append(factsOf(c), sheet.Fact{Label: "not accepted", Text: c.Acceptance}), Details: c.Effects}
			found.Place = f.Place.String()
			if len(all) > 0 || r.PartlyReady != nil { // The first line has the effect of the first.
				found.Text += "; " + shortEffect(c)
			}
			if len(c.Workloads) > 2 {
				found.Affects = c.Workloads
			}
			all = append(all, found)
		}
	}
	return all
}

// shortEffect is Cause.Effect for a place after Cause.Text.
func shortEffect(c *Cause) string {
	if len(c.Workloads) != 1 || slices.Contains([]CauseKind{CauseSingleNode, CauseSingleZone, CauseBudget, CauseLockOut}, c.Kind) {
		return c.Effect
	}
	return strings.Replace(c.Effect, c.Workloads[0], "it", 1)
}

// factsOf says what to do about a cause, and what was seen.
func factsOf(c *Cause) (facts []sheet.Fact) {
	add := func(label, text string) {
		if text != "" {
			facts = append(facts, sheet.Fact{Label: label, Text: text})
		}
	}
	if len(c.Fixes) > 0 {
		add("change", changeOf(c))
		add("check first", c.Fixes[0].Caveat)
	}
	add("no patch", c.NoFix)
	add(sheet.NotTried, c.Advice)
	add("needed by", abridge(c.Dependents))
	add("reported", c.Reason)
	add("before the change", c.Before)
	add("seen in", c.SeenIn)
	return facts
}

// seenIn returns Cause.SeenIn.
func seenIn(c *Cause) string {
	first := c.weaknesses[0].outcome
	trials := []string{first.Trial}
	for _, w := range c.weaknesses {
		trials = appendNew(trials, w.outcome.Trial)
	}
	if first.Trial != rollOut {
		trials[0] += " (" + first.Target + ")"
	}
	if first.LostRequests > 0 {
		trials[0] += " with " + units.Grouped(int64(first.LostRequests)) + " requests lost"
	}
	return strings.Join(trials, ", ")
}

// changeOf describes the first fix of a cause with its results, and says whom it is for unless that is all its workloads.
func changeOf(c *Cause) string {
	first, text := &c.Fixes[0], c.Fixes[0].Text
	if slices.ContainsFunc(c.Fixes, func(f Fix) bool { return f.Text != first.Text }) {
		text += ", or similar"
	}
	switch n := len(c.Fixes); {
	case n == len(c.Workloads):
	case n == 1:
		text += " (for " + first.Workload + ")"
	default:
		text += fmt.Sprintf(" (for %d of them)", n)
	}
	return text + ". Tried in the " + first.results()
}

// detailsOf has the worst effect on each workload in each kind of trial.
func detailsOf(c *Cause) (all []string) {
	seen := map[trialID]bool{}
	for _, w := range c.weaknesses {
		if id := (trialID{w.outcome.Trial, w.workload.Name}); !seen[id] {
			seen[id], all = true, append(all, fmt.Sprintf("%s (%s)", effectOf(&w, w.workload.Name), w.outcome.Target))
		}
	}
	return all
}

// warningOf is the message of the note about a cause that only warns.
func warningOf(c *Cause) string {
	if len(c.Fixes) > 0 {
		return c.Text + "; " + changeOf(c)
	}
	text := c.Text + "; " + shortEffect(c)
	switch {
	case c.NoFix != "":
		text += "; " + c.NoFix
	case c.Advice != "":
		text += "; " + sheet.NotTried + ": " + c.Advice
	}
	return text
}

// fixSection has every fix with its patch.
func (r *Result) fixSection() sheet.Section {
	s := sheet.Section{Title: "Changes that have helped", Shown: sheet.Folded}
	var documents []string
	for _, c := range r.Causes {
		for _, f := range c.Fixes {
			s.Lines, documents = append(s.Lines, sheet.Line{Text: f.Workload + ": " + f.action(), Details: []string{f.results()}}), appendNew(documents, f.Patch)
		}
	}
	s.Code = strings.TrimSpace(strings.Join(documents, "---\n"))
	return s
}

// beforeInWords returns Before for a place without the table's header.
func (o Outcome) beforeInWords() string {
	if serving, recovery, ok := strings.Cut(o.Before, ", "); ok {
		return serving + " replicas served at worst; recovery: " + recovery
	}
	return o.Before
}

// repeatsACause reports whether a note of a run is about a budget that has blocked a trial.
func (r *Result) repeatsACause(n reports.Note) bool {
	return len(n.Objects) > 0 && n.Objects[0].Kind == api.PodDisruptionBudgets.Kind && slices.ContainsFunc(r.Findings, func(f *reports.Tallied) bool {
		return f.Code == CodeDrainBlocked && slices.Contains(f.Objects, n.Objects[0])
	})
}
