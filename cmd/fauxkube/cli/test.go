package cli

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/sim"
)

// testFlags are the flags of test.
type testFlags struct {
	changes
	run      string
	jobs     count
	seeds    seeds
	mode     mode
	timeout  duration
	failFast bool
	// baseline is a file with the reports of earlier runs.
	baseline  string
	threshold share
	results   resultFlags
	quiet     bool
	verbose   bool
}

func (a *app) testCommand() *cobra.Command {
	f := &testFlags{threshold: baseline.DefaultThreshold}
	c := &cobra.Command{
		Use:   "test PATH...",
		Short: "Run suites of scenarios, for CI",
		Long: `Run every scenario with every one of its seeds, spread over the processors. A PATH is a scenario file, a folder with
scenarios in it (folder and folder/... mean the same), or the name of a scenario of the library.

A line a scenario says how it went; for a failing one follow what did not hold and the command that repeats it. All
files are read before anything runs: a mistake in one of them ends the command with status 2.

On GitHub Actions the step summary is written without being asked for, unless --markdown names another file.

With --baseline, the runs are compared with earlier ones, whose reports --json has written. What has become worse fails the
command, with the metric, by how much, and since which step. See report diff.

Exit status: 0 everything held; 1 something did not hold, or did not end in time; 2 bad files or flags; 3 a bug of
Fauxkube; 130 interrupted.`,
		Example: `  fauxkube test scenarios/...
  fauxkube test quickstart my-scenario.yaml --seeds 1-100
  fauxkube test scenarios --run 'rolling|drain' --junit junit.xml --timeout 10m
  fauxkube test scenarios/... --seeds 1-10 --baseline main.json`,
		ValidArgsFunction: completeScenarios,
		RunE:              func(c *cobra.Command, args []string) error { return a.test(c.Context(), f, args) },
	}
	flags := c.Flags()
	flags.StringVar(&f.run, "run", "", "only scenarios whose names match the regular `EXPRESSION`")
	flags.Var(&f.jobs, "jobs", "`NUMBER` of runs side by side (default: the processors)")
	flags.Var(&f.seeds, "seeds", "`SET` of seeds, e.g. 1-20 or 1-3,7, in place of the scenarios' own")
	flags.Var(&f.mode, "mode", modeUsage)
	flags.Var(&f.timeout, "timeout", "host `TIME` for all runs together; what has not ended by then has failed")
	flags.BoolVar(&f.failFast, "fail-fast", false, "stop at the first failure")
	flags.StringVar(&f.baseline, "baseline", "", "`FILE` with the reports of earlier runs, to compare these with")
	addThreshold(c, &f.threshold)
	f.addSettings(flags)
	f.results.add(flags)
	flags.BoolVarP(&f.quiet, "quiet", "q", false, "print failing scenarios only")
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "print everything that the first failing seed found")
	c.MarkFlagsMutuallyExclusive("quiet", "verbose")
	completeChoices(c, "mode", sim.Benchmark.String(), sim.Hunt.String())
	return c
}

// test is the verb: find, prepare, run, render.
func (a *app) test(ctx context.Context, f *testFlags, args []string) error {
	files, err := f.results.create(a)
	if err != nil {
		return err
	}
	defer files.discard()
	write := func(runs []*reports.Report, compared *baseline.Result) error {
		err := files.write(runs, compared)
		if files.markdown == nil {
			err = errors.Join(err, a.writeStepSummary(runs, compared))
		}
		return err
	}
	earlier, err := a.readBaseline(f)
	var sources []source
	if err == nil {
		sources, err = a.testSources(f, args)
	}
	if err != nil {
		return errors.Join(err, write(nothingRan(args, err), nil))
	}
	s := newSuite(a, f, sources)
	s.execute(ctx)
	runs := s.all()
	if f.results.html != "" {
		a.explainFailures(ctx, s.jobs, runs)
	}
	if f.baseline == "" {
		return errors.Join(write(runs, nil), s.conclude(ctx))
	}
	compared := baseline.Compare(earlier, runs, float64(f.threshold))
	err = errors.Join(write(runs, compared), s.conclude(ctx), compared.WriteTerminal(a.out, a.out.width(), baseline.Regressions))
	if err == nil && compared.Regressed() {
		return errFailed
	}
	return err
}

// readBaseline reads the reports of earlier runs, if there are to be any.
func (a *app) readBaseline(f *testFlags) ([]*reports.Report, error) {
	if f.baseline == "" {
		if a.command.Flags().Changed("threshold") {
			return nil, errors.New("--threshold goes with --baseline")
		}
		return nil, nil
	}
	all, err := readReports(f.baseline)
	if err != nil {
		return nil, fmt.Errorf("--baseline: %w", err)
	}
	return all, nil
}

// testSources loads all files before anything runs.
func (a *app) testSources(f *testFlags, args []string) ([]source, error) {
	if len(args) == 0 {
		return nil, errors.New("test requires a PATH, e.g. scenarios/...; see `fauxkube test --help`")
	}
	wanted, err := regexp.Compile(f.run)
	if err != nil {
		return nil, fmt.Errorf("--run: %w", err)
	}
	sources, err := a.loadAll(args, f.changes)
	if err != nil {
		return nil, err
	}
	var chosen []source
	for _, s := range sources {
		if wanted.MatchString(s.scenario.Metadata.Name) {
			chosen = append(chosen, s)
		}
	}
	if len(chosen) == 0 {
		return nil, fmt.Errorf("--run: no scenario's name matches %s", f.run)
	}
	return chosen, nil
}

