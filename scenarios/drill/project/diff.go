package project

import (
	"path/filepath"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
)

// Edits are the files that differ from the old version.
type Edits struct {
	Files []diff.Edit
	// IsRead reports whether a target reads a file in one of the versions.
	IsRead func(path string) bool
}

// addRows merges the lists of changed objects and files of all targets. It adds the changed files that have affected no target.
func (r *Result) addRows(p *Project, edits Edits) {
	r.Diff = &diff.Diff{From: r.From}
	for _, e := range edits.Files {
		if row := e.Row(edits.IsRead(e.Path) && !p.isIdle(e.Path)); row != nil {
			r.Diff.Files = append(r.Diff.Files, row)
		}
	}
	for _, o := range r.Targets {
		if o.Drill == nil || o.Drill.Diff == nil {
			continue
		}
		r.Diff.Add(o.Drill.Diff)
		o.Drill.Diff.DropFiles() // Another target may judge them.
		o.Drill.Notes = slices.DeleteFunc(o.Drill.Notes, isAboutFiles)
	}
	if slices.ContainsFunc(r.Targets, func(o *Outcome) bool { return o.Problem != nil }) {
		return // A target with a mistake has not read all its files.
	}
	unlisted := p.unlisted(edits)
	others := *r.Diff
	others.Files = slices.DeleteFunc(slices.Clone(others.Files), func(f *diff.File) bool {
		isNamed := slices.ContainsFunc(unlisted, func(n reports.Note) bool { return n.Subject == f.Path })
		return isNamed && p.Levels[string(diff.CodeNotJudged)] != Fail
	})
	notes, raised := r.leveling.Notes(p.Levels, p.File, others.FileNotes())
	r.Notes = slices.Concat(r.Notes, unlisted, notes)
	for _, f := range raised {
		r.Findings = append(r.Findings, &reports.Tallied{Finding: f})
	}
}

// isIdle reports whether a file belongs to manifests without a workload. They are read only for what the targets need.
func (p *Project) isIdle(file string) bool {
	hasIt := func(t Target) bool {
		return slices.ContainsFunc(p.Paths(t.Origins()), func(path string) bool { return path == file || path == filepath.Dir(file) })
	}
	return slices.ContainsFunc(p.Idle, hasIt) && !slices.ContainsFunc(p.Targets, hasIt)
}

func isAboutFiles(n reports.Note) bool {
	return n.Code == diff.CodeNotJudged && len(n.Objects) == 0
}
