package gitops

import (
	"errors"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// This file lets the follower go on after the mistakes that the old version of a change has too.

// CheckDocument returns the error of Parse for a document.
func CheckDocument(text []byte) error {
	_, err := Parse(folders.File{Data: text}, true)
	return err
}

// ignores reports whether a mistake is excused that keeps nothing from being read.
func (f *follower) ignores(ref Reference, problem error) bool {
	return f.Flaws.Excuses(flaws.Flaw{Ref: reports.Ref{Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name}, Err: problem})
}

// setsAside reports whether the error of the unit that was expanded last is excused.
func (f *follower) setsAside(u *Unit, err error) bool {
	if f.Flaws == nil || err == nil {
		return false
	}
	ref := reports.Ref{Group: u.GroupVersionKind().Group, Kind: u.GetKind(), Namespace: u.GetNamespace(), Name: u.GetName()}
	flaw := flaws.Flaw{Ref: ref, Err: err, LeftOut: f.trace.Text()}
	if problem, ok := errors.AsType[*format.Error](err); ok && problem.File != u.File && slices.Contains(f.trace.Paths, problem.File) {
		flaw.Unreadable, _ = f.trace.Source(problem.File) // A folder has no text.
	}
	for _, path := range f.trace.Paths { // The error may have kept it from reading the files of a folder.
		if folder, isListing := folders.Listed(path); isListing {
			u.Files.Add(folder)
		}
	}
	return f.Flaws.Excuses(flaw)
}
