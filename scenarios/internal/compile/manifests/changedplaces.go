package manifests

import (
	"bytes"
	"maps"
	"path/filepath"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/folders"
)

// placesOfChange returns places in which each changed object whose own file is as before has that of a patch or of values that differ.
func (v *Versions) placesOfChange(places reports.Places, changed []reports.Ref) reports.Places {
	read, in := v.options.Read, v.present.in
	if read == nil {
		read = folders.Disk
	}
	firstDifference := func(file string) int {
		old, _ := v.old.options.Read(file) // A new file differs from its first line.
		present, _ := read(file)
		return firstDifferentLine(old, present)
	}
	var values []reports.Place
	if v.options.Chart != "" {
		for _, file := range slices.Backward(append([]string{filepath.Join(v.options.Chart, "values.yaml")}, v.options.Values...)) {
			values = append(values, reports.Place{File: file, Line: firstDifference(file)})
		}
	}
	differs := func(p reports.Place) bool { return p.Line > 0 && firstDifference(p.File) > 0 }
	places, plain := maps.Clone(places), refSet(in.plain)
	for _, ref := range changed {
		others := values
		if plain[ref] {
			others = in.edits[ref]
		}
		if i := slices.IndexFunc(others, differs); i >= 0 && places[ref].File != "" && !differs(places[ref]) {
			places[ref] = others[i]
		}
	}
	return places
}

// firstDifferentLine returns a line of the present text, or 0 if the texts are equal.
func firstDifferentLine(old, present []byte) int {
	if bytes.Equal(old, present) {
		return 0
	}
	same := 0
	for same < min(len(old), len(present)-1) && old[same] == present[same] {
		same++
	}
	return 1 + bytes.Count(present[:same], []byte("\n"))
}
