package change

import (
	"cmp"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kustomize"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/chartfiles"
)

// The errors of kustomize and helm name the folder that was built. If only the new version has them, an edit has caused them.

// placeInChange places the mistakes without a line at the edit that has caused them, if that is evident.
func placeInChange(err error, files EditedFiles, old *manifests.Version) {
	read := slices.Clone(old.Given.Files)
	for _, u := range old.Units() {
		read = append(read, u.Files...)
	}
	edits := slices.DeleteFunc(editedAmong(files, read), func(e diff.Edit) bool { return e.Row(true) == nil })
	if len(edits) == 0 { // A folder without a kustomization gains files without an edit.
		edits = slices.DeleteFunc(slices.Clone(files.Listed), func(e diff.Edit) bool { return e.Old != nil || e.Row(true) == nil })
	}
	manifests.PlaceMistakes([]error{err}, func(e *format.Error) reports.Place {
		switch {
		case hasLine(e):
			return reports.Place{}
		case errors.Is(e, fs.ErrNotExist):
			return cmp.Or(listingOf(files, e.File), listingAmong(edits, e.File))
		}
		return cmp.Or(lastEditedLine(e, edits), causingEdit(e, edits))
	})
}

func hasLine(err error) bool {
	for e := new(format.Error); errors.As(err, &e); err = e.Cause {
		if e.Line > 0 {
			return true
		}
	}
	return false
}

// listingOf returns the entry for a path in the nearest kustomization above it, or the zero value.
func listingOf(e EditedFiles, path string) reports.Place {
	for folder := filepath.Dir(path); ; folder = filepath.Dir(folder) {
		entry, _ := filepath.Rel(folder, path) // The path is below the folder.
		for _, name := range konfig.RecognizedKustomizationFileNames() {
			text, _ := e.Present(filepath.Join(folder, name)) // Most folders have none.
			if line := kustomize.LineOfEntry(text, filepath.ToSlash(entry)); line > 0 {
				return reports.Place{File: filepath.Join(folder, name), Line: line}
			}
		}
		if folder == filepath.Dir(folder) {
			return reports.Place{}
		}
	}
}

// listingAmong returns the entry for a path in an edited kustomization, or the zero value.
func listingAmong(edits []diff.Edit, path string) reports.Place {
	for _, edit := range edits {
		entry, err := filepath.Rel(filepath.Dir(outfile.Resolved(edit.Path)), outfile.Resolved(path))
		if line := kustomize.LineOfEntry(edit.Present, filepath.ToSlash(entry)); err == nil && diff.IsKustomization(edit.Path) && line > 0 {
			return reports.Place{File: edit.Path, Line: line}
		}
	}
	return reports.Place{}
}

// lastEditedLine returns the innermost of the lines in an error of helm that is edited, or else the innermost in an edited file.
// It returns the zero value if there is none.
func lastEditedLine(e *format.Error, edits []diff.Edit) reports.Place {
	var edited, inEditedFile reports.Place
	for _, named := range chartfiles.PlacesIn(e) {
		file, line := outfile.Resolved(named.File), named.Line
		i := slices.IndexFunc(edits, func(edit diff.Edit) bool { return outfile.Resolved(edit.Path) == file })
		if i < 0 {
			continue
		}
		inEditedFile = reports.Place{File: edits[i].Path, Line: line}
		if chartfiles.EditedLines(string(edits[i].Old), string(edits[i].Present))[line] {
			edited = inEditedFile
		}
	}
	return cmp.Or(edited, inEditedFile)
}

// causingEdit returns the only edit, or the only one in the folders that kustomize names. It returns the zero value if a mistake is
// already placed in an edited file.
func causingEdit(e *format.Error, edits []diff.Edit) reports.Place {
	placed, _ := errors.AsType[manifests.PlacedCause](e.Cause)
	isNamed := func(edit diff.Edit) bool {
		inFolder := filepath.ToSlash(filepath.Join(filepath.Base(filepath.Dir(edit.Path)), filepath.Base(edit.Path)))
		isInText := strings.Contains(e.Error(), inFolder) //wording:allow It only finds a place to show.
		return isInText || outfile.Resolved(edit.Path) == outfile.Resolved(placed.Where.File)
	}
	if slices.ContainsFunc(edits, isNamed) {
		return reports.Place{}
	}
	if len(edits) > 1 {
		edits = slices.DeleteFunc(slices.Clone(edits), func(edit diff.Edit) bool {
			return !strings.Contains(e.What, "/"+filepath.Base(filepath.Dir(edit.Path))+"'") //wording:allow It only finds a place to show.
		})
	}
	if len(edits) != 1 || edits[0].Present == nil {
		return reports.Place{}
	}
	return reports.Place{File: edits[0].Path, Line: diff.Line(edits[0])}
}

// placeUnknownFields places each unknown field of a generated object at the line that a change has added for it. That line may be in
// a patch or in values. A field that several files gain keeps its place.
func placeUnknownFields(err error, edits []diff.Edit) {
	manifests.PlaceMistakes([]error{err}, func(e *format.Error) reports.Place {
		var places []reports.Place
		for _, edit := range edits {
			if line := addedKey(edit, flaws.UnknownKey(e)); line > 0 {
				places = append(places, reports.Place{File: edit.Path, Line: line})
			}
		}
		if len(places) != 1 {
			return reports.Place{}
		}
		return places[0]
	})
}

// placeNewObjects places each mistake in a generated object at the manifest that a change has added for it, if there is only one.
func placeNewObjects(err error, edits []diff.Edit) {
	manifests.PlaceMistakes([]error{err}, func(e *format.Error) reports.Place {
		kind, name, _ := strings.Cut(e.Field, " ")
		ref := reports.Ref{Kind: kind, Name: name}
		var places []reports.Place
		for _, edit := range edits {
			if o, isAdded := addedManifest(edit, ref); isAdded && kind != "" && !hasLine(e) {
				places = append(places, o.Place)
			}
		}
		if len(places) != 1 {
			return reports.Place{}
		}
		return places[0]
	})
}

// addedKey returns the first line that an edit adds with a key of YAML or the end of a JSON pointer, or 0.
func addedKey(e diff.Edit, key string) int {
	if key == "" {
		return 0
	}
	old := strings.Split(string(e.Old), "\n")
	return 1 + slices.IndexFunc(strings.Split(string(e.Present), "\n"), func(line string) bool {
		return !slices.Contains(old, line) && flaws.HasKey(line, key)
	})
}
