package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/lockstep"
)

// verifyFlags are the flags of verify.
type verifyFlags struct {
	runFlags
	gomaxprocs []int
}

// arguments accepts no argument if flags say what is run.
func (f *verifyFlags) arguments(c *cobra.Command, args []string) error {
	if f.hasManifests() {
		return nil // runSources refuses a scenario beside them.
	}
	return f.scenarioOrCluster(c, args)
}

func (a *app) verifyCommand() *cobra.Command {
	f := &verifyFlags{}
	c := &cobra.Command{
		Use:   "verify (SCENARIO | -f MANIFEST... | -k FOLDER | --chart FOLDER | --cluster FILE)",
		Short: "Check that a scenario repeats exactly, by running it in two processes",
		Long: `Run a scenario in two processes at once, with different values of GOMAXPROCS, and compare them event by event. If they
are equal, the exit status is 0, whether or not the scenario's expectations hold. Otherwise the first difference is
shown with the events before it, and the status is 3, because that is a bug of Fauxkube.

Real controllers are first run twice. If they differ, the first request that differs is shown, and the status is 1. The two
processes then replay what the controllers have sent. See help repeating.`,
		Example: `  fauxkube verify quickstart
  fauxkube verify my-scenario.yaml --seeds 1-20 --gomaxprocs 1,8`,
		Args:              f.arguments,
		ValidArgsFunction: completeOneScenario,
		RunE:              func(c *cobra.Command, args []string) error { return a.verify(c.Context(), f, args) },
	}
	flags := c.Flags()
	flags.Var(&f.seeds, "seeds", "`SEEDS` to run instead of the scenario's, such as 1-20")
	flags.Var((*oneSeed)(&f.seeds), "seed", "`SEED` to use instead of the scenario's")
	flags.Var(&f.mode, "mode", modeUsage)
	flags.IntSliceVar(&f.gomaxprocs, "gomaxprocs", []int{1, 2}, "GOMAXPROCS of the two processes, as `A,B`")
	c.MarkFlagsMutuallyExclusive("seed", "seeds")
	f.addManifests(flags)
	f.addNamespace(flags)
	completeChoices(c, "mode", sim.Benchmark.String(), sim.Hunt.String())
	return c
}

func (a *app) verify(ctx context.Context, f *verifyFlags, args []string) error {
	if len(f.gomaxprocs) != 2 || min(f.gomaxprocs[0], f.gomaxprocs[1]) < 1 {
		return errors.New("--gomaxprocs: want two numbers of at least 1, e.g. 1,2")
	}
	if slices.Contains(slices.Concat(args, f.manifests), "-") || f.cluster == "-" {
		return errors.New("verify reads its scenario twice, and standard input only once: name a file")
	}
	sources, err := a.runSources(&f.runFlags, args)
	if err != nil {
		return err
	}
	if len(sources) > 1 {
		return fmt.Errorf("%s holds %d scenarios: verify requires exactly one", args[0], len(sources))
	}
	var verdict error
	for _, seed := range seedsOf(sources[0], f.seeds) {
		j := newJob(sources[0], scenarios.Options{Seed: seed, Mode: sim.Mode(f.mode)})
		if repeats, err := a.verifyWithControllers(ctx, f, j); err != nil {
			return err
		} else if !repeats {
			verdict = errFailed
		}
	}
	return verdict
}

// verifySeed compares two children.
func (a *app) verifySeed(parent context.Context, f *verifyFlags, j job) error {
	ctx, stop := context.WithCancel(parent)
	defer stop()
	var children [2]*child
	for i, processors := range f.gomaxprocs {
		c, err := startChild(ctx, j, i, processors)
		if err != nil {
			return err
		}
		defer c.end(stop)
		children[i] = c
	}
	result, err := lockstep.Compare(children[0].side, children[1].side)
	var difference *lockstep.Difference
	switch {
	case err == nil:
		return a.printEqual(j, children, result)
	case ctx.Err() != nil:
		return errInterrupted
	case errors.As(err, &difference):
		return a.differs(f, j, difference)
	}
	err = brokeOff(children, j, err, stop)
	if parent.Err() != nil { // The children had the signal first.
		return errInterrupted
	}
	return err
}

func (a *app) printEqual(j job, children [2]*child, result lockstep.Result) error {
	what := "equal"
	if j.options.Replay != "" {
		what = "two replays of its controllers are equal"
	}
	_, err := fmt.Fprintf(a.out, "%s seed %d: %s over %s steps\n", j.scenario.Metadata.Name, j.options.Seed, what, thousands(result.Steps))
	for _, c := range children {
		if err == nil {
			_, err = fmt.Fprintf(a.out, "%s  digest: %016x\n", c.side.Name, result.Digest)
		}
	}
	return err
}

const codeRunsDiffer reports.Code = "runs-differ"

