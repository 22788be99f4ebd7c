package cli

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// endOutputs leaves no older file that could pass for the result of a command that has ended with err. It returns the error to report.
func (a *app) endOutputs(c *cobra.Command, err error, interrupted bool) error {
	defer a.outputs.RemoveTemporaries()
	if refusal := a.outputs.LateRefusal(); refusal != nil && status(err) != statusBug && status(err) != statusInterrupted {
		err = refusal
	}
	if status(err) >= statusBadInput {
		a.writeErrorToResults(c, err)
	}
	if interrupted || status(err) == statusBug {
		a.outputs.Expire()
	}
	return errors.Join(err, a.tellGitHub(err))
}

// writeErrorToResults writes an error to the result files that the command has not written. It leaves --json alone, as abort does.
func (a *app) writeErrorToResults(c *cobra.Command, err error) {
	a.command = c
	w := &resultWriter{app: a, formats: resultFormats, files: map[string]*output{}}
	defer w.discard()
	for _, o := range a.outputs.Unwritten() {
		name := strings.TrimPrefix(o.Flag, "--")
		isNextFlag := strings.HasPrefix(o.Path, "-") // as in --junit --seed 1
		if name != "json" && slices.Contains(resultFlagNames(), name) && !isNextFlag {
			w.files[name], _ = a.create(o.Flag, o.Path) // The first error is the one to report.
		}
	}
	if len(w.files) > 0 {
		_ = w.fill(resultOfError(a.newSummary(), err))
	}
}

// cleanUpAfterPanic is deferred. It lets the panic go on.
func (a *app) cleanUpAfterPanic() {
	if cause := recover(); cause != nil {
		a.outputs.Expire()
		a.outputs.RemoveTemporaries()
		panic(cause)
	}
}
