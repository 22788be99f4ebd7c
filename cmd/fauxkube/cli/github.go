package cli

import (
	"errors"
	"os"
	"slices"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/annotations"
)

// actionsVariable is "true" on the runners of GitHub Actions.
const actionsVariable = "GITHUB_ACTIONS"

// tellGitHub writes the step summary and the annotations of a command that has ended with err, if it runs on GitHub Actions. Child
// processes and shards have no verdict, and write nothing.
func (a *app) tellGitHub(err error) error {
	if rowOf(a.command).outputs != printsResult || flagValue(a.command, "part") != "" {
		return nil
	}
	r := a.saved
	if r == nil && status(err) >= statusBadInput {
		r = new(resultOfError(a.newSummary(), err))
	}
	if r == nil {
		return nil
	}
	var unwritten error
	if flagValue(a.command, "markdown") == "" {
		unwritten = writeStepSummary(a, r.sheet)
	}
	if os.Getenv(actionsVariable) != "true" {
		return unwritten
	}
	return errors.Join(unwritten, annotations.Of(r.summary).WriteWorkflowCommands(a.commandStream()))
}

// commandStream is where workflow commands go. The runner reads both streams. A screen would make the commands harmless.
func (a *app) commandStream() *stream {
	if slices.ContainsFunc(resultFormats, func(f resultFormat) bool { return a.isStandardOutput(flagValue(a.command, f.flag)) }) {
		return a.err.stream
	}
	return a.out.stream
}
