package reports

import "github.com/fauxkube/fauxkube/reports/sheet"

// Sheet returns the result of the run for people.
func (r *Report) Sheet() *sheet.Sheet {
	s := &sheet.Sheet{Status: r.Verdict().Status(), Subject: r.Scenario.Name, Reason: r.Answer().Text, Question: r.Scenario.Description, Digest: r.Digest}
	for _, g := range GroupByCause(r.Findings()) {
		s.Findings = append(s.Findings, sheet.Finding{Text: g.Findings[0].String(), Facts: []sheet.Fact{sheet.Repeat(r.Repeat)}})
	}
	AddNotes(s, r.AllNotes()...)
	return s
}
