package project

import (
	"bytes"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
)

// FollowRenames gives the targets the new paths of files and folders that a change has renamed without updating the project's file.
// Their objects would otherwise count as deleted.
func (p *Project) FollowRenames(edits []diff.Edit) {
	for i, a := range p.absent {
		found := newPathOf(p.Path(a.path), edits)
		renamed, err := filepath.Rel(filepath.Dir(p.File), found)
		isListed := slices.ContainsFunc(p.Targets, func(t Target) bool { return slices.Contains(t.Origins(), renamed) })
		if found == "" || err != nil || isListed || len(RetiredWords(renamed)) > 0 {
			continue
		}
		gainsKustomization := hasKustomization(found, edits) && !hasKustomization(p.Path(a.path), edits)
		if p.Discover != nil && (gainsKustomization || hasOldFiles(found, edits)) {
			continue // The entry may be unable to read it, and the search finds its files.
		}
		p.absent[i].renamed = renamed
		for n := range p.Targets {
			p.Targets[n].replacePath(a.path, renamed)
		}
	}
}

// hasKustomization reports whether an edit is about the kustomization of a folder.
func hasKustomization(folder string, edits []diff.Edit) bool {
	return slices.ContainsFunc(edits, func(e diff.Edit) bool {
		return filepath.Dir(e.Path) == folder && slices.Contains(konfig.RecognizedKustomizationFileNames(), filepath.Base(e.Path))
	})
}

// hasOldFiles reports whether a folder has files that the edits do not add.
func hasOldFiles(folder string, edits []diff.Edit) (found bool) {
	_ = filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error { // What cannot be read is not known to be old.
		isAdded := func(e diff.Edit) bool { return e.Old == nil && e.Path == path }
		if err == nil && !entry.IsDir() && !slices.ContainsFunc(edits, isAdded) {
			found = true
			return fs.SkipAll
		}
		return nil
	})
	return found
}

var retiredWords = strings.Fields("archive archived attic backup bak deprecated disabled old retired unused")

// RetiredWords returns the words in a path, such as archive or old, that suggest that it is no longer deployed.
func RetiredWords(path string) []string {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	words := strings.FieldsFunc(strings.ToLower(path), isSeparator)
	return slices.DeleteFunc(words, func(word string) bool { return !slices.Contains(retiredWords, word) })
}

func (t *Target) replacePath(old, renamed string) {
	if t.Chart == old {
		t.Chart = renamed
	}
	for _, paths := range []Paths{t.Files, t.Kustomize, t.Values} {
		if i := slices.Index(paths, old); i >= 0 {
			paths[i] = renamed
		}
	}
}

// newPathOf returns the path to which a change has moved an old one, recognized by a file with the same content. It returns "" unless
// there is exactly one.
func newPathOf(old string, edits []diff.Edit) string {
	var found []string
	for _, deleted := range edits {
		rest, isBelow := strings.CutPrefix(deleted.Path, old)
		if !isBelow || rest != "" && rest[0] != filepath.Separator || len(deleted.Old) == 0 {
			continue
		}
		for _, added := range edits {
			if path, ok := strings.CutSuffix(added.Path, rest); ok && added.Old == nil && bytes.Equal(added.Present, deleted.Old) {
				found = append(found, path)
			}
		}
	}
	if found = slices.Compact(found); len(found) != 1 {
		return ""
	}
	return found[0]
}
