package kustomize

import (
	"errors"
	"path/filepath"
	"regexp"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
)

// quotations are the places where the library prints whole patches, objects or generators. The error of a component is quoted once more,
// so a line may end with \n.
var quotations = []freetext.Quotation{
	"(?s)(with config: )`.*(?:\\n|\\\\n)`(: )",
	`(?s)(merging from generator )&\{.*\}(: )`,
	`(?s)(\[patch: ).*"(\])`,
	`(?s)(literal sources ).*(, expected key=value)`,
	`(?s)(line )\[[\d ]*\]( has invalid utf8 bytes).*`,
	`(?s)(: decoding ).*(: )`,
	`(?s)((?:patch and path in|set at the same time|node contents:|following resource:|targets to referrer:)(?:\n|\\+n)).*`,
	`(?s)(JsonOp=|, Patch=|specify a target for patch |out of bounds for value |is not a string: |ID conflict: ).*`,
	`(?s)(expected 1 resource, found \d+ in |roleRef cannot be found in ).*`,
}

// conflict matches the JSON of objects that have the same ID. Their kind and name are worth keeping.
var conflict = regexp.MustCompile(`(?s)(ID conflict): .*?"kind[\\":]+(\w+)[\\",]+metadata.*?"name[\\":]+([\w.:-]+).*`)

// redactedError has the text of an error without the values that it quotes.
type redactedError struct {
	text  string
	cause error
}

func (e *redactedError) Error() string { return e.text }
func (e *redactedError) Unwrap() error { return e.cause }

// redacted hides the values of the files that have been read in an error.
//
//wording:allow This only hides parts of a message for display.
func (f *fileSystem) redacted(err error) error {
	var known freetext.Secrets
	for _, in := range f.inputs {
		known.AddName(filepath.Base(in.path))
		if isManifest(in.path) {
			known.AddSources(format.Text(in.data))
		} else {
			known.AddAssignments(filepath.Base(in.path), string(in.data))
		}
	}
	redact := func(text string) string {
		return known.RedactMessage(conflict.ReplaceAllString(shorten(text), "$1 for $2 $3"), quotations...)
	}
	whole := err.Error()
	problem, ok := errors.AsType[*format.Error](err)
	if !ok || problem.Error() != whole { // The library has wrapped an error of the reader.
		return &redactedError{text: redact(whole), cause: err}
	}
	problem.Field = new(freetext.Secrets).RedactMessage(problem.Field)
	problem.What = redact(problem.What)
	return problem
}

// DecodingError returns the error for a kustomization that the library cannot decode.
func DecodingError(path string, err error) error {
	return &format.Error{File: path, What: "kustomize: " + new(freetext.Secrets).RedactMessage(err.Error()), Cause: err}
}
