package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/cpuprofile"
	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/verify"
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

func verifyCommand(a *app) *cobra.Command {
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
		RunE:              func(c *cobra.Command, args []string) error { return f.verify(c.Context(), a, args) },
	}
	flags := c.Flags()
	flags.Var(&f.seeds, "seeds", "")
	flags.Var(&f.mode, "mode", modeUsage)
	flags.IntSliceVar(&f.gomaxprocs, "gomaxprocs", []int{1, 2}, "GOMAXPROCS of the two processes, as `A,B`")
	f.addManifests(flags)
	f.addNamespace(flags)
	completeChoices(c, "mode", sim.Benchmark.String(), sim.Hunt.String())
	return c
}

func (f *verifyFlags) source(a *app, args []string) (source, error) {
	if len(f.gomaxprocs) != 2 || min(f.gomaxprocs[0], f.gomaxprocs[1]) < 1 {
		return source{}, errors.New("--gomaxprocs: want two numbers of at least 1, e.g. 1,2")
	}
	if slices.Contains(slices.Concat(args, f.manifests), "-") || f.cluster == "-" {
		return source{}, errors.New("verify reads its scenario twice, and standard input only once: name a file")
	}
	sources, err := a.runSources(&f.runFlags, args)
	if err != nil {
		return source{}, err
	}
	if len(sources) > 1 {
		return source{}, fmt.Errorf("%s holds %d scenarios: verify requires exactly one", args[0], len(sources))
	}
	return sources[0], nil
}

// verify is the verb.
func (f *verifyFlags) verify(ctx context.Context, a *app, args []string) error {
	w, err := openResult(a)
	if err != nil {
		return err
	}
	defer w.discard()
	summary := a.newSummary()
	s, err := f.source(a, args)
	if err != nil {
		return w.abort(summary, err)
	}
	all := seedsOf(s, f.seeds)
	r := &verify.Result{Scenario: s.scenario.Metadata.Name, File: s.scenario.File, GOMAXPROCS: [2]int(f.gomaxprocs), Planned: len(all), Notes: a.seedWarning(f.seeds)}
	count := batch.Begin(ctx, batch.Stage{Unit: "seed", Total: len(all)})
	for i := 0; i < len(all) && err == nil; i++ {
		err = verifySeed(batch.WithoutStages(ctx), a, newJob(s, scenarios.Options{Seed: all[i], Mode: sim.Mode(f.mode)}), r)
		count(i + 1)
	}
	if err != nil && ctx.Err() != nil {
		err = errInterrupted
	}
	if summary.Tallies = append(summary.Tallies, r.Tally()); err != nil {
		aborted(summary, err)
	}
	return cmp.Or(errors.Join(err, w.write(result{sheet: r.Sheet(), summary: summary})), verdictError(summary))
}

// verifySeed adds a comparison to a result. It runs real controllers twice, and then compares two replays of them. So a race of a
// controller is not taken for a bug of Fauxkube.
func verifySeed(ctx context.Context, a *app, j job, r *verify.Result) (err error) {
	words := slices.Concat(j.words, []string{"--seed", uintText(j.options.Seed), "--mode", j.options.Mode.String()})
	processors := []string{"--gomaxprocs", fmt.Sprintf("%d,%d", r.GOMAXPROCS[0], r.GOMAXPROCS[1])}
	seed := verify.Seed{Seed: j.options.Seed, Repeat: layout.Command(slices.Concat([]string{"fauxkube", "verify"}, words, processors)...)}
	if foreign.AnyRegistered() {
		folder, err := os.MkdirTemp("", "fauxkube-verify-")
		if err != nil {
			return err
		}
		defer func() { _ = os.RemoveAll(folder) }() // It is only a temporary one.
		path := filepath.Join(folder, "recording")
		if seed.Controllers, err = recordTwice(ctx, a, j, path); err != nil {
			return err
		} else if seed.Controllers != nil {
			words = append(words, "--replay", path)
		}
	}
	seed.Equal, err = verify.Compare(ctx, slices.Concat([]string{childVerb}, words, a.programWords()), r.GOMAXPROCS, j.label())
	if err != nil && (ctx.Err() != nil || !errors.As(err, &seed.Difference)) {
		return err
	}
	if r.Seeds = append(r.Seeds, seed); seed.Difference != nil {
		return seed.Bug(r.Scenario)
	}
	return nil
}

// recordTwice records a job's real controllers, and returns the note on their second run, or nil if none has run.
func recordTwice(ctx context.Context, a *app, j job, path string) (*reports.Note, error) {
	j.options.SecondRun = true
	j.carryOut = func(ctx context.Context, run *scenarios.Execution) (*reports.Report, error) {
		report, err := run.Finish(ctx)
		if err != nil {
			return nil, err
		}
		return report, run.SaveRecording(path)
	}
	report, err := a.execute(ctx, j)
	if err = cmp.Or(ctx.Err(), err); err != nil || report.Repeating == nil {
		return nil, err
	}
	var images []string
	for _, c := range report.Controllers {
		images = append(images, c.Image)
	}
	note := report.Repeating.Note(images)
	return &note, nil
}

// childVerb is the hidden verb by which verify starts its children.
const childVerb = "lockstep-child"

// childCommand runs a scenario and reports it block by block over standard input and output.
func childCommand(a *app) *cobra.Command {
	var f verifyFlags
	c := &cobra.Command{
		Use: childVerb, Hidden: true, Args: f.arguments,
		RunE: func(c *cobra.Command, args []string) error { return runChild(c.Context(), a, &f, args) },
	}
	c.Flags().Var((*oneSeed)(&f.seeds), "seed", "seed")
	c.Flags().Var(&f.mode, "mode", "mode")
	c.Flags().StringVar(&f.replay, "replay", "", "recording")
	f.addManifests(c.Flags())
	f.addNamespace(c.Flags())
	return c
}

func runChild(ctx context.Context, a *app, f *verifyFlags, args []string) error {
	stopProfile, err := cpuprofile.StartWorker()
	if err != nil {
		return err
	}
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
	report, err := a.execute(batch.WithObserver(ctx, verify.StateSender{Errors: a.err}), j)
	if err = errors.Join(err, stopProfile()); err != nil { // The parent kills this process after Finish.
		return err
	}
	reporter.Finish(sim.HashString(report.Outcome))
	return nil
}
