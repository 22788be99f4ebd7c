package cli

import (
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// mistakesIn returns the parts of an error that name a line of a file, each with its message.
func mistakesIn(err error) (all []reports.RelatedPlace) {
	switch e := err.(type) { //nolint:errorlint // It visits each error of the tree, and errors.As finds only the first.
	case *format.Error:
		if e.Line > 0 && isFile(e.File) {
			return []reports.RelatedPlace{{Place: reports.Place{File: e.File, Line: e.Line}, Text: e.Error()}}
		}
		return mistakesIn(e.Cause)
	case interface{ Unwrap() error }:
		return mistakesIn(e.Unwrap())
	case interface{ Unwrap() []error }:
		for _, part := range e.Unwrap() {
			all = append(all, mistakesIn(part)...)
		}
	}
	return all
}
