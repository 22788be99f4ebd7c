package manifests

import (
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/chartfiles"
)

// placedCause is the cause of an error about generated text. It knows where the user has written the object.
type placedCause struct {
	cause error
	place reports.Place
}

func (p placedCause) Error() string        { return "a mistake at " + p.place.String() }
func (p placedCause) Unwrap() error        { return p.cause }
func (p placedCause) Place() reports.Place { return p.place }

// placeMistakes gives each mistake in some trees of errors the place that placeOf returns, if that is known.
func placeMistakes(problems []error, placeOf func(*format.Error) reports.Place) {
	for _, problem := range problems {
		switch e := problem.(type) { //nolint:errorlint // It visits each error of the tree, and errors.As finds only the first.
		case *format.Error:
			if place := placeOf(e); place.File != "" {
				e.Cause = placedCause{cause: e.Cause, place: place}
			}
		case interface{ Unwrap() []error }:
			placeMistakes(e.Unwrap(), placeOf)
		}
	}
}

// placeMistakesAt gives one place to the problems from an index on.
func (r *reader) placeMistakesAt(first int, place reports.Place) {
	placeMistakes(r.problems[first:], func(*format.Error) reports.Place { return place })
}

// placeMistakesInChart places the problems from an index on in the templates that they name.
func (r *reader) placeMistakesInChart(first int, path string) {
	files := chartfiles.Open(r.scenario.Read, path)
	placeMistakes(r.problems[first:], func(e *format.Error) reports.Place {
		kind, name, _ := strings.Cut(e.Field, " ")
		return files.Place(templateOf([]byte(e.File)), kind, name)
	})
}
