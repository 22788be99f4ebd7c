package judges

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
)

// Found collects findings and notes in order.
type Found struct {
	Findings []reports.Finding
	Notes    []reports.Note
}

// Add adds a finding.
func (f *Found) Add(finding reports.Finding) { f.Findings = append(f.Findings, finding) }

// AddNote adds a note.
func (f *Found) AddNote(n reports.Note) { f.Notes = append(f.Notes, n) }

// AddNotes adds several notes.
func (f *Found) AddNotes(notes []reports.Note) { f.Notes = append(f.Notes, notes...) }

// collect returns what the checks find.
func collect(checks ...func(*Found)) ([]reports.Finding, []reports.Note) {
	var found Found
	for _, check := range checks {
		check(&found)
	}
	return found.Findings, found.Notes
}

// listNote returns a note about names that the input contains, such as those of images.
func listNote(kind reports.NoteKind, code reports.Code, introduction string, names []string) reports.Note {
	list := strings.Join(names, ", ")
	return reports.Note{Kind: kind, Code: code, Subject: list, Message: introduction + list}
}

// WithTags names each image once: without a tag it is the latest.
func WithTags(names []string) []string {
	var full []string
	for _, name := range names {
		full = append(full, runtime.WithDefaultTag(name))
	}
	slices.Sort(full)
	return slices.Compact(full)
}
