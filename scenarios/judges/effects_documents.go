package judges

import (
	"strings"

	"github.com/fauxkube/fauxkube/reports"
)

// Document has the notes about the document of a fault, or about one injection of it.
type Document struct {
	Step, Title string
	// Source replaces Field at the start of each note.
	Field, Source string
	Notes         []reports.Note
}

// DocumentsJudge notes where faults do something else than their documents suggest.
type DocumentsJudge struct {
	All []Document
}

// Report implements judges.Reporter.
func (j *DocumentsJudge) Report() (findings []reports.Finding, notes []reports.Note) {
	for _, d := range j.All {
		for _, n := range d.Notes {
			n.Subject = d.Step + "/" + d.Source + strings.TrimPrefix(n.Subject, d.Field)
			n.Message = "step " + d.Title + ": " + d.Source + strings.TrimPrefix(n.Message, d.Field)
			notes = append(notes, n)
		}
	}
	return nil, notes
}
