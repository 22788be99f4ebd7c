package project

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/fauxkube/fauxkube/reports"
)

// mayBeTarget reports whether a file is a kustomization, a chart's Chart.yaml, or values beside one.
func mayBeTarget(path string) bool {
	name := filepath.Base(path)
	if strings.HasPrefix(name, "values") && name != "values.yaml" && slices.Contains([]string{".yaml", ".yml"}, filepath.Ext(name)) {
		_, err := os.Stat(filepath.Join(filepath.Dir(path), "Chart.yaml"))
		return err == nil
	}
	return name == "Chart.yaml" || slices.Contains(konfig.RecognizedKustomizationFileNames(), name)
}

// unlisted returns a note for each new file that looks like the root of a deployment, but that no target lists or has read.
func (p *Project) unlisted(edits Edits) (notes []reports.Note) {
	for _, e := range edits.Files {
		file := e.Path
		if e.Old != nil || e.Present == nil || !mayBeTarget(file) {
			continue
		}
		isBesideChart := func(t Target) bool { return t.Chart != "" && p.Path(t.Chart) == filepath.Dir(file) } // All its files are read.
		isRead := edits.IsRead(file) && !slices.ContainsFunc(p.Targets, isBesideChart)
		if isRead || slices.ContainsFunc(p.Targets, func(t Target) bool { return p.namesForHelm(&t, file) }) {
			continue
		}
		notes = append(notes, reports.Note{
			Kind: reports.Skipped, Code: codeUnlisted, Subject: file, Place: reports.Place{File: file, Line: 1},
			Message: file + " is new and not checked, because no target uses it",
		})
	}
	return notes
}

// namesForHelm reports whether a file is among the values of a target, or is the Chart.yaml of its chart or of a dependency.
func (p *Project) namesForHelm(t *Target, file string) bool {
	relative, err := filepath.Rel(p.Path(t.Chart), file)
	isInChart := t.Chart != "" && err == nil && filepath.IsLocal(relative) && filepath.Base(file) == "Chart.yaml"
	return isInChart || slices.Contains(p.Paths(t.Values), filepath.Clean(file))
}
