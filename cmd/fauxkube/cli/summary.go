package cli

import (
	"errors"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// summaryFlags name the files to which a command writes its findings and notes. Every command that runs scenarios has them.
type summaryFlags struct {
	findings, junit string
}

func (f *summaryFlags) add(flags *pflag.FlagSet) {
	flags.StringVar(&f.findings, "findings", "", "write findings and notes to `FILE`, as JSON that is the same for all commands")
	flags.StringVar(&f.junit, "junit", "", "write findings and notes to `FILE`, as JUnit XML")
}

// summaryFiles are the files of summaryFlags.
type summaryFiles struct {
	findings, junit *output
}

// create opens the files before anything runs, so that a mistake shows at once.
func (f *summaryFlags) create(a *app) (files summaryFiles, err error) {
	if files.findings, err = a.create("--findings", f.findings); err != nil {
		return files, err
	}
	if files.junit, err = a.create("--junit", f.junit); err != nil {
		files.discard()
	}
	return files, err
}

func (f summaryFiles) discard() {
	f.findings.discard()
	f.junit.discard()
}

// write must also be called if the command ends with an error: an older file, or none, could be taken for a success. See aborted.
func (f summaryFiles) write(s *reports.Summary) error {
	return errors.Join(f.findings.fill(s.WriteJSON), f.junit.fill(s.WriteJUnit))
}

// newSummary returns an empty summary of the running command.
func (a *app) newSummary() *reports.Summary {
	return &reports.Summary{Command: a.command.Name(), Build: batch.Build(), Tallies: []*reports.Tally{}}
}

// aborted adds the error that ended a command to its summary, and returns the summary.
func aborted(s *reports.Summary, err error) *reports.Summary {
	f := reports.Finding{Source: reports.SourceRun, Code: codeBadInput, Object: s.Command, Message: err.Error(), Undecided: true}
	var bug *batch.Bug
	switch {
	case errors.As(err, &bug):
		f = bug.Finding()
	case errors.Is(err, errInterrupted):
		f.Code = codeInterrupted
	}
	s.Tallies = append(s.Tallies, &reports.Tally{Name: s.Command, Findings: []*reports.Tallied{{Finding: f}}})
	return s
}

// The codes of findings about a command as a whole.
const (
	codeBadInput    reports.Code = "bad-input"
	codeInterrupted reports.Code = "interrupted"
)

// verdictError returns the error that gives a command the exit status of its summary.
func verdictError(s *reports.Summary) error {
	if s.Verdict() == reports.Held {
		return nil
	}
	return errFailed
}

// addShard adds the flags that spread a command's runs over processors and machines.
func addShard(flags *pflag.FlagSet, jobs *count, shard *batch.Shard) {
	flags.Var(jobs, "jobs", "`NUMBER` of runs side by side (default: the processors)")
	flags.Var(shard, "shard", "`I/N`: do only the I-th of N parts of the runs, for several machines")
}
