package sheet

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Heading is the first line without the status and the subject: the Reason, the worst harms, and the worst defect unless the sheet is
// about a failure.
func (s *Sheet) Heading() string {
	return s.continued(s.Reason, append(s.harmClauses(), s.defectClause()))
}

// continued returns a reason, followed by the clauses that are not empty.
func (s *Sheet) continued(reason string, clauses []string) string {
	rest := strings.Join(slices.DeleteFunc(clauses, func(text string) bool { return text == "" }), ", and ")
	hasBut := strings.Contains(reason, ", but ") //wording:allow It only chooses a conjunction.
	switch {
	case reason == "" || rest == "":
		return cmp.Or(reason, rest)
	case s.Status == Failed, hasBut:
		return reason + "; also, " + rest
	}
	return reason + ", but " + rest
}

func (s *Sheet) hasHarmInReason() bool {
	return slices.ContainsFunc(s.Harms, func(h Harm) bool { return h.InReason })
}

// harmClauses returns the texts of the harms that the heading adds to the reason.
func (s *Sheet) harmClauses() (texts []string) {
	said := s.Reason + "\n" + s.defectClause()
	for _, h := range s.headingHarms() {
		if !h.InReason && !strings.Contains(said, h.Text) { //wording:allow It only avoids saying the same twice.
			texts = append(texts, h.Text)
		}
	}
	return texts
}

// defectClause names the worst defect. It is empty if there is none, or if the sheet is about a failure.
func (s *Sheet) defectClause() string {
	defects := s.withRole(Defect)
	if len(defects) == 0 || s.Status == Failed {
		return ""
	}
	text := cmp.Or(defects[0].Brief, defects[0].Text)
	if len(defects) > 1 {
		text += fmt.Sprintf(" (1 of %d defects)", len(defects))
	}
	return text
}

// headline is the first line without the status.
func (s *Sheet) headline() string { return labelled(s.Subject, s.Heading()) }

func labelled(label, text string) string {
	if label == "" || text == "" {
		return cmp.Or(label, text)
	}
	return label + ": " + text
}
