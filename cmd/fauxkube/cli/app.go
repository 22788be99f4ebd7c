package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/collector"
	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/progress"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/manifests/download"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

// Main runs the command that the program's arguments name, and returns the exit status. It sets up the garbage collector and
// handles signals, so call it once, from the program's main function.
func Main(options ...Option) int {
	a := newApp(os.Stdin, os.Stdout, os.Stderr)
	for _, o := range options {
		if err := o.apply(); err != nil {
			return a.end(err)
		}
	}
	if len(options) > 0 || len(foreign.Images()) > 0 {
		layout.SetProgram(invocation(os.Args[0])...)
	}
	collector.Start()
	if status, is := standIn(a, os.Args[0], os.Args[1:]); is {
		return status
	}
	return a.main(os.Args[1:])
}

// app is what all verbs share.
type app struct {
	in io.Reader
	// ctx ends when the program is told to stop.
	ctx context.Context
	// data is standard output. out is where text for people goes: there, or to standard error where a flag has data written
	// to standard output.
	data     *stream
	out, err *screen
	// command is the verb that runs, and files how many outputs it has opened.
	command *cobra.Command
	files   int
	// outputs decides which files the command may write.
	outputs outfile.Set
	// oldTrees has the folder of --from, within which the links of old charts may lead.
	oldTrees []string
	// downloads serves --download.
	downloads download.Downloader
	// saved is the command's result, or nil if it has none yet.
	saved *result
	// started sees every simulation before its first step, and placed its cluster. Tests plant faults there.
	started func(*sim.Simulation)
	placed  func(*cluster.Cluster)
	profile profiles
	// progress is nil unless the command shows its progress.
	progress *progress.Display
	// folders are open to scenarios beside their own.
	folders []string
	// programs are those that each run must start.
	programs builtPrograms
	// controlPlane has the files of --control-plane, as they were given.
	controlPlane foreign.ControlPlane
	// cluster is what --cluster names, once it has been read.
	cluster *scenarios.Scenario
	// helmWarnings are those that were printed. A drill renders a chart several times.
	helmWarnings sync.Map
	// words are those of the command line, after the program's name.
	words []string
	// split is nil unless the command is a shard with --part, or the merge. splitTaken says that executeAll has used it.
	split      *batch.Split
	splitTaken bool
	// loadedAll, if it is not nil, is called when a split command has read its inputs. --on kubernetes runs the shards there.
	loadedAll func() error
	// secondRuns is the value of --second-runs. savedRecordings counts those of failed runs.
	secondRuns      uint
	savedRecordings atomic.Int64
}

func newApp(in io.Reader, out, err *os.File) *app {
	data := &stream{file: out}
	return &app{in: in, ctx: context.Background(), data: data, out: &screen{stream: data}, err: &screen{stream: &stream{file: err}}}
}

// The exit statuses that are not 0. Signals are 128 and their number, as shells count.
const (
	statusFailed      = 1
	statusBadInput    = 2
	statusBug         = 3
	statusInterrupted = 128 + 2
	statusClosedPipe  = 128 + 13
)

var (
	// errFailed ends a command whose report already lists the failures.
	errFailed = errors.New("not everything held")
	// errInterrupted ends a command that was interrupted.
	errInterrupted = errors.New("interrupted")
	// errAborted is the reason why the remaining runs are skipped after an error.
	errAborted = errors.New("an earlier run was aborted")
	// errOutputClosed ends a command whose standard output was closed.
	errOutputClosed = errors.New("standard output was closed")
)

// main runs a command line and returns its exit status.
func (a *app) main(args []string) int {
	signalled, stop := signal.NotifyContext(context.Background(), interrupts()...)
	defer stop()
	root := a.rootCommand()
	named := a.claimOutputs(root, args)
	inputs.SetGuard(&a.outputs)
	defer inputs.SetGuard(nil)
	defer a.cleanUpAfterPanic()
	defer func() { a.progress.Stop() }() // After a panic.
	unwatch := context.AfterFunc(signalled, a.awaitSecondSignal)
	defer unwatch()
	ctx, cancel := context.WithCancelCause(signalled)
	defer cancel(nil)
	keepClosedPipes()
	a.data.closed = func() {
		if a.files == 0 {
			cancel(errOutputClosed)
		}
	}
	ctx = batch.WithTotals(ctx, &a.profile.totals)
	a.ctx, a.in, a.words = ctx, interruptible{ctx, a.in}, args
	root.SetArgs(args)
	err := root.ExecuteContext(ctx)
	a.progress.Stop()
	if stopped := a.profile.stop(); err == nil {
		err = stopped
	}
	return a.end(a.endOutputs(named, err, signalled.Err() != nil))
}

// end prints the error and returns the exit status. Output that could not be written is an error of every command.
func (a *app) end(err error) int {
	a.data.close()
	a.explain(errors.Join(err, a.data.err, a.out.err))
	if a.data.closedPipe() && status(err) != statusBug {
		return statusClosedPipe
	}
	return status(errors.Join(err, a.data.err, a.out.err))
}

// status is the exit status for what ended a verb.
func status(err error) int {
	switch {
	case err == nil:
		return 0
	case errors.As(err, new(*batch.Bug)):
		return statusBug
	case errors.Is(err, errInterrupted):
		return statusInterrupted
	case errors.Is(err, errFailed), errors.As(err, new(*scenarios.BreakdownError)):
		return statusFailed
	}
	return statusBadInput
}

// shownErrors is how many lines of errors are worth reading at once.
const shownErrors = 50

// explain prints an error, a line for each that was joined. What a report has said is not said again; of several bugs
// the first one's stack is enough.
func (a *app) explain(err error) {
	if err == nil {
		return
	}
	if bug := new(batch.Bug); errors.As(err, &bug) {
		fmt.Fprintln(a.err, strings.TrimSpace(bug.Stack))
	}
	said := []string{errFailed.Error()}
	if a.data.closedPipe() {
		said = append(said, errInterrupted.Error(), a.data.err.Error())
	}
	more, last := 0, ""
	for line := range strings.SplitSeq(layout.Printable(err.Error()), "\n") {
		if slices.ContainsFunc(said, func(earlier string) bool { return strings.HasSuffix(line, earlier) }) || line == "" {
			continue
		}
		if len(said) > shownErrors {
			more, last = more+1, line
			continue
		}
		fmt.Fprintln(a.err, "fauxkube: "+line)
		said = append(said, line)
	}
	if more > 1 {
		fmt.Fprintf(a.err, "fauxkube: and %d more\n", more-1)
	}
	if more > 0 { // The last line may say how to go on.
		fmt.Fprintln(a.err, "fauxkube: "+last)
	}
}
