package reports

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports/internal/codes"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// Level says when a note is shown in a terminal. JSON and pages have all notes.
type Level string

// Values of Level.
const (
	// Warning means that the verdict may be wrong for this input: something of the user's was not simulated, not read or not judged. It is
	// always shown.
	Warning Level = "warning"
	// Advice says how to get past a finding. It is shown with what to do next.
	Advice Level = "advice"
	// Detail is anything else. It is counted, and shown by --verbose.
	Detail Level = "detail"
)

// topic returns the name of a code's topic, or "".
func (c Code) topic() string { return string(codes.Find(string(c)).Topic) }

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

// CodeUnansweredCall is the warning that a controller has called a pod whose image has no answer. All lines of its message but the first
// are YAML for the scenario.
const CodeUnansweredCall Code = "controller-unanswered"

// AddNotes adds notes to a sheet, each by its level. Advice goes with the first finding, so add the findings first.
func AddNotes(s *sheet.Sheet, notes ...Note) {
	nameVersion(s, notes)
	next := &s.Next
	if len(s.Findings) > 0 {
		next = &s.Findings[0].Facts
	}
	for _, n := range notes {
		advice := sheet.Fact{Label: "hint", Text: n.Message, Command: n.Code == CodeAcceptAll} // That flag is only useful as a whole.
		if level := n.Code.Level(); level != Advice {
			s.Notes = append(s.Notes, sheet.Note{
				Code: string(n.Code), Text: n.Message, Warning: level == Warning, Topic: n.Code.topic(), Listing: n.Code == CodeUnansweredCall,
				Place: n.Place.String(),
			})
		} else if !slices.Contains(*next, advice) {
			*next = append(*next, advice)
		}
	}
}

// Status returns the verdict as a sheet has it.
func (v Verdict) Status() sheet.Status {
	switch v {
	case "":
		return ""
	case Held:
		return sheet.Held
	case Failed:
		return sheet.Failed
	}
	return sheet.Undecided
}
