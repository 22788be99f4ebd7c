package cli

import (
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// placedError knows where the user has written an object that helm or kustomize has generated.
type placedError interface{ Place() reports.Place }

// mistakesIn returns the parts of an error that name a line of a file, each with its message.
func mistakesIn(err error) (all []reports.RelatedPlace) {
	switch e := err.(type) { //nolint:errorlint // It visits each error of the tree, and errors.As finds only the first.
	case *format.Error:
		if e.Line > 0 && isFile(e.File) {
			return []reports.RelatedPlace{{Place: reports.Place{File: e.File, Line: e.Line}, Text: e.Error()}}
		}
		if placed, ok := e.Cause.(placedError); ok && isFile(placed.Place().File) { //nolint:errorlint // A deeper one has its own text.
			return []reports.RelatedPlace{{Place: placed.Place(), Text: e.Error()}}
		}
		if all = mistakesIn(e.Cause); len(all) > 0 {
			return all
		}
		if place := placeInFolder(e); place.File != "" {
			return []reports.RelatedPlace{{Place: place, Text: e.Error()}}
		}
	case interface{ Unwrap() error }:
		return mistakesIn(e.Unwrap())
	case interface{ Unwrap() []error }:
		for _, part := range e.Unwrap() {
			all = append(all, mistakesIn(part)...)
		}
	}
	return all
}

// inTemplate matches the path of a template below its chart, and a line. helm gives them only in the text of its errors.
var inTemplate = regexp.MustCompile(`[^\s"(/]+/((?:[^\s"]+/)?templates/[^\s:"]+)(?::(\d+))?`)

// inDefaults matches helm's error about the values of the chart itself, and a line.
var inDefaults = regexp.MustCompile(`Error: cannot load values\.yaml: (?:.*?yaml: line (\d+))?`)

// placeInFolder returns the place of an error about a chart or a kustomization, as far as it is known.
func placeInFolder(e *format.Error) reports.Place {
	if inTemplate.MatchString("./"+filepath.ToSlash(e.File)) && isFile(e.File) {
		return reports.Place{File: e.File, Line: 1}
	}
	var places []reports.Place
	includes := inTemplate.FindAllStringSubmatch(e.Error(), -1) //wording:allow It only finds a place to show.
	if withLines := slices.DeleteFunc(slices.Clone(includes), func(found []string) bool { return found[2] == "" }); len(withLines) > 0 {
		includes = withLines
	}
	for _, found := range slices.Backward(includes) { // The last one has failed. Those before it have included it.
		line, _ := strconv.Atoi(found[2]) // It may be absent.
		places = append(places, reports.Place{File: found[1], Line: max(line, 1)})
	}
	if found := inDefaults.FindStringSubmatch(e.Error()); found != nil { //wording:allow It only finds a place to show.
		line, _ := strconv.Atoi(found[1]) // It may be absent.
		places = append(places, reports.Place{File: "values.yaml", Line: max(line, 1)})
	}
	for _, name := range append(konfig.RecognizedKustomizationFileNames(), "Chart.yaml") {
		places = append(places, reports.Place{File: name, Line: 1})
	}
	for _, place := range places {
		if place.File = filepath.Join(e.File, place.File); e.File != "" && isFile(place.File) {
			return place
		}
	}
	return reports.Place{}
}
