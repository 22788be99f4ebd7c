package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios/drill/project"
	"github.com/fauxkube/fauxkube/sim"
)

// testFlags are the flags of test.
type testFlags struct {
	changes
	run      string
	batch    batchFlags
	seeds    seeds
	mode     mode
	timeout  duration
	failFast bool
	splits   bool
	pods     bool
	// baseline is a file with the reports of earlier runs.
	baseline  string
	threshold share
	from      fromFlag

	noExperiments bool
}

func (a *app) testCommand() *cobra.Command {
	f := &testFlags{threshold: baseline.DefaultThreshold}
	f.varies = true
	c := &cobra.Command{
		Use:   "test [PATH...]",
		Short: "Run suites of scenarios, for CI",
		Long: `Run scenarios with all their seeds, on all processors. A PATH is a scenario file, a folder with scenarios (FOLDER and
FOLDER/... mean the same), or the name of a scenario in the library. Without a PATH, the suites of fauxkube.yaml are run;
see help project.

The verdict is followed by one finding for each cause, with its seeds and the command that repeats it, and a table of
the scenarios.

A scenario with spec.vary runs once for each combination of its values, under a name such as "shop nodes=10". A mistake
that several scenarios have at the same line, as in steps that they include, is one finding.

All files are read before anything runs, and a mistake in any of them ends the command with status 2. A warning names
the files in a folder that are neither run nor read by a scenario.

On GitHub Actions, findings become annotations. The step summary is written too, unless --markdown names another file.

With --baseline, the runs are compared with earlier reports that --json has written. If a metric is worse by more than
the threshold, its scenario runs with more seeds, up to eight. If all of them are worse, the command fails, and says by
how much and from which step on. See help baselines.

With --from, the baseline is the old version of the same PATHs, which runs with the same seeds, flags and programs. A
scenario whose inputs are equal in both versions runs once. A warning names each scenario that is new or deleted, and
each check that is gone or has another expression or bound. If something is worse, the scenario runs again with parts
of the change undone, to find the field that is to blame. Each such field is one finding. --from goes with --shard, but
not with --part or --on.

Exit status: 0 everything held; 1 something did not hold, or did not end in time; 2 bad files or flags; 3 a bug of
Fauxkube; 130 interrupted.`,
		Example: `  fauxkube test scenarios/...
  fauxkube test quickstart my-scenario.yaml --seeds 1-100
  fauxkube test scenarios --run 'rolling|drain' --junit junit.xml --timeout 10m
  fauxkube test scenarios/... --seeds 1-10 --baseline main.json
  fauxkube test scenarios/... --from origin/main`,
		ValidArgsFunction: completeScenarios,
		RunE: func(c *cobra.Command, args []string) error {
			f.splits, f.pods = a.showsSplits(c), wantsPods(c)
			return a.test(c.Context(), f, args)
		},
	}
	flags := c.Flags()
	flags.StringVar(&f.run, "run", "", "run only the scenarios whose names match this regular `EXPRESSION`")
	f.batch.add(flags)
	flags.Var(&f.seeds, "seeds", "`SEEDS` to run instead of the scenarios' own, such as 1-20 or 1-3,7")
	flags.Var(&f.mode, "mode", modeUsage)
	flags.Var(&f.timeout, "timeout", "limit of real `TIME` for all runs together; if any is unfinished then, the exit status is 1")
	flags.BoolVar(&f.failFast, "fail-fast", false, "stop at the first failure")
	flags.StringVar(&f.baseline, "baseline", "", "compare with the earlier reports in `FILE`, and fail if something is worse")
	flags.StringVar(&f.from.name, "from", "", "also run the old version, a git revision or `FOLDER`, and fail if something is worse")
	addThreshold(c, &f.threshold)
	f.addSettings(flags)
	f.addAccepted(flags)
	a.addSecondRuns(flags)
	addNoExperiments(flags, &f.noExperiments)
	addPodsCSV(c)
	completeChoices(c, "mode", sim.Benchmark.String(), sim.Hunt.String())
	return c
}

