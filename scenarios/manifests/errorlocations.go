package manifests

import (
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kustomize"
	"github.com/fauxkube/fauxkube/scenarios/manifests/chartfiles"
)

// PlacedCause wraps the cause of an error in the output of helm or kustomize, and adds the place where the user wrote the object.
type PlacedCause struct {
	cause error
	Where reports.Place
}

// Error names the place.
func (p PlacedCause) Error() string { return "a mistake at " + p.Where.String() }

// Unwrap returns the original cause.
func (p PlacedCause) Unwrap() error { return p.cause }

// Place returns where the user wrote the object.
func (p PlacedCause) Place() reports.Place { return p.Where }

// PlaceMistakes gives each mistake in some trees of errors the place that placeOf returns, if that is known.
func PlaceMistakes(problems []error, placeOf func(*format.Error) reports.Place) {
	for _, problem := range problems {
		switch e := problem.(type) { //nolint:errorlint // It visits each error of the tree, and errors.As finds only the first.
		case *format.Error:
			if place := placeOf(e); place.File != "" {
				e.Cause = PlacedCause{cause: e.Cause, Where: place}
			}
		case interface{ Unwrap() []error }:
			PlaceMistakes(e.Unwrap(), placeOf)
		case interface{ Unwrap() error }:
			PlaceMistakes([]error{e.Unwrap()}, placeOf)
		}
	}
}

// placeMistakesAt gives one place to the problems from an index on.
func (r *reader) placeMistakesAt(first int, place reports.Place) {
	PlaceMistakes(r.problems[first:], func(*format.Error) reports.Place { return place })
}

// placeMistakesInChart places the problems from an index on in the templates that they name.
func (r *reader) placeMistakesInChart(first int, path string) {
	files := chartfiles.Open(r.scenario.Read, path)
	PlaceMistakes(r.problems[first:], func(e *format.Error) reports.Place {
		kind, name, _ := strings.Cut(e.Field, " ")
		return files.Place(templateOf([]byte(e.File)), kind, name)
	})
}

// placeMistakesInBuild places the problems from an index on at their objects in the files of a kustomization.
func (r *reader) placeMistakesInBuild(first int, folder string) {
	PlaceMistakes(r.problems[first:], func(e *format.Error) reports.Place {
		kind, name, _ := strings.Cut(e.Field, " ")
		return kustomize.OriginsIn(r.scenario.Read, folder).Of(reports.Ref{Kind: kind, Name: name})
	})
}