// differs prints both sides of the first step that differs.
func (a *app) differs(f *verifyFlags, j job, d *lockstep.Difference) error {
	fmt.Fprintf(a.out, "%s seed %d: the runs differ at step %d\n\n  both:\n", j.scenario.Metadata.Name, j.options.Seed, d.Step)
	for _, line := range d.Before {
		fmt.Fprintln(a.out, "    "+line)
	}
	fmt.Fprintf(a.out, "\n  %s\n  %s\n\n", d.ALine, d.BLine)
	repeat := layout.Command(slices.Concat([]string{"fauxkube", "verify"}, j.words, []string{
		"--seed", uintText(j.options.Seed), "--mode", j.options.Mode.String(), "--gomaxprocs", fmt.Sprintf("%d,%d", f.gomaxprocs[0], f.gomaxprocs[1]),
	})...)
	return &batch.Bug{
		Label: batch.Label{Run: fmt.Sprintf("scenario %s, seed %d", j.scenario.Metadata.Name, j.options.Seed), Repeat: repeat},
		Code:  codeRunsDiffer, What: fmt.Sprintf("two runs of one seed differ at step %d", d.Step),
	}
}

// child is one of the two processes.
type child struct {
	side    lockstep.Side
	command *exec.Cmd
	in      io.Closer
	errors  strings.Builder
}

func startChild(ctx context.Context, j job, index, processors int) (*child, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	words := append([]string{childVerb}, j.words...)
	if j.options.Replay != "" {
		words = append(words, "--replay", j.options.Replay)
	}
	c := &child{command: exec.CommandContext(ctx, program, append(words, "--seed", uintText(j.options.Seed), "--mode", j.options.Mode.String())...)}
	c.command.Args[0] = os.Args[0]
	c.command.Env = append(os.Environ(), "GOMAXPROCS="+strconv.Itoa(processors))
	c.command.Stderr = &c.errors
	in, err := c.command.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := c.command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := c.command.Start(); err != nil {
		return nil, fmt.Errorf("the second process cannot be started: %w", err)
	}
	c.in = in
	c.side = lockstep.Side{Name: fmt.Sprintf("process %d, GOMAXPROCS=%d", index+1, processors), In: in, Out: out}
	return c, nil
}

// end waits for a child that has nothing left to say.
func (c *child) end(stop context.CancelFunc) {
	stop()
	_ = c.in.Close()
	_ = c.command.Wait()
}

// brokeOff explains a comparison that came to no end with what the children said.
func brokeOff(children [2]*child, j job, err error, stop context.CancelFunc) error {
	b := &batch.Bug{Label: j.label(), Code: batch.CodeWorkerDied, What: err.Error()}
	// Whoever broke down is given the time to say why. The other one only misses its parent.
	defer time.AfterFunc(lastWords, stop).Stop()
	for _, c := range children {
		_ = c.in.Close()
		_ = c.command.Wait()
		if said := c.errors.String(); b.Stack == "" || strings.Contains(b.Stack, lockstep.ParentGone) {
			b.Stack = said
		}
	}
	return b
}

// lastWords is how long a child that broke down may take to say so.
const lastWords = 10 * time.Second

// childVerb is the hidden verb by which verify starts its children.
const childVerb = "lockstep-child"

// childCommand runs a scenario and reports it block by block over standard input and output.
func (a *app) childCommand() *cobra.Command {
	var f verifyFlags
	c := &cobra.Command{
		Use: childVerb, Hidden: true, Args: f.arguments,
		RunE: func(c *cobra.Command, args []string) error { return a.child(c.Context(), &f, args) },
	}
	c.Flags().Var((*oneSeed)(&f.seeds), "seed", "seed")
	c.Flags().Var(&f.mode, "mode", "mode")
	c.Flags().StringVar(&f.replay, "replay", "", "recording")
	f.addManifests(c.Flags())
	f.addNamespace(c.Flags())
	return c
}

func (a *app) child(ctx context.Context, f *verifyFlags, args []string) error {
	sources, err := a.runSources(&f.runFlags, args)
	if err != nil {
		return err
	}
	signal.Reset(os.Interrupt) // The parent gets it too, and ends its children.
	reporter := lockstep.NewReporter(a.in, a.data, func() { os.Exit(0) })
	j := newJob(sources[0], scenarios.Options{
		Seed: f.seeds[0], Mode: sim.Mode(f.mode), Configure: reporter.Configure, Replay: f.replay,
	})
	finish := j.carryOut
	j.carryOut = func(ctx context.Context, run *scenarios.Execution) (*reports.Report, error) {
		reporter.Watch(run.Simulation())
		return finish(ctx, run)
	}
	report, err := a.execute(ctx, j)
	if err != nil {
		return err
	}
	reporter.Finish(sim.HashString(report.Outcome))
	return nil
}