// test is the verb: find, prepare, run, render.
func (a *app) test(ctx context.Context, f *testFlags, args []string) error {
	if err := f.checkFrom(a); err != nil {
		return err
	}
	defer f.from.close()
	if a.split.Sharding() {
		return a.testShard(ctx, f, args)
	}
	files, err := openResult(a, podsFormat)
	if err != nil {
		return err
	}
	defer files.discard()
	earlier, err := a.readBaseline(f.baseline)
	var s *suite
	if err == nil {
		s, err = a.prepareSuite(f, args)
	}
	limited, stop := f.limit(ctx)
	defer stop()
	if err == nil {
		err = s.execute(limited)
	}
	if err != nil {
		runs := nothingRan(args, err)
		return errors.Join(err, saveRuns(files, wording.SuiteSheet(runs), a.summarize(runs, nil), runs, nil))
	}
	runs := s.leveled(s.all())
	var compared *baseline.Result
	if f.baseline != "" || s.old != nil {
		compared, runs = s.compare(limited, earlier, runs)
	}
	summary := a.summarize(runs, s.notes)
	if compared != nil {
		summary.Tallies = append(summary.Tallies, compared.Tally())
	}
	shown := s.sheet(runs, compared)
	s.levels.Warn(shown)
	s.leveling.Mention(shown)
	err = errors.Join(append(s.errors, printSheet(a, shown), f.batch.saved(saveRuns(files, shown, summary, runs, compared)))...)
	verdict := verdictError(summary)
	if verdict != nil && ctx.Err() != nil {
		verdict = errInterrupted
	}
	return cmp.Or(err, verdict)
}

// testShard runs a shard of a suite. One that runs out of time has failed, and writes no part.
func (a *app) testShard(ctx context.Context, f *testFlags, args []string) error {
	s, err := a.prepareSuite(f, args)
	if err != nil {
		return err
	}
	ctx, stop := f.limit(ctx)
	defer stop()
	if err = a.executeShard(ctx, f.batch.options(), s.jobs); errors.Is(err, errOutOfTime) {
		return errors.Join(fmt.Errorf("no part was written: %w", err), errFailed)
	}
	return err
}

// limit applies --timeout.
func (f *testFlags) limit(ctx context.Context) (context.Context, context.CancelFunc) {
	if f.timeout == 0 {
		return ctx, func() {}
	}
	return context.WithTimeoutCause(ctx, time.Duration(f.timeout), errOutOfTime)
}

// readBaseline reads the reports of earlier runs, if there are to be any.
func (a *app) readBaseline(path string) ([]*reports.Report, error) {
	if path == "" {
		if a.command.Flags().Changed("threshold") && !a.command.Flags().Changed("from") {
			return nil, errors.New("--threshold goes with --baseline or --from")
		}
		return nil, nil
	}
	all, err := readReports(path)
	if err != nil {
		return nil, fmt.Errorf("--baseline: %w", err)
	}
	return all, nil
}

// prepareSuite loads all files before anything runs.
func (a *app) prepareSuite(f *testFlags, args []string) (_ *suite, err error) {
	var levels project.Levels
	if len(args) == 0 && f.cluster == "" {
		args, levels, err = projectSuites(a)
	}
	if err != nil {
		return nil, err
	}
	wanted, err := regexp.Compile(f.run)
	if err != nil {
		return nil, fmt.Errorf("--run: %w", err)
	}
	sources, notes, err := a.loadAll(args, f.changes)
	if err != nil {
		return nil, err
	}
	chosen := slices.DeleteFunc(slices.Clone(sources), func(s source) bool { return !wanted.MatchString(s.scenario.Title()) })
	if len(chosen) == 0 {
		return nil, fmt.Errorf("--run: no scenario's name matches %s", f.run)
	}
	if others := len(sources) - len(chosen); others > 0 {
		notes = append(notes, reports.Note{Kind: reports.Skipped, Code: codeNotSelected, Message: fmt.Sprintf("--run leaves out %d of %d scenarios", others, len(sources))})
	}
	s := newSuite(a, f, chosen, append(notes, a.seedWarning(f.seeds)...))
	s.levels = levels
	return s, s.openOld(args, chosen, wanted)
}
