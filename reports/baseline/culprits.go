package baseline

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
)

func (e Edit) sentence() string { return fmt.Sprintf("%s (%s) %s", e.Field, e.Place, e.Change) }

func (x symptom) text() string {
	if x.Change == nil {
		if a := x.scenario.firstFailed().Answer(); a.Check != "" {
			return fmt.Sprintf("in %s, %s now fails: %s", x.scenario.Name, a.Check, a.Text)
		}
		return x.scenario.broke
	}
	return "in " + x.scenario.Name + ", " + x.brief()
}

// sentence begins with the first edit, and ends with the first symptom.
func (c *culprit) sentence() string {
	text := c.edits[0].sentence()
	if more := len(c.edits) - 1; more > 0 {
		text += ", together with " + units.Count(more, "other edit")
	}
	return text + ": " + c.symptoms[0].text()
}

// shownEdits limits the edits that a finding lists after its first.
const shownEdits = 3

func (c *culprit) finding() sheet.Finding {
	f := sheet.Finding{Text: c.sentence()}
	for _, e := range c.edits[1:min(len(c.edits), 1+shownEdits)] {
		f.Facts = append(f.Facts, sheet.Fact{Label: "with", Text: e.sentence()})
	}
	lead := c.symptoms[0]
	if lead.Change == nil {
		f.Facts = append(f.Facts, sheet.Repeat(lead.scenario.firstFailed().Repeat))
	} else if lead.Parts != nil {
		f.Facts = append(f.Facts, sheet.Fact{Label: "part", Text: lead.Parts.String()})
	}
	var figures []string
	for _, x := range c.symptoms[1:] {
		if f.Details = append(f.Details, x.text()); x.scenario != lead.scenario {
			f.Affects = appendNew(f.Affects, "scenario "+x.scenario.Name)
		} else {
			figures = append(figures, x.ShownName())
		}
	}
	f.Affects = append(f.Affects, figures...)
	return f
}

func (r *Result) culpritFindings() (all []sheet.Finding) {
	for _, c := range r.culprits {
		all = append(all, c.finding())
	}
	return all
}

// culpritSentences names each culprit with its first symptom in the result's scenarios.
func (r *Result) culpritSentences() (all []string) {
	for _, c := range r.culprits {
		if i := slices.IndexFunc(c.symptoms, func(x symptom) bool { return slices.Contains(r.Scenarios, x.scenario) }); i >= 0 {
			all = append(all, (&culprit{edits: c.edits, symptoms: c.symptoms[i:]}).sentence())
		}
	}
	return all
}

// isBlamed reports whether a regression has a culprit.
func (r *Result) isBlamed(s *Scenario, c *Change) bool {
	return slices.ContainsFunc(r.culprits, func(found *culprit) bool { return slices.Contains(found.symptoms, symptom{changeIn{c, s}}) })
}

// AddToSuite is AddTo for the sheet of a suite with these runs. The findings of culprits come first. The findings of the runs that they
// have made fail become part of them.
func (r *Result) AddToSuite(s *sheet.Sheet, runs []*reports.Report) {
	own := len(s.Findings)
	r.AddTo(s)
	kept, culprits, others := s.Findings[:own], s.Findings[own:own+len(r.culprits)], s.Findings[own+len(r.culprits):]
	rest := slices.Clone(runs)
	for i, c := range r.culprits {
		for _, x := range c.symptoms {
			if x.Change != nil {
				continue
			}
			rest = slices.DeleteFunc(rest, func(run *reports.Report) bool { return slices.Contains(x.scenario.later, run) })
			for _, f := range wording.SuiteSheet(x.scenario.later).Findings {
				if culprits[i].Chain == nil { // The first one says how the edit has made the run fail.
					culprits[i].Chain = slices.Concat([]string{f.Text}, f.Chain)
				} else {
					culprits[i].Details = slices.Concat(culprits[i].Details, []string{f.Text}, f.Chain)
				}
				culprits[i].Details = append(culprits[i].Details, f.Details...)
				for _, fact := range f.Facts {
					culprits[i].Details = append(culprits[i].Details, fact.Label+": "+fact.Text)
				}
			}
		}
	}
	if len(rest) == 0 {
		kept = nil
	} else if len(rest) < len(runs) {
		kept = wording.SuiteSheet(rest).Findings
	}
	s.Findings = slices.Concat(culprits, kept, others)
}

// mergeBlamed replaces the findings of each culprit's symptoms by that of the first, which gets the places of the edits.
func (r *Result) mergeBlamed(all []*reports.Tallied) []*reports.Tallied {
	var merged []*reports.Tallied
	for _, c := range r.culprits {
		var lead reports.Tallied
		for n, x := range c.symptoms {
			i := slices.IndexFunc(all, x.isTalliedAs)
			if n == 0 {
				lead = *all[i]
			} else {
				lead.Details = append(slices.Clip(lead.Details), x.text())
			}
			all = slices.Delete(all, i, i+1)
		}
		lead.Message, lead.Place = c.sentence(), c.edits[0].Place
		for _, e := range c.edits[1:] {
			lead.Related = append(lead.Related, reports.RelatedPlace{Place: e.Place, Text: e.Field + " " + e.Change})
		}
		merged = append(merged, &lead)
	}
	if len(merged) == 0 {
		return all
	}
	return append(merged, all...)
}

func (x symptom) isTalliedAs(f *reports.Tallied) bool {
	if x.Change == nil {
		return f == x.scenario.findingWith(codeFailedNow)
	}
	return f.Code == codeRegression && f.Subject == x.scenario.Name+": "+x.Name
}
