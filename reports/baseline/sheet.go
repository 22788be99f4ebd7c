package baseline

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/internal/harms"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// Sheet returns the comparison for people. Its harms are the regressions, and those of the later runs.
func (r *Result) Sheet() *sheet.Sheet {
	s := r.sheet()
	s.OneScreen = true
	r.omitWorst(s)
	own := r.harms
	if r.broke() { // The reason names a run that has failed.
		own = slices.DeleteFunc(slices.Clone(own), func(h sheet.Harm) bool { return h.Severity == sheet.FailedRuns })
	}
	s.Harms = slices.Concat(own, s.Harms)
	sections := slices.Concat([]sheet.Section{r.winnerTable()}, s.Sections, []sheet.Section{r.sideTable()})
	if len(own) > 1 { // The heading names only the worst of each severity.
		sections = slices.Insert(sections, 0, harms.Section("Harms, whether or not the baseline had them", own))
	}
	s.Sections = slices.DeleteFunc(sections, func(x sheet.Section) bool { return len(x.Table)+len(x.Lines) == 0 })
	return s
}

// sheet returns only what the comparison has found. It leaves out the harms of the later runs.
func (r *Result) sheet() *sheet.Sheet {
	s := &sheet.Sheet{Status: sheet.Held, Subject: r.subject(), Sections: r.changes(), Findings: r.culpritFindings()}
	r.summarize(s)
	if worst, found := r.worst(); found {
		s.Harms = []sheet.Harm{worst}
	} else if all := r.collect((*Scenario).suspects, worstFirst); len(all) > 0 {
		s.Harms = []sheet.Harm{{Text: r.describe(all), InReason: true}}
	}
	for _, scenario := range r.Scenarios {
		for _, problem := range scenario.Problems {
			s.Findings = append(s.Findings, sheet.Finding{Text: scenario.Name + " " + problem})
		}
	}
	s.Findings = append(s.Findings, r.regressionsByCause()...)
	for _, problem := range r.Problems {
		if r.broke() { // That is why.
			s.Findings[0].Details = append(s.Findings[0].Details, problem)
		} else {
			s.Findings = append(s.Findings, sheet.Finding{Text: problem})
		}
	}
	if r.count()+len(r.Problems) > 0 {
		advice := r.advice()
		if s.Status = sheet.Failed; len(r.Problems) > 0 && !r.broke() {
			s.Status, advice = sheet.Undecided, "run the same scenarios and seeds as in the baseline"
		}
		s.Findings[0].Facts = append(s.Findings[0].Facts, sheet.Fact{Label: sheet.Hint, Text: advice})
	}
	for _, f := range r.undecided() {
		if s.Findings = append(s.Findings, sheet.Finding{Text: f.Message}); s.Status == sheet.Held {
			s.Status = sheet.Undecided
		}
	}
	inHeading := func(n reports.Note) bool { return n.Code == codeWinnerChanged || n.Code == codeExtraSeeds }
	wording.AddNotes(s, slices.DeleteFunc(r.Tally().Notes, inHeading)...)
	if r.Host != "" {
		s.Notes = append(s.Notes, sheet.Note{Code: "host-time", Text: r.Host})
	}
	return s
}

// summarize sets the first lines: the worst regression, a changed winner, and the number of regressions.
func (r *Result) summarize(s *sheet.Sheet) {
	all := r.overall()
	s.Reason, s.Also = all[0], all[1:]
	if worst, found := r.worst(); found && r.count() > 1 {
		s.Reason, s.Also = worst.Text, []string{"this is the worst of " + r.headline()}
		if len(r.culprits) > 0 {
			s.Also = []string{"the suite has " + r.headline()}
		}
	} else if found {
		s.Reason = worst.Text
	}
	s.Also = append(s.Also, r.extraSeeds()...)
	switch winner := r.newWinner(); {
	case winner == "":
	case r.Regressed():
		s.Also = append(s.Also, winner)
	default:
		s.Lead(winner)
	}
	if len(r.OtherCosts) > 0 {
		s.Also = append(s.Also, "the baseline was run with another cost table")
	}
}

// omitWorst takes what the first line says out of the first finding, if both are about the worst metric.
func (r *Result) omitWorst(s *sheet.Sheet) {
	all := r.collect((*Scenario).worse, worstFirst)
	if len(all) == 0 || len(r.culprits) > 0 || slices.ContainsFunc(r.Scenarios, func(s *Scenario) bool { return len(s.Problems) > 0 }) {
		return
	}
	s.Findings[0].Text = all[0].scenario.Name + ": " + all[0].supplement()
}

