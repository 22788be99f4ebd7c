package flaws

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// ObjectError is the cause of an error about one object.
type ObjectError struct {
	Ref     reports.Ref
	Message string
}

func (e *ObjectError) Error() string { return e.Message }

// Split returns the errors that were joined into one.
func Split(err error) (all []error) {
	if err == nil {
		return nil
	}
	joined, ok := err.(interface{ Unwrap() []error })
	if !ok {
		return []error{err}
	}
	for _, part := range joined.Unwrap() {
		all = append(all, Split(part)...)
	}
	return all
}

// IsOfEnvironment reports whether an error is not due to the files, such as that for a missing program or a failed download.
func IsOfEnvironment(err error) bool {
	return slices.ContainsFunc(Split(err), func(err error) bool {
		var marked interface{ OfEnvironment() bool }
		return errors.As(err, &marked) && marked.OfEnvironment() || errors.Is(err, context.Canceled)
	})
}

// incidental matches what can differ for the same mistake: folders, lines, indices and suggestions.
var incidental = regexp.MustCompile(`[^\s"'(]*[/\\]|:\d+|\bline \d+|\[\d+\]|; did you mean.*`)

// Signature returns a text that is equal for the same mistake in two versions.
//
//wording:allow The errors of helm, kustomize and the decoders have nothing but their text.
func Signature(err error) string {
	text := err.Error()
	if problem, ok := errors.AsType[*format.Error](err); ok && problem.Error() == text {
		text = problem.Field + ": " + problem.What
	}
	return incidental.ReplaceAllString(text, "")
}

// nextField matches the beginning of an entry in the API server's list of invalid fields.
var nextField = regexp.MustCompile(`(?:is invalid: \[?|, )([a-z][\w.]*(?:\[[^\]]*\][\w.]*)*: [A-Z])`)

// HasNoOtherField reports whether the signature of a refusal has only complaints that an earlier one has too.
func HasNoOtherField(signature, earlier string) bool {
	own, known := complaintsIn(signature), complaintsIn(earlier)
	isNew := func(complaint string) bool { return !slices.Contains(known, complaint) }
	return signature == earlier || len(own) > 0 && !slices.ContainsFunc(own, isNew)
}

// InvalidFields returns the fields that the signature of a refusal names, without keys and indices.
func InvalidFields(signature string) (all []string) {
	for _, complaint := range complaintsIn(signature) {
		field := complaint[:strings.IndexAny(complaint, ":[")]
		if !slices.Contains(all, field) {
			all = append(all, field)
		}
	}
	return all
}

func complaintsIn(signature string) (all []string) {
	starts := nextField.FindAllStringSubmatchIndex(signature, -1)
	for i, start := range starts {
		end := len(signature)
		if i+1 < len(starts) {
			end = starts[i+1][0]
		}
		all = append(all, strings.TrimRight(signature[start[2]:end], "] "))
	}
	return all
}
