package hunt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// Sheet returns the outcome for people. It names the files of the hunt but has no links, so that its page can be passed on alone.
func (o *Outcome) Sheet() *sheet.Sheet {
	s := o.sheet(false)
	if o.Hunt == nil {
		return s
	}
	s.Sections = append(s.Sections, sheet.Section{Title: "Earlier hunts", Shown: sheet.AsText, Lines: sheet.Lines(o.history()...)})
	if s.Status == sheet.Held {
		s.Next = append(s.Next, sheet.Fact{Label: "explored", Text: o.Hunt.explored()})
	}
	if o.stopsEarly() {
		s.Next = append(s.Next, sheet.Fact{Label: "stopped at the first finding", Text: "without --fail-fast, the hunt goes on from here"})
	}
	if o.PlanPath != "" {
		s.Next = append(s.Next, sheet.Fact{Label: "the run of this seed", Text: layout.Command("fauxkube", "run", o.PlanPath), Command: true})
	}
	if o.err != nil {
		s.Next = append(s.Next, sheet.Fact{Label: "not finished", Text: "the same command goes on from here, and explains what was found"})
	}
	s.Next = append(s.Next, sheet.Fact{Label: "HTML report", Text: o.PagePath, Command: true})
	return s
}

// sheet has links to the stories if it is for the hunt's folder.
func (o *Outcome) sheet(inFolder bool) *sheet.Sheet {
	if o.Hunt == nil && len(o.Findings) > 0 {
		s := wording.RunSheet(o.Survey)
		s.Lead(o.String())
		s.Digest = ""
		s.Next = append(s.Next, sheet.Fact{Label: "next", Text: "make it hold with fauxkube run, and then hunt again"})
		return s
	}
	p := o.Page()
	rows, stories := p.Findings, []string{}
	p.Findings = nil
	var places []string
	for i, f := range o.Findings {
		if f.drilled && f.Excuse == "" {
			continue
		}
		path := ""
		if !inFolder && f.Story != nil {
			path, rows[i].Story = f.Path+".html", ""
		}
		if p.Findings = append(p.Findings, rows[i]); f.Excuse == "" {
			stories, places = append(stories, path), append(places, f.Place.String())
		}
	}
	s := p.Sheet()
	for i := range s.Findings {
		s.Findings[i].Place = places[i]
		s.Findings[i].Facts = append(s.Findings[i].Facts, sheet.Fact{Label: "story", Text: stories[i], Command: true})
	}
	if s.Findings = slices.Concat(o.drillCauses, s.Findings); len(o.drillCauses) > 0 {
		s.Next = append(s.Next, sheet.Fact{Label: "the drill's details and fixes", Text: o.options.Commands.Drill, Command: true})
	}
	if o.Hunt != nil {
		for _, n := range o.Hunt.worstNotes() {
			s.Next = append(s.Next, sheet.Fact{Label: n.Subject, Text: n.Message})
		}
	}
	tally := o.Tally()
	s.Status, s.Notes = wording.Status((&reports.Summary{Tallies: []*reports.Tally{tally}}).Verdict()), nil
	s.Harms = o.harms(s.Status)
	if o.err != nil && s.Status == sheet.Held {
		s.Status = sheet.Undecided
	}
	o.summarize(s)
	if seeds := o.options.Seeds; len(seeds) > 0 {
		s.Extent = units.SeedRanges(seeds) + ": " + s.Extent
	}
	if o.Hunt != nil && o.Hunt.Varied > 0 {
		s.Notes = append(s.Notes, sheet.Note{Code: "follow-ups", Text: fmt.Sprintf("%d runs follow up on earlier seeds", o.Hunt.Varied)})
	}
	hasOwnLine := func(n reports.Note) bool { return n.Code == codeWorstOutage || n.Code == codeWorstLoss }
	wording.AddNotesOfVerdict(s, tally.Findings, slices.DeleteFunc(tally.Notes, hasOwnLine)...)
	return s
}

