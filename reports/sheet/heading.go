package sheet

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Heading is the first line without the status and the subject: the Reason, the worst harm, and the worst defect unless the sheet is
// about a failure.
func (s *Sheet) Heading() string { return s.headingAfter(s.Reason) }

// headingAfter is Heading with another text for the reason.
func (s *Sheet) headingAfter(reason string) string {
	worst := strings.Join(s.worst(), ", and ")
	switch {
	case reason == "" || worst == "":
		return cmp.Or(reason, worst)
	case s.Status == Failed || slices.ContainsFunc(s.Harms, func(h Harm) bool { return h.InReason }):
		return reason + "; also, " + worst
	}
	return reason + ", but " + worst
}

// worst returns the clauses that the heading adds to the reason.
func (s *Sheet) worst() (texts []string) {
	if harm, found := s.WorstHarm(); found && !harm.InReason {
		texts = append(texts, harm.Text)
	}
	defects := s.withRole(Defect)
	if len(defects) == 0 || s.Status == Failed {
		return texts
	}
	text := cmp.Or(defects[0].Brief, defects[0].Text)
	if len(defects) > 1 {
		text += fmt.Sprintf(" (1 of %d defects)", len(defects))
	}
	return append(texts, text)
}

// headline is the first line without the status.
func (s *Sheet) headline() string { return labelled(s.Subject, s.Heading()) }

func labelled(label, text string) string {
	if label == "" || text == "" {
		return cmp.Or(label, text)
	}
	return label + ": " + text
}
