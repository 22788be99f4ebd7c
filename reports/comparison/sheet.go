package comparison

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// Sheet returns the comparison for people, without charts.
func (d *Document) Sheet() *sheet.Sheet { return viewOf(d).sheet(false) }

// Page returns the Sheet with charts.
func (d *Document) Page() *sheet.Sheet { return viewOf(d).sheet(true) }

// view lays a document out as a sheet.
type view struct{ prose }

func viewOf(d *Document) view { return view{prose{d}} }

func (d view) sheet(drawn bool) *sheet.Sheet {
	if d.varied() {
		return pointsOf(d.Document).sheet(drawn)
	}
	s := &sheet.Sheet{Status: d.status(), Subject: units.Count(len(d.Scenarios), "scenario"), Reason: d.score(), Digest: d.Outcome}
	s.Extent = d.extent()
	if len(d.Scenarios) == 1 {
		s.Subject = d.Scenarios[0].Name
		summary := d.summary(s.Subject)
		s.Reason, s.Also = summary[0], summary[1:]
	} else if d.Partial == "" {
		each := sheet.Section{Shown: sheet.EvenQuiet}
		for _, x := range d.Scenarios {
			each.Lines = append(each.Lines, sheet.Line{Text: d.prefix(x.Name) + d.headline(x.Name)})
		}
		s.Sections = append(s.Sections, each)
	}
	if d.Partial != "" {
		s.Reason, s.Also = d.Partial, nil
	}
	if d.addCloseness(s); d.Partial == "" && d.Decided() {
		s.Sections = append(s.Sections, sheet.Section{Shown: sheet.EvenQuiet, Lines: d.next()}) // It must not be lost below the tables.
	}
	s.Sections = append(s.Sections, sheet.Section{Lines: sheet.Lines(d.experiments()...)})
	for _, x := range d.Scenarios {
		s.Findings = append(s.Findings, d.findings(x.Name)...)
		s.Harms = append(s.Harms, d.harms(x.Name)...)
		s.Sections = append(s.Sections, d.sections(x.Name, drawn)...)
	}
	s.Sections = append(s.Sections, d.host().shown(sheet.Verbose), d.method().shown(sheet.Verbose))
	wording.AddNotes(s, d.notes()...)
	s.Next = append(s.Next, d.separation()...)
	return s
}

// CodeDifferInBoth is the code of the note that two candidates differ in both order and placement. Its Subject, unless that is empty, is
// the command of a comparison that separates the two.
const CodeDifferInBoth reports.Code = "differ-in-both"

func (d view) separation() []sheet.Fact {
	for _, n := range d.notes() {
		if n.Code == CodeDifferInBoth && n.Subject != "" {
			return []sheet.Fact{{Label: "to separate order and placement", Text: n.Subject, Command: true}}
		}
	}
	return nil
}

func (d view) extent() string {
	return units.Count(len(d.named()), d.noun()) + ", " + units.SeedRanges(d.Seeds)
}

func (d view) status() sheet.Status {
	switch {
	case d.Partial != "":
		return sheet.Undecided
	case d.Decided():
		return sheet.Done
	case (&reports.Summary{Tallies: d.Tallies()}).Verdict() == reports.Failed:
		return sheet.Failed
	}
	return sheet.Undecided
}

// prefix begins a sentence about one of several scenarios.
func (d prose) prefix(scenario string) string {
	if len(d.Scenarios) == 1 {
		return ""
	}
	return scenario + ": "
}

// next says how to get a winner if there is none, or that the differences are too small to matter.
func (d view) next() (small []sheet.Line) {
	if len(d.candidates()) == 1 {
		return sheet.Lines("next: name another " + d.noun() + " to compare it with")
	}
	for _, x := range d.Scenarios {
		if d.leadersAreEqual(x.Name) || d.unfit(x.Name) > 0 {
			continue
		}
		for _, rival := range d.rivals(x.Name) {
			v := d.pair(x.Name, d.Deciding(x.Name).Name, d.eligible(x.Name)[0], rival)
			if d.samples[x.Name].exact || v.Decision != Undecided || v.Excluded == reports.CodeRealProgram || v.isBlurred() {
				continue
			}
			if m := d.Deciding(x.Name); m.isNegligible(&v) {
				small = append(small, sheet.Line{Text: d.prefix(x.Name) + m.tooSmall(&v)})
				continue
			}
			text := fmt.Sprintf("--seeds 1-%d", max(2*len(d.Seeds), leastSeeds))
			if why := d.Hopeless(); why != "" {
				text += ", because " + why
			}
			return sheet.Lines("hint: " + text)
		}
	}
	return small[:min(len(small), 1)]
}

// leadersAreEqual reports whether the first candidate has a rival with the same value for every seed. More seeds then give no winner.
func (d view) leadersAreEqual(scenario string) bool {
	return slices.ContainsFunc(d.rivals(scenario), func(rival string) bool {
		v := d.pair(scenario, d.Deciding(scenario).Name, d.eligible(scenario)[0], rival)
		return v.Decision == Equal && v.Even == v.Pairs
	})
}