// harms returns those of the run without faults and of the drill, and what has broken without failing the hunt. The reason of a hunt that
// holds counts those findings, and names the outage.
func (o *Outcome) harms(status sheet.Status) (all []sheet.Harm) {
	if o.Survey != nil {
		for _, h := range wording.Harms(o.Survey) {
			h.Text, h.InReason = "without any added fault, "+h.Text, false
			all = append(all, h)
		}
	}
	for _, h := range o.drillHarms {
		isNamed := status == sheet.Held && o.Outage != "" && h.Severity == sheet.Outage || h.Text == o.drillReason
		h.Text, h.InReason = "in the drill, "+h.Text, isNamed
		all = append(all, h)
	}
	if status != sheet.Held {
		return all
	}
	if h := o.Hunt; h != nil {
		for _, worst := range []worstHarm{h.outages.within, h.losses.within} {
			if worst.Size > 0 { // It has a line of its own, and must not hide another harm in the first line.
				all = append(all, sheet.Harm{Severity: worst.Severity, Text: worst.Text, InReason: true})
			}
		}
	}
	for _, f := range o.Findings {
		text := "something broke without failing the hunt (" + f.Title + ")"
		all = append(all, sheet.Harm{Severity: sheet.Loss, Text: text, InReason: true})
	}
	return all
}

// history says what earlier hunts have to do with this one.
func (o *Outcome) history() (texts []string) {
	if e := o.Earlier; e != nil {
		why := "scenario or options are not those of the last hunt"
		if e.Build != batch.Build() {
			why = fmt.Sprintf("the last hunt was done by another build (%s)", e.Build)
		}
		texts = append(texts, why+": beginning anew", fmt.Sprintf("its journal has %s with %s, and is kept as %s",
			units.Count(e.Runs, "run"), units.Count(e.Findings, "finding"), e.Path))
	}
	if o.Resumed > 0 {
		texts = append(texts, "going on after "+units.Count(o.Resumed, "run")+" with these seeds; --fresh begins anew")
	}
	if n := o.Hunt.Others(); n > 0 {
		texts = append(texts, units.Count(n, "run")+" of earlier hunts with other seeds do not count here")
	}
	if o.EarlierFolder != "" {
		texts = append(texts, "what earlier hunts found is in "+o.EarlierFolder)
	}
	return texts
}

// SheetOf returns one sheet for the hunts in one or more scenarios.
func SheetOf(outcomes []*Outcome) *sheet.Sheet {
	if len(outcomes) == 1 {
		return outcomes[0].Sheet()
	}
	all := &sheet.Sheet{Status: sheet.Held, Subject: "hunt"}
	table, held, runs := [][]sheet.Cell{sheet.Cells("scenario", "verdict", "reason", "page")}, [][]sheet.Cell{}, 0
	for i, o := range outcomes {
		s := o.Sheet()
		s.ID, all.Parts, runs = fmt.Sprint("hunt-", i+1), append(all.Parts, s), runs+o.Tally().Runs
		if s.Style != "" {
			all.Style = s.Style
		}
		verdict := sheet.Cell{Text: string(s.Status), Status: s.Tone()}
		row := []sheet.Cell{{Text: o.Scenario, Link: "#" + s.ID}, verdict, {Text: s.Heading()}, {Text: o.PagePath}}
		if s.Status == sheet.Held {
			held = append(held, row)
		} else if table = append(table, row); all.Status != sheet.Failed {
			all.Status = s.Status
		}
		for _, h := range s.Harms {
			h.Text, h.InReason = "in “"+o.Scenario+"”, "+h.Text, false
			all.Harms = append(all.Harms, h)
		}
		for _, f := range s.Findings {
			f.Text = o.Scenario + ": " + f.Text
			all.Findings = append(all.Findings, f)
		}
		for _, next := range s.Next {
			if (s.Status != sheet.Held || isAboutWorst(o, next)) && next.Text != o.PagePath { // The table has the page.
				next.Label = strings.TrimSuffix(o.Scenario+": "+next.Label, ": ")
				all.Next = append(all.Next, next)
			}
		}
		for _, n := range s.Notes {
			n.Text = o.Scenario + ": " + n.Text
			all.Notes = append(all.Notes, n)
		}
		if all.Extent = units.Count(runs, "run"); len(o.options.Seeds) > 0 {
			all.Extent = units.SeedRanges(o.options.Seeds) + ": " + all.Extent
		}
	}
	all.Reason = fmt.Sprintf("all %d scenarios held under faults", len(held))
	if n := len(outcomes) - len(held); n > 0 {
		all.Reason = fmt.Sprintf("%d of %d scenarios did not hold", n, len(outcomes))
	}
	all.Sections = []sheet.Section{{Table: append(table, held...)}}
	return all
}
