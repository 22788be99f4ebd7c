package reports

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports/internal/codes"
)

// Codes returns the codes of all findings and notes, sorted.
func Codes() (all []Code) {
	for _, row := range codes.All() {
		if row.Kind != codes.Other {
			all = append(all, Code(row.Code))
		}
	}
	slices.Sort(all)
	return all
}

// Without returns a copy of the report that lacks the findings with some codes, and the notes for which a function returns true. An
// expectation or a measure is left out with its finding. Findings about steps and about the run as a whole always stay.
func (r *Report) Without(findings []Code, isLeftOut func(Note) bool) *Report {
	rest := *r
	hasCode := func(v Verdict, p *Problem) bool { return v != Held && p != nil && slices.Contains(findings, p.Code) }
	rest.added = slices.DeleteFunc(slices.Clone(r.added), func(f Finding) bool { return slices.Contains(findings, f.Code) })
	rest.Expectations = slices.DeleteFunc(slices.Clone(r.Expectations), func(e Expectation) bool { return hasCode(e.Verdict, e.Problem) })
	rest.Measures = slices.DeleteFunc(slices.Clone(r.Measures), func(m Measure) bool { return hasCode(m.Verdict, m.Problem) })
	rest.Notes, rest.TrafficNotes, rest.NoteValues = nil, nil, nil
	for _, n := range slices.DeleteFunc(r.addedNotes(), isLeftOut) {
		rest.AddNote(n)
	}
	for _, n := range rest.AllNotes() {
		if isLeftOut(n) {
			rest.clearOriginOf(n)
		}
	}
	return &rest
}

// clearOriginOf empties the field from which AllNotes derives a note.
func (r *Report) clearOriginOf(n Note) {
	switch n.Code {
	case codeKindsSkipped:
		r.Cluster.SkippedKinds = nil
	case codeExitsAssumed:
		r.Cluster.AssumedExits = nil
	case codeUsageAssumed:
		r.Cluster.AssumedUsage = nil
	case codeImagesAssumed:
		r.Cluster.DefaultImages = nil
	case codeMeasureRemark:
		for i := range r.Measures {
			if m := &r.Measures[i]; m.ID == n.Subject {
				m.Remark = ""
			}
		}
	case codeHeldWithNote:
		for i := range r.Expectations {
			if e := &r.Expectations[i]; e.ID == n.Subject {
				e.Message = ""
			}
		}
	}
}