// findings says why candidates cannot win. Those whose runs fail in the same way share a finding.
func (d view) findings(scenario string) []sheet.Finding {
	var failing, others []sheet.Finding
	var groups [][]string
	for _, s := range d.candidates() {
		if all := d.tally(scenario, s).Findings; len(all) > 0 {
			if i := slices.IndexFunc(groups, func(g []string) bool { return failAlike(all, d.tally(scenario, g[0]).Findings) }); i >= 0 {
				groups[i] = append(groups[i], s)
			} else {
				groups = append(groups, []string{s})
			}
		} else if why := d.whyExcluded(scenario, s); why != "" {
			others = append(others, sheet.Finding{Text: d.prefix(scenario) + s + " cannot win: it " + why})
		} else if measured := d.Ranked(scenario); len(measured) > 0 && !slices.Contains(measured, s) {
			text := d.prefix(scenario) + s + " cannot win: not all of its runs have measured " + d.Deciding(scenario).Title
			others = append(others, sheet.Finding{Text: text})
		}
	}
	for _, names := range groups {
		failing = append(failing, d.failureOf(scenario, names))
	}
	return append(failing, others...)
}

// failAlike reports whether each finding of one candidate is also a finding of the other.
func failAlike(a, b []*reports.Tallied) bool {
	keys := func(all []*reports.Tallied) map[reports.Key]bool {
		set := map[reports.Key]bool{}
		for _, f := range all {
			set[f.Key()] = true
		}
		return set
	}
	return maps.Equal(keys(a), keys(b))
}

func (d view) failureOf(scenario string, candidates []string) sheet.Finding {
	f := sheet.Finding{Text: d.prefix(scenario) + candidates[0] + " cannot win: it " + d.fails(scenario, candidates[0])}
	if len(candidates) > 1 {
		f.Text, f.Affects = d.prefix(scenario)+units.Count(len(candidates),
			d.noun())+" cannot win: their runs fail in the same way", candidates
	}
	first := d.tally(scenario, candidates[0]).Findings
	for i, x := range first {
		sameCause := func(y *reports.Tallied) bool {
			return x.Cause != nil && y.Cause != nil && x.Cause.Key() == y.Cause.Key()
		}
		if !slices.ContainsFunc(first[:i], sameCause) {
			f.Facts = append(f.Facts, sheet.Fact{Label: units.SeedRanges(x.Seeds[:1]), Text: x.Finding.String()})
		}
	}
	if len(d.eligible(scenario)) == 0 {
		advice := "correct the " + d.noun() + ", or the scenario if that fails with any " + d.noun()
		f.Facts = slices.Insert(f.Facts, 1, sheet.Fact{Label: sheet.NotTried, Text: advice})
	}
	f.Facts = append(f.Facts, sheet.Repeat(first[0].Repeat))
	for _, s := range candidates {
		for _, x := range d.tally(scenario, s).Findings {
			f.Details = append(append(f.Details, fmt.Sprintf("%s, %s: %s", s, units.SeedRanges(x.Seeds), x.Finding)), x.Details...)
		}
	}
	return f
}

// codeManyPairs is the code of the note that a lead is too small for the number of candidates.
const codeManyPairs reports.Code = "many-pairs"

// notes returns the notes of all scenarios. One that only some scenarios have begins with their names.
func (d view) notes() []reports.Note {
	var all sharedNotes
	for _, x := range d.Scenarios {
		all.add(x.Name, d.runNotes(x.Name)...)
		for _, s := range d.candidates() {
			if text := d.sameBehaviorNote(x.Name, s); text != "" {
				all.add(x.Name, reports.Note{Code: CodeNoDifference, Message: text})
			}
		}
		if order := d.eligible(x.Name); len(order) > 1 {
			m := d.Deciding(x.Name)
			if v := d.pair(x.Name, m.Name, order[0], d.opponent(x.Name, order)); v.lostByCorrection() && !m.isNegligible(&v) {
				text := fmt.Sprintf("with %s, the lead of %s may be chance: run at least %d seeds",
					units.Count(len(d.Ranked(x.Name)), d.noun()), order[0], 2*len(d.Seeds))
				all.add(x.Name, reports.Note{Code: codeManyPairs, Message: text})
			}
		}
	}
	return all.named(len(d.Scenarios))
}

// runNotes returns the notes of a scenario's runs. One that only some candidates have begins with their names.
func (d prose) runNotes(scenario string) []reports.Note {
	var all sharedNotes
	for _, s := range d.candidates() {
		all.add(s, d.tally(scenario, s).Notes...)
		if f := d.figuresOf(scenario, s); f != nil {
			all.add(s, QueueGrowsNote(f.QueueGrows)...)
		}
	}
	return append(d.idleNotes(scenario), all.named(len(d.candidates()))...)
}

// sharedNotes has each note once, with the candidates or scenarios that have it.
type sharedNotes struct {
	notes  []reports.Note
	owners map[string][]string // by message
}

func (s *sharedNotes) add(owner string, notes ...reports.Note) {
	if s.owners == nil {
		s.owners = map[string][]string{}
	}
	for _, n := range notes {
		if s.owners[n.Message] == nil {
			s.notes = append(s.notes, n)
		}
		s.owners[n.Message] = append(s.owners[n.Message], owner)
	}
}

// named returns the notes. Those with fewer than a number of owners name them.
func (s *sharedNotes) named(owners int) (all []reports.Note) {
	for _, n := range s.notes {
		if names := s.owners[n.Message]; len(names) < owners {
			n.Message = strings.Join(names, ", ") + ": " + n.Message
		}
		all = append(all, n)
	}
	return all
}
