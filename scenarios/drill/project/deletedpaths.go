package project

import (
	"errors"
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
)

// absentPath is a path that the file lists, but that does not exist. That is an error unless the change has deleted or renamed it.
type absentPath struct {
	path    string
	problem error
	// renamed is its new path, or empty.
	renamed string
}

// ReadChanged is Read for a change, which may delete the manifests of a target. The caller must call CheckAbsent.
func ReadChanged(file string, b *Boundary) (*Project, error) { return read(file, b, true) }

// postpone takes back the problem that was just reported about a missing path, so that CheckAbsent can decide about it.
func (c *checker) postpone(path string) {
	last := len(c.problems) - 1
	c.project.absent = append(c.project.absent, absentPath{path: path, problem: c.problems[last]})
	c.problems = c.problems[:last]
}

// CheckAbsent returns an error for the listed paths that do not exist. A path that the old version lists too is allowed, because the
// change has deleted it. old may be nil.
func (p *Project) CheckAbsent(old *Project) error {
	var problems []error
	for _, a := range p.absent {
		names := func(t Target) bool {
			return slices.Contains(slices.Concat(t.Origins(), t.Values, slices.Collect(maps.Values(t.Sources))), a.path)
		}
		if old == nil || !slices.ContainsFunc(old.Targets, names) {
			problems = append(problems, a.problem)
		}
	}
	return errors.Join(problems...)
}

// DropLostTests removes the targets that only test a chart, with values that a change has deleted.
func (p *Project) DropLostTests() {
	p.Targets = slices.DeleteFunc(p.Targets, func(t Target) bool {
		return t.IsTest() && slices.ContainsFunc(p.absent, func(a absentPath) bool { return a.path == t.Values[0] })
	})
}

// absentNotes asks the user to update the entries whose paths the change has deleted or renamed.
func (p *Project) absentNotes() (notes []reports.Note) {
	for _, a := range p.absent {
		message := a.path + " no longer exists, and counts as deleted: remove it from " + p.File + ", or give its new path"
		if a.renamed != "" {
			message = a.path + " seems to be renamed to " + a.renamed + ", which is checked instead: update " + p.File
		}
		notes = append(notes, reports.Note{Kind: reports.Skipped, Code: codeRemoved, Subject: a.path, Message: message})
	}
	return notes
}

// HasLostPath reports whether the change deletes a file or folder that a target lists.
func (p *Project) HasLostPath(t *Target) bool {
	return slices.ContainsFunc(p.absent, func(a absentPath) bool { return slices.Contains(t.Origins(), a.path) })
}

// MayBeEmpty reports whether a target can be drilled without any workload or object.
func (p *Project) MayBeEmpty(t *Target) bool { return t.AllowEmpty || len(p.absent) > 0 }
