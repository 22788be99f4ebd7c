package change

import (
	"bytes"
	"errors"
	"path/filepath"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// EditedFiles gives access to both versions of the files, to find out which ones a change edits.
type EditedFiles struct {
	Old, Present folders.Read
	// Listed is OldVersion.Edits.
	Listed []diff.Edit
}

func isChartFile(e diff.Edit) bool { return filepath.Base(e.Path) == "Chart.yaml" }

func editsBetween(past, present source, listed []diff.Edit) EditedFiles {
	e := EditedFiles{Old: past.options.Read, Present: present.options.Read, Listed: listed}
	if e.Present == nil {
		e.Present = folders.Disk
	}
	return e
}

// editAt returns both texts of a file. A text is nil if the file is absent, or is a folder.
func editAt(e EditedFiles, path string) (edit diff.Edit, differs bool) {
	text := func(read folders.Read) []byte {
		data, err := read(path)
		if err != nil {
			return nil
		}
		return format.Text(data)
	}
	edit = diff.Edit{Path: path, Old: text(e.Old), Present: text(e.Present)}
	return edit, !bytes.Equal(edit.Old, edit.Present)
}

// addedManifest returns the object with some kind and name that only the present text of a file has.
func addedManifest(e diff.Edit, ref reports.Ref) (o gitops.Object, found bool) {
	old, _ := gitops.Parse(folders.File{Path: e.Path, Data: e.Old}, false) // Other files have no objects.
	present, _ := gitops.Parse(folders.File{Path: e.Path, Data: e.Present}, false)
	isIt := func(o gitops.Object) bool { return o.GetKind() == ref.Kind && o.GetName() == ref.Name }
	if i := slices.IndexFunc(present, isIt); i >= 0 && !slices.ContainsFunc(old, isIt) {
		return present[i], true
	}
	return o, false
}

// editedAmong returns the edits of some files and folders.
func editedAmong(e EditedFiles, paths folders.Record) (all []diff.Edit) {
	if e.Listed != nil {
		paths = paths.Resolved()
		return slices.DeleteFunc(slices.Clone(e.Listed), func(edit diff.Edit) bool { return !paths.Has(outfile.Resolved(edit.Path)) })
	}
	for _, path := range paths {
		if edit, differs := editAt(e, path); differs {
			all = append(all, edit)
		}
	}
	return all
}

// mayName reports whether an edited file may refer to a path.
func mayName(e EditedFiles, path string) bool {
	name := []byte(filepath.Base(path))
	return e.Listed == nil || slices.ContainsFunc(e.Listed, func(edit diff.Edit) bool { return bytes.Contains(edit.Present, name) })
}

// mayCause reports whether an error may lie in an edited file. One that names only a folder or its unit may lie in any file of that
// unit. u is nil for a given input.
func mayCause(e EditedFiles, err error, u *gitops.Unit) bool {
	isLocated := blocks(err)
	for problem := new(format.Error); errors.As(err, &problem); err = problem.Cause {
		edit, differs := editAt(e, problem.File)
		if differs {
			return true
		}
		isAbsent := folders.IsAbsent(e.Present, problem.File)
		isOfUnit := u != nil && (problem.File == u.File || problem.File == u.Place.File)
		isLocated = isLocated || edit.Present != nil && !isOfUnit || isAbsent && !mayName(e, problem.File)
	}
	return !isLocated && (u == nil || len(editedAmong(e, append(folders.Record{u.File, u.Place.File}, u.Files...))) > 0)
}
