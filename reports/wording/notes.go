package wording

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/internal/codes"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// topicOf returns the name of a code's topic, or "".
func topicOf(c reports.Code) string { return string(codes.Find(string(c)).Topic) }

// AddNotes adds notes to a sheet, each by its level and class. Advice goes with the first finding, so add the findings first.
func AddNotes(s *sheet.Sheet, notes ...reports.Note) { addNotes(s, basis{everything: true}, notes) }

// AddNotesOfVerdict is like AddNotes, but the assumptions on which the verdict does not depend are shortened.
func AddNotesOfVerdict(s *sheet.Sheet, findings []*reports.Tallied, notes ...reports.Note) {
	var failing []reports.Finding
	for _, f := range findings {
		if f.Excuse == "" {
			failing = append(failing, f.Finding)
		}
	}
	addNotes(s, basisOf(failing), notes)
}

func addNotes(s *sheet.Sheet, b basis, notes []reports.Note) {
	nameVersion(s, notes)
	next := &s.Next
	if len(s.Findings) > 0 {
		next = &s.Findings[0].Facts
	}
	for _, n := range notes {
		// The flag that accepts all is only useful as a whole.
		advice := sheet.Fact{Label: "hint", Text: n.Message, Command: n.Code == reports.CodeAcceptAll}
		if n.Code.Level() != reports.Advice {
			s.Notes = append(s.Notes, sheetNote(&n, b))
		} else if !slices.Contains(*next, advice) {
			*next = append(*next, advice)
		}
	}
}

// sheetNote returns a note that is no advice as a sheet has it.
func sheetNote(n *reports.Note, b basis) sheet.Note {
	shown := sheet.Note{Code: string(n.Code), Text: n.Message, Place: n.Place.String()}
	switch class := n.EffectiveClass(); {
	case n.IsDefect():
		shown.Warning, shown.Role = true, sheet.Defect
		shown.Brief, shown.Rank = codes.Find(string(n.Code)).Sentence(), codes.Position(string(n.Code))
	case class == reports.ClassDefect && n.Known:
		shown.Role, shown.Text = sheet.KnownDefect, "known defect: "+n.Message
	case class == reports.ClassDefect:
		shown.Text = "accepted defect: " + n.Message
	case n.Code.Level() == reports.Detail:
	case class == reports.ClassAssumption && (n.Known || !b.includes(n)): // Even a known one can hide what a change breaks.
		shown.Warning, shown.Role, shown.Brief = true, sheet.Unchecked, briefOf(n)
		if n.Kind == reports.Assumed {
			shown.Role = sheet.Assumed
		}
		shown.Rank = min(len(n.Objects), 1) // What concerns the whole input can hide the most.
	case !n.Known:
		shown.Warning, shown.Topic, shown.Listing = true, topicOf(n.Code), n.Code == reports.CodeUnansweredCall
	}
	return shown
}

// briefOf is the message if that is short, and otherwise the meaning of the code. It ends with the code, which help and levels take.
func briefOf(n *reports.Note) string {
	const longest = 120
	text := codes.Find(string(n.Code)).Sentence()
	if text == "" || layout.Width(n.Message) <= longest {
		text = n.Message
	}
	return text + " (" + string(n.Code) + ")"
}

// nameVersion adds the version of Kubernetes to a sheet's extent, if the notes have one.
func nameVersion(s *sheet.Sheet, notes []reports.Note) {
	i := slices.IndexFunc(notes, func(n reports.Note) bool { return n.Code == reports.CodeKubernetesVersion && n.Subject != "" })
	if i < 0 {
		return
	}
	if text := "Kubernetes " + notes[i].Subject; !strings.Contains(s.Extent, text) { //wording:allow It only avoids a repetition.
		s.Extent = strings.TrimPrefix(s.Extent+", "+text, ", ")
	}
}
