package baseline

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// Sheet returns the comparison for people.
func (r *Result) Sheet() *sheet.Sheet {
	s := &sheet.Sheet{Status: sheet.Held, Subject: "baseline", Reason: r.headline(), Sections: r.changes()}
	if len(r.OtherCosts) > 0 {
		s.Subject = "baseline with another cost table"
	}
	for _, scenario := range r.Scenarios {
		for _, problem := range scenario.Problems {
			s.Findings = append(s.Findings, sheet.Finding{Text: scenario.Name + " " + problem})
		}
	}
	for _, scenario := range r.Scenarios {
		s.Findings = append(s.Findings, scenario.regressionsByStep()...)
	}
	for _, problem := range r.Problems {
		if r.broke() { // That is why.
			s.Findings[0].Details = append(s.Findings[0].Details, problem)
		} else {
			s.Findings = append(s.Findings, sheet.Finding{Text: problem})
		}
	}
	if r.Regressed() {
		advice := "find what has changed since the baseline; if it is intended, write a new one with --json"
		if s.Status = sheet.Failed; len(r.Problems) > 0 && !r.broke() {
			s.Status, advice = sheet.Undecided, "run the same scenarios and seeds as in the baseline"
		}
		s.Findings[0].Facts = []sheet.Fact{{Label: "try", Text: advice}}
	}
	reports.AddNotes(s, r.Tally().Notes...)
	if r.Host != "" {
		s.Notes = append(s.Notes, sheet.Note{Code: "host-time", Text: r.Host})
	}
	return s
}

// AddTo adds the comparison to the sheet of the runs that were compared, which gets the worse of the two verdicts.
func (r *Result) AddTo(s *sheet.Sheet) {
	own := r.Sheet()
	if len(s.Findings) > 0 {
		r.tabulateFailures(own)
	}
	if reason := own.Subject + ": " + own.Reason; s.Status == sheet.Held && own.Status != sheet.Held {
		s.Status, s.Reason = own.Status, reason+"; otherwise "+s.Reason
	} else {
		s.Reason += "; " + reason
	}
	if own.Status == sheet.Failed && !r.broke() { // A run that has broken has given its own verdict.
		s.Status = sheet.Failed
	}
	s.Findings, s.Sections, s.Notes = append(s.Findings, own.Findings...), append(s.Sections, own.Sections...), append(s.Notes, own.Notes...)
}

// tabulateFailures replaces the findings about runs that no longer hold by a table, since the sheet of those runs has their causes.
func (r *Result) tabulateFailures(s *sheet.Sheet) {
	var rows [][]string
	told := map[string]bool{}
	for _, scenario := range r.Scenarios {
		for i, f := range scenario.findings {
			if f.Code == codeFailedNow {
				told[scenario.Name+" "+scenario.Problems[i]], rows = true, append(rows, []string{scenario.Name, seedList(f.Seeds)})
			}
		}
	}
	if len(rows) > 0 {
		s.Findings = slices.DeleteFunc(s.Findings, func(f sheet.Finding) bool { return told[f.Text] })
		s.Sections = slices.Insert(s.Sections, 0, sheet.Section{
			Title: "Held in the baseline, but not now, so no metrics were compared", Shown: sheet.EvenQuiet, Table: sheet.Table([]string{"scenario", "seeds"}, rows),
		})
	}
}

// regressionsByStep has one finding for the metrics that have been worse since the same step. The worst speaks for them.
func (s *Scenario) regressionsByStep() (all []sheet.Finding) {
	index := map[string]int{}
	for _, c := range s.worse() {
		key, text := cmp.Or(c.Since, c.Name), s.Name+": "+c.sentence()
		if i, known := index[key]; known {
			all[i].Affects, all[i].Details = append(all[i].Affects, c.shownName()), append(all[i].Details, text)
		} else {
			index[key], all = len(all), append(all, sheet.Finding{Text: text})
		}
	}
	return all
}

// changes returns tables of the regressions, of the other changes beyond threshold and chance, and of the rest.
func (r *Result) changes() (sections []sheet.Section) {
	var worse, large, small [][]string
	for _, s := range r.Scenarios {
		for _, c := range s.worse() {
			worse = append(worse, c.row(s.Name))
		}
		for _, c := range s.Changes {
			if !c.Regression && c.Clear {
				large = append(large, c.row(s.Name))
			} else if !c.Regression {
				small = append(small, c.row(s.Name))
			}
		}
		for _, f := range s.figures {
			small = append(small, []string{f.name, s.Name, f.before, f.after, seedList([]uint64{f.seed})})
		}
	}
	add := func(title string, shown sheet.Shown, rows [][]string) {
		if len(rows) > 0 {
			sections = append(sections, sheet.Section{Title: title, Shown: shown, Table: sheet.Table([]string{"metric", "scenario", "was", "is", "change"}, rows)})
		}
	}
	add("Worse than in the baseline", sheet.Everywhere, worse)
	add("Clear changes that are no regressions", sheet.Everywhere, large)
	add("Other changes", sheet.Folded, small)
	return sections
}

func (c *Change) row(scenario string) []string {
	return []string{c.shownName(), scenario, c.amount(c.Before), c.amount(c.After), c.relative()}
}
