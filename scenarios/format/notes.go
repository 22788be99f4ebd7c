package format

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
)

// codeScenarioNote is the code of a note that was put into Scenario.Notes as plain text.
const codeScenarioNote reports.Code = "scenario-note"

// AddNote adds notes for the reports of the scenario. Their messages are appended to Notes.
func (s *Scenario) AddNote(notes ...reports.Note) {
	s.Notes, s.noteValues = slices.Clip(s.Notes), slices.Concat(s.AllNotes(), notes) // Copies of a scenario share its slices.
	for _, n := range notes {
		s.Notes = append(s.Notes, n.Message)
	}
}

// AllNotes returns a value for each entry of Notes. Entries that AddNote did not add are remarks.
func (s *Scenario) AllNotes() []reports.Note {
	var all []reports.Note
	for i, text := range s.Notes {
		all = append(all, reports.Note{Kind: reports.Remark, Code: codeScenarioNote, Subject: text, Message: text})
		if i < len(s.noteValues) && s.noteValues[i].Message == text { //wording:allow Callers may have replaced entries of Notes. This only checks that the text is its own copy.
			all[i] = s.noteValues[i]
		}
	}
	return all
}
