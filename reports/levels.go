package reports

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports/internal/codes"
)

// Level says when a note is shown in a terminal. JSON and pages have all notes.
type Level string

// Values of Level.
const (
	// Warning means that the user's objects have a defect, or that the verdict may be wrong for this input. It is always shown, though
	// perhaps only in short; see wording.AddNotesOfVerdict.
	Warning Level = "warning"
	// Advice says how to get past a finding. It is shown with what to do next.
	Advice Level = "advice"
	// Detail is anything else. It is counted, and shown by --verbose.
	Detail Level = "detail"
)

// Level returns the level of the notes that have the code. An unknown code is a warning, so that it cannot be hidden by mistake.
func (c Code) Level() Level {
	switch codes.Find(string(c)).Level {
	case codes.Advice:
		return Advice
	case codes.Detail:
		return Detail
	}
	return Warning
}

// class returns the default class of the notes that have the code.
func (c Code) class() NoteClass {
	switch codes.Find(string(c)).Class {
	case codes.Defect:
		return ClassDefect
	case codes.Assumption:
		return ClassAssumption
	}
	return ClassRemark
}

// CodeUnansweredCall is the warning that a controller has called a pod whose image has no answer. All lines of its message but the first
// are YAML for the scenario.
const CodeUnansweredCall Code = "controller-unanswered"

// Defects returns the notes for which IsDefect is true, the worst first.
func Defects(notes []Note) []Note {
	all := slices.DeleteFunc(slices.Clone(notes), func(n Note) bool { return !n.IsDefect() })
	slices.SortStableFunc(all, func(a, b Note) int { return codes.Position(string(a.Code)) - codes.Position(string(b.Code)) })
	return all
}
