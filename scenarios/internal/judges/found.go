package judges

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster"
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

// Collect returns what the checks find.
func Collect(checks ...func(*Found)) ([]reports.Finding, []reports.Note) {
	var found Found
	for _, check := range checks {
		check(&found)
	}
	return found.Findings, found.Notes
}

// Passive is embedded by judges that need no commits, or that the run need not wait for.
type Passive struct{}

// Observe implements Judge.
func (Passive) Observe(*cluster.Commit) {}

// Pending implements Judge.
func (Passive) Pending(*Agenda) {}

// AtEnd returns a judge that only makes checks when it reports.
func AtEnd(checks ...func(*Found)) Judge { return atEnd{checks: checks} }

type atEnd struct {
	Passive
	checks []func(*Found)
}

func (j atEnd) Report() ([]reports.Finding, []reports.Note) { return Collect(j.checks...) }

// Split asks a judge now, and returns one that reports its findings and one that reports its notes.
func Split(j Judge) (findings, notes Judge) {
	found, noted := j.Report()
	return AtEnd(func(f *Found) { f.Findings = found }), AtEnd(func(f *Found) { f.Notes = noted })
}

// ListNote returns a note about names that the input contains, such as those of images.
func ListNote(kind reports.NoteKind, code reports.Code, introduction string, names []string) reports.Note {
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
