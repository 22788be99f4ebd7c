package tune

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// WriteJSON writes the result as JSON.
func (r *Result) WriteJSON(w io.Writer) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	return e.Encode(r)
}

// FirstLine is the line with which WriteConfiguration begins.
const FirstLine = "# Written by fauxkube tune.\n"

// WriteConfiguration writes the configuration, with the conclusion and the notes as comments. It fails unless the outcome is Improved.
func (r *Result) WriteConfiguration(w io.Writer) error {
	if r.Outcome != Improved {
		return errors.New("no configuration was confirmed")
	}
	const width = 120
	lines := layout.Wrap(layout.OneLine(r.Conclusion), "# ", "# ", width)
	for _, n := range r.Notes {
		lines = append(lines, layout.Wrap(layout.OneLine(n.Message), "# note: ", "#   ", width)...)
	}
	_, err := io.WriteString(w, FirstLine+strings.Join(lines, "\n")+"\n"+r.Configuration)
	return err
}

// Sheet returns the result for people.
func (r *Result) Sheet() *sheet.Sheet {
	s := &sheet.Sheet{Status: sheet.Failed, Subject: r.Scenario,
		Extent: units.Count(len(r.Candidates), "configuration") + " in " + units.Count(r.Runs, "run")}
	switch r.Outcome {
	case Improved:
		v := r.verdict(r.Goal.Name)
		s.Status, s.Reason = sheet.Done, r.Goal.Advantage("the tuned scheduler", r.Today, v.MedianA, v.MedianB)
		if losses := r.losses(); len(losses) > 0 {
			s.Harms = harmOf(losses)
		}
	case NothingBetter:
		s.Reason = fmt.Sprintf("nothing is better than today's scheduler (%s) in %s", r.Today, r.Goal.Title)
		s.Findings = []sheet.Finding{{
			Text: "no other configuration gets ahead, passes every run and keeps the constraints",
			Facts: []sheet.Fact{
				{Label: "status", Text: "the search has failed because it has no configuration to write"},
				{Label: "next", Text: "keep today's scheduler, or search with a higher --budget"},
			},
		}}
	case NotConfirmed:
		s.Reason = "keep " + r.Today + ": the best configuration of the search is not confirmed"
		s.Findings = []sheet.Finding{{Text: "on new seeds, " + r.objection()}}
		for _, f := range r.Findings {
			s.Findings[0].Facts = append(s.Findings[0].Facts, sheet.Fact{Label: units.SeedRanges(f.Seeds[:1]), Text: f.Finding.String()})
		}
	default:
		s.Status, s.Reason = sheet.Undecided, "the search was stopped, and nothing is confirmed"
	}
	var scorings sheet.Section
	if len(r.Candidates) > 0 {
		scorings.Lines = sheet.Lines("today's: " + r.Candidates[0].String())
	}
	if r.Winner != nil {
		scorings.Lines = append(scorings.Lines, sheet.Line{Text: "tuned: " + r.Winner.String()})
	}
	if r.Confirmation != nil {
		s.Extent += ", final test on " + units.SeedRanges(r.Confirmation.Seeds)
		s.Sections = append(s.Sections, sheet.Section{Table: r.medians()})
	}
	s.Sections = append(s.Sections, scorings, r.evidence(), sheet.Section{Title: "Configuration", Shown: sheet.Verbose, Code: r.Configuration})
	wording.AddNotes(s, r.Notes...)
	return s
}

// harmOf names the first of the metrics that are worse, and counts the others.
func harmOf(losses []string) []sheet.Harm {
	text := "it is worse in " + losses[0]
	if len(losses) > 1 {
		text += " and " + units.Count(len(losses)-1, "other metric")
	}
	return []sheet.Harm{{Severity: sheet.Degradation, Text: text}}
}

// evidence has the test of the winner, and its constraints.
func (r *Result) evidence() sheet.Section {
	lines := []string{r.Conclusion}
	if r.Confirmation != nil && r.verdict(r.Goal.Name) != nil {
		lines = append(lines, r.verdict(r.Goal.Name).Sentence)
	}
	var rows [][]string
	for _, c := range r.Checks {
		status := sheet.Held
		if !c.Held {
			status = sheet.Failed
		}
		rows = append(rows, []string{c.Constraint, string(status), fmt.Sprintf("%d of %d seeds", c.Within, c.Seeds)})
	}
	return sheet.Section{Title: "Evidence", Shown: sheet.Verbose, Lines: sheet.Lines(lines...), Table: sheet.Table([]string{"constraint", "verdict", "within the limit"}, rows)}
}

// medians returns a table of all metrics of the confirmation, so that it shows what the gain costs. Those that have changed come first.
func (r *Result) medians() [][]sheet.Cell {
	d := r.Confirmation
	schedulers, header := []string{r.Today, tunedName}, []string{"medians", "today's", tunedName, "tuned is"}
	if d.Reference != "" {
		schedulers, header = slices.Insert(schedulers, 0, d.Reference), slices.Insert(header, 1, d.Reference)
	}
	rows := map[string][][]string{}
	for _, m := range d.Shown(r.Scenario) {
		v := r.verdict(m.Name)
		if v == nil {
			continue
		}
		row := d.MedianRow(r.Scenario, m, schedulers)
		rows[word(v)] = append(rows[word(v)], append(row, word(v)))
	}
	return sheet.Table(header, slices.Concat(rows[better], rows[worse], rows[unclear], rows[equal]))
}

// verdict returns the winner's verdict against today's in a metric, or nil.
func (r *Result) verdict(metric string) *comparison.Verdict {
	if all := r.Confirmation.Against(r.Scenario, tunedName, metric); len(all) > 0 {
		return &all[0]
	}
	return nil
}

const better, worse, unclear, equal = "better", "worse", "can't tell", "equal"

// word says how the winner did in a verdict, which may be nil.
func word(v *comparison.Verdict) string {
	switch {
	case v == nil || v.Decision == comparison.Undecided:
		return unclear
	case v.Decision == comparison.Equal:
		return equal
	case v.Effect > 0:
		return better
	}
	return worse
}