// suite is the runs of one test command.
type suite struct {
	app    *app
	flags  *testFlags
	line   *progressLine
	groups []*suiteGroup
	jobs   []job
	began  time.Time
	cancel context.CancelCauseFunc

	ended, failed int
	printed       int
	bugs          []error
}

// suiteGroup is one scenario with all its seeds: jobs first to first+len(reports)-1.
type suiteGroup struct {
	source
	first   int
	reports []*reports.Report
	missing int
}

func newSuite(a *app, f *testFlags, sources []source) *suite {
	s := &suite{app: a, flags: f, line: a.newProgressLine(false)}
	for _, source := range sources {
		g := &suiteGroup{source: source, first: len(s.jobs)}
		for _, seed := range seedsOf(source, f.seeds) {
			s.jobs = append(s.jobs, newJob(source, scenarios.Options{Seed: seed, Mode: sim.Mode(f.mode)}))
		}
		g.missing = len(s.jobs) - g.first
		g.reports = make([]*reports.Report, g.missing)
		s.groups = append(s.groups, g)
	}
	return s
}

// Why a suite ends before its end.
var (
	errFirstFailure = errors.New("another run had failed (--fail-fast)")
	errOutOfTime    = errors.New("out of host time (--timeout)")
)

func (s *suite) execute(ctx context.Context) {
	s.began = time.Now()
	ctx, s.cancel = context.WithCancelCause(ctx)
	defer s.cancel(nil)
	if s.flags.timeout > 0 {
		var stop context.CancelFunc
		ctx, stop = context.WithTimeoutCause(ctx, time.Duration(s.flags.timeout), errOutOfTime)
		defer stop()
	}
	parallel := int(s.flags.jobs)
	if parallel == 0 {
		parallel = runtime.GOMAXPROCS(0)
	}
	s.app.executeAll(ctx, s.jobs, parallel, func(i int, r *reports.Report, err error) { s.done(ctx, i, r, err) })
	s.line.clear()
	s.fillGaps(ctx)
	s.printGroups()
}

// done takes one run's result.
func (s *suite) done(ctx context.Context, i int, r *reports.Report, err error) {
	s.ended++
	if err != nil {
		s.bugs = append(s.bugs, err)
	}
	if r.Partial != "" && err == nil && errors.Is(context.Cause(ctx), errFirstFailure) {
		return // It was cut off, and says nothing about its scenario.
	}
	if !r.Held() {
		s.failed++
		if s.flags.failFast {
			s.cancel(errFirstFailure)
		}
	}
	s.put(i, r)
	s.line.clear()
	s.printGroups()
	s.line.draw(func() string { return fmt.Sprintf("%d of %d runs, %d failed", s.ended, len(s.jobs), s.failed) })
}

func (s *suite) put(i int, r *reports.Report) {
	for _, g := range s.groups {
		if at := i - g.first; at >= 0 && at < len(g.reports) {
			g.reports[at] = r
			g.missing--
		}
	}
}

// fillGaps accounts for the runs that never began or were cut off. After a first failure they are left out; for want
// of time, or interrupted, they have failed.
func (s *suite) fillGaps(ctx context.Context) {
	why := context.Cause(ctx)
	for _, g := range s.groups {
		if left := s.left(g); len(left) > 0 && why != nil && !errors.Is(why, errFirstFailure) {
			g.reports = append(ran(g.reports), didNotRun(left, why)...)
			s.failed += len(left)
		}
		g.missing = 0
	}
}

// left lists the jobs of a scenario that have no report.
func (s *suite) left(g *suiteGroup) (left []job) {
	for at, r := range g.reports {
		if r == nil {
			left = append(left, s.jobs[g.first+at])
		}
	}
	return left
}

// ran leaves out the runs that have no report.
func ran(all []*reports.Report) []*reports.Report {
	return slices.DeleteFunc(slices.Clone(all), func(r *reports.Report) bool { return r == nil })
}

// printGroups prints, in order, the scenarios of which all runs have ended.
func (s *suite) printGroups() {
	for s.printed < len(s.groups) && s.groups[s.printed].missing == 0 {
		s.printGroup(s.groups[s.printed])
		s.printed++
	}
}

func (s *suite) printGroup(g *suiteGroup) {
	runs := ran(g.reports)
	if len(runs) == 0 {
		fmt.Fprintf(s.app.out, "skip  %-32s  %v\n", g.scenario.Metadata.Name, errFirstFailure)
		return
	}
	_ = reports.WriteRuns(s.app.out, runs, s.app.layout(s.flags.quiet, s.flags.verbose)) // The screen keeps the error.
}

// all lists the reports in order, with those of seeds that a first failure has spared.
func (s *suite) all() (all []*reports.Report) {
	for _, g := range s.groups {
		all = append(all, ran(g.reports)...)
		if len(ran(g.reports)) < len(g.reports) {
			all = append(all, didNotRun(s.left(g), errFirstFailure)...)
		}
	}
	return all
}

// conclude prints the totals and turns them into the exit status.
func (s *suite) conclude(ctx context.Context) error {
	held := 0
	for _, g := range s.groups {
		if g.held() {
			held++
		}
	}
	fmt.Fprintf(s.app.out, "%d of %d scenarios held, %s in %s\n", held, len(s.groups), layout.Count(s.ended, "run"), time.Since(s.began).Round(10*time.Millisecond))
	switch {
	case len(s.bugs) > 0:
		return errors.Join(s.bugs...)
	case held == len(s.groups):
		return nil
	case ctx.Err() != nil:
		return errInterrupted
	}
	return errFailed
}

func (g *suiteGroup) held() bool {
	for _, r := range g.reports {
		if r == nil || !r.Held() {
			return false
		}
	}
	return true
}