// AddTo adds the comparison to the sheet of the runs that were compared, which gets the worse of the two verdicts.
func (r *Result) AddTo(s *sheet.Sheet) {
	own := r.sheet()
	if len(s.Findings) > 0 {
		r.tabulateFailures(own)
	} else if s.Status == sheet.Held {
		r.omitWorst(own)
	}
	if s.Status != sheet.Held && r.broke() { // The reason names the failure already.
		own.Reason, own.Also, own.Harms = "the suite has "+r.headline(), nil, nil
	}
	s.Harms = append(s.Harms, own.Harms...)
	if reason := "compared with " + cmp.Or(r.from, "the baseline") + ", " + own.Reason; s.Status == sheet.Held && own.Status != sheet.Held {
		s.Status, s.Reason, s.Also = own.Status, reason, slices.Concat(own.Also, []string{"apart from that, " + s.Reason}, s.Also)
		s.HarmFirst = false
	} else {
		s.Also = slices.Concat(s.Also, []string{reason}, own.Also)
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
			Title: "Held in the baseline, but not now, so no metrics were judged", Shown: sheet.EvenQuiet, LeastRows: 1,
			Table: sheet.Table([]string{"scenario", "seeds"}, rows),
		})
	}
}

// worst returns the worst regression as a harm that is named in the reason. A run that fails now is worse than any metric.
// Next comes the most important metric whose cause is known.
func (r *Result) worst() (sheet.Harm, bool) {
	for _, s := range r.Scenarios {
		if s.broke != "" {
			return sheet.Harm{Severity: sheet.FailedRuns, Text: s.broke, InReason: true}, true
		}
	}
	if len(r.culprits) > 0 {
		lead := r.culprits[0].symptoms[0].changeIn
		text := fmt.Sprintf("%s, because of the edit at %s", r.describe([]changeIn{lead}), r.culprits[0].edits[0].Place)
		return sheet.Harm{Severity: lead.severity(), Text: text, InReason: true}, true
	}
	all := r.collect((*Scenario).worse, worstFirst)
	if len(all) == 0 {
		return r.firstProblem()
	}
	return sheet.Harm{Severity: all[0].severity(), Text: r.describe(all), InReason: true}, true
}

// describe says how the first of some changes has changed, for a heading.
func (r *Result) describe(all []changeIn) string {
	worst := all[0]
	text := worst.brief()
	if len(r.Scenarios) > 1 {
		text = "for " + r.label(worst.scenario) + ", " + text
	}
	// A percentile alone would suggest that only the slowest requests are affected.
	isMedian := func(c changeIn) bool { return c.Median && c.family() == worst.family() }
	if i := slices.IndexFunc(all, isMedian); i > 0 {
		was, is := all[i].amounts()
		text += fmt.Sprintf(", and p50 from %s to %s", was, is)
	}
	return text
}

// briefProblems continue the name of a scenario in a heading.
var briefProblems = map[reports.Code]string{
	codeNotRepeated:   "has other figures, although its inputs are the same",
	codeMetricGone:    "no longer has all metrics of the baseline",
	codeOutdated:      "needs a new baseline",
	codeNotComparable: "cannot be compared",
}

// firstProblem is like worst if no metric is worse, and no run fails.
func (r *Result) firstProblem() (sheet.Harm, bool) {
	for _, s := range r.Scenarios {
		if len(s.findings) > 0 && len(r.Problems) == 0 {
			return sheet.Harm{Text: s.Name + " " + briefProblems[s.findings[0].Code], InReason: true}, true
		}
	}
	return sheet.Harm{}, false
}

// regressionsByCause has one finding for the metrics that have been worse since the same step, or else for the percentiles of a
// latency. The worst speaks for them, and the worst that has splits names the part that grew.
func (r *Result) regressionsByCause() (all []sheet.Finding) {
	index, explained := map[[2]string]int{}, map[int]bool{}
	for _, c := range r.collect((*Scenario).worse, worstFirst) {
		if r.isBlamed(c.scenario, c.Change) {
			continue
		}
		key, text := [2]string{c.scenario.Name, cmp.Or(c.Since, c.Total, c.Name)}, c.scenario.Name+": "+c.sentence()
		if c.scenario.candidate != "" {
			key[1] = ""
		}
		i, known := index[key]
		parts := c.Parts.String()
		if known {
			all[i].Affects, all[i].Details = append(all[i].Affects, c.ShownName()), append(all[i].Details, text)
			parts = "for " + c.ShownName() + ", " + parts
		} else {
			i = len(all)
			index[key], all = i, append(all, sheet.Finding{Text: text, Facts: c.scenario.possibleCause()})
		}
		if c.Parts != nil && !explained[i] {
			explained[i], all[i].Facts = true, slices.Insert(all[i].Facts, 0, sheet.Fact{Label: "part", Text: parts})
		}
	}
	return all
}

func (s *Scenario) possibleCause() []sheet.Fact {
	if s.moreWork == "" {
		return nil
	}
	return []sheet.Fact{{Label: "note", Text: "the new input asks for " + s.moreWork}}
}
