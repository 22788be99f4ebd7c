package sheet

import (
	"cmp"
	"slices"
	"strings"
)

// Summary returns the sentences with which every rendering begins, each on a line of its own. The first is the most important.
// They are the Reason, Also, the worst harms, and the worst defect unless the sheet is about a failure.
func (s *Sheet) Summary() []string {
	own := append([]string{s.Reason}, s.Also...)
	serious, expected := s.harmSentences()
	all := slices.Concat(own, serious, expected)
	if s.HarmFirst && s.Status == Held && len(serious) > 0 {
		all = slices.Concat(serious[:1], own, serious[1:], expected)
	}
	var distinct []string
	for _, text := range all {
		if text != "" && !slices.Contains(distinct, text) {
			distinct = append(distinct, text)
		}
	}
	return distinct
}

// Heading returns the Summary as one text, for a cell of a table.
func (s *Sheet) Heading() string { return strings.Join(s.Summary(), "; ") }

// Lead makes a sentence the Reason. The former one follows it.
func (s *Sheet) Lead(reason string) {
	s.Also = append([]string{s.Reason}, s.Also...)
	s.Reason, s.HarmFirst = reason, false
}

// harmSentences returns the harms that the Reason does not name. Those that the user can prevent come first.
// The losses that every application has are returned apart.
func (s *Sheet) harmSentences() (serious, expected []string) {
	var ofCluster []string
	for _, h := range s.headingHarms() {
		switch {
		case h.InReason:
		case !h.Unpreventable:
			serious = append(serious, h.Text)
		case h.Severity > Loss:
			ofCluster = append(ofCluster, h.Text)
		default:
			expected = append(expected, h.Text+" (some loss is unavoidable)")
		}
	}
	if defects := s.withRole(Defect); len(defects) > 0 && s.Status != Failed {
		serious = append(serious, cmp.Or(defects[0].Brief, defects[0].Text))
	}
	return append(serious, ofCluster...), expected
}

// firstSentence is the first line without the status and the subject.
func (s *Sheet) firstSentence() string { return cmp.Or(s.Summary()...) }

// otherSentences returns the lines that follow the first.
func (s *Sheet) otherSentences() []string {
	all := s.Summary()
	return all[min(len(all), 1):]
}

// headline is the first line without the status.
func (s *Sheet) headline() string { return labelled(s.Subject, s.firstSentence()) }

func labelled(label, text string) string {
	if label == "" || text == "" {
		return cmp.Or(label, text)
	}
	return label + ": " + text
}

// unrepeated returns findings whose first does not repeat the Reason. Its cause takes the place of that sentence.
func (s *Sheet) unrepeated(all []Finding) []Finding {
	if len(all) == 0 || s.Reason == "" {
		return all
	}
	first, facts := all[0], filled(all[0].Facts)
	where, repeats := strings.CutSuffix(first.Text, s.Reason) //wording:allow It only avoids saying the same twice.
	isWhole := where == "" || strings.HasSuffix(where, ": ")  //wording:allow It only avoids saying the same twice.
	if !repeats || !isWhole || len(first.Chain) > 0 || len(facts) == 0 || facts[0].Label != Cause {
		return all
	}
	first.Text, first.Facts = where+labelled(Cause, facts[0].Text), facts[1:]
	return append([]Finding{first}, all[1:]...)
}
