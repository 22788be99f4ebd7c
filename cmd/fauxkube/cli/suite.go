package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/drill/project"
	"github.com/fauxkube/fauxkube/sim"
)

// suite is the runs of one test command.
type suite struct {
	app    *app
	flags  *testFlags
	groups []*suiteGroup
	jobs   []job
	began  time.Time
	cancel context.CancelCauseFunc

	size, ended, failed int
	errors              []error
	// stopped is why the suite ended early, or nil.
	stopped error
	// notes are about the suite as a whole.
	notes []reports.Note
	// levels are those of the project, if the suite is the project's.
	levels   project.Levels
	leveling project.Leveling
	// old is nil without --from.
	old *oldSuite
}

// suiteGroup is one scenario with those of its seeds that belong to the shard.
type suiteGroup struct {
	source
	// jobs are indices in suite.jobs, in ascending order. reports has an entry for each.
	jobs    []int
	reports []*reports.Report
}

func newSuite(a *app, f *testFlags, sources []source, notes []reports.Note) *suite {
	s := &suite{app: a, flags: f, notes: notes}
	for _, source := range sources {
		g := &suiteGroup{source: source}
		for _, seed := range seedsOf(source, f.seeds) {
			s.jobs = append(s.jobs, f.job(source, seed))
			if f.batch.shard.Has(uint64(len(s.jobs))) {
				g.jobs = append(g.jobs, len(s.jobs)-1)
			}
		}
		if len(g.jobs) > 0 {
			g.reports = make([]*reports.Report, len(g.jobs))
			s.groups, s.size = append(s.groups, g), s.size+len(g.jobs)
		}
	}
	keepTrails(s.jobs)
	return s
}

func (f *testFlags) job(s source, seed uint64) job {
	return newJob(s, scenarios.Options{Seed: seed, Mode: sim.Mode(f.mode), Splits: f.splits, Pods: f.pods, ExactRules: true})
}

// compare compares the runs with a baseline. It returns them with the extra runs which that took.
func (s *suite) compare(ctx context.Context, earlier, runs []*reports.Report) (*baseline.Result, []*reports.Report) {
	f := s.flags
	extra := &extraSeeds{
		app: s.app, batch: &f.batch, jobs: s.jobs, newJob: f.job, stopped: s.stopped, failFast: f.failFast, noExperiments: f.noExperiments,
		old: s.old,
	}
	if len(s.levels) > 0 {
		extra.level = func(r *reports.Report) *reports.Report { return s.leveling.Report(s.levels, r) }
	}
	compared, runs := extra.compare(ctx, earlier, runs, f.threshold)
	s.errors = append(s.errors, extra.errors...)
	if s.old != nil {
		s.old.blame(ctx, compared)
	}
	return compared, runs
}

// The reasons why a suite stops early.
var (
	errFirstFailure = errors.New("another run had failed (--fail-fast)")
	errOutOfTime    = errors.New("out of host time (--timeout)")
)

// execute runs the suite within its --timeout. It returns an error only if nothing could run.
func (s *suite) execute(limited context.Context) error {
	s.began = time.Now()
	ctx, cancel := context.WithCancelCause(limited)
	s.cancel = cancel
	defer s.cancel(nil)
	ended := make([]*reports.Report, len(s.jobs))
	notes, err := s.app.executeAll(ctx, s.flags.batch.options(), s.jobs, func(i int, r *reports.Report, err error) error {
		ended[i] = r
		s.done(ctx, i, r, err)
		return nil
	})
	s.notes = append(s.notes, notes...)
	if err != nil && !errors.Is(err, context.Cause(ctx)) {
		if s.ended == 0 {
			return err
		}
		s.errors = append(s.errors, err)
		s.cancel(err)
	}
	s.stopped = context.Cause(ctx)
	if !s.flags.noExperiments {
		makeExperiments(limited, s.jobs, ended)
	}
	return nil
}

// done takes one run's result.
func (s *suite) done(ctx context.Context, i int, r *reports.Report, err error) {
	s.ended++
	if err != nil {
		s.errors = append(s.errors, err)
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
	s.app.progress.Note(fmt.Sprintf("%d did not hold", s.failed))
}

func (s *suite) put(i int, r *reports.Report) {
	for _, g := range s.groups {
		if at, found := slices.BinarySearch(g.jobs, i); found {
			g.reports[at] = r
		}
	}
}

// left lists the jobs of a scenario that have no report.
func (s *suite) left(g *suiteGroup) (left []job) {
	for at, r := range g.reports {
		if r == nil {
			left = append(left, s.jobs[g.jobs[at]])
		}
	}
	return left
}

// ran leaves out the runs that have no report.
func ran(all []*reports.Report) []*reports.Report {
	return slices.DeleteFunc(slices.Clone(all), func(r *reports.Report) bool { return r == nil })
}

// all lists the reports in order, including those of seeds that did not run.
func (s *suite) all() (all []*reports.Report) {
	for _, g := range s.groups {
		all = append(all, ran(g.reports)...)
		if len(ran(g.reports)) < len(g.reports) {
			all = append(all, didNotRun(s.left(g), s.stopped)...)
		}
	}
	return all
}

// sheet returns the result of the suite. compared may be nil.
func (s *suite) sheet(runs []*reports.Report, compared *baseline.Result) *sheet.Sheet {
	shown := wording.SuiteSheet(runs)
	shown.OneScreen = true
	if errors.Is(s.stopped, errOutOfTime) && len(shown.Findings) > 0 {
		shown.Findings[0].Facts = append(shown.Findings[0].Facts, sheet.Fact{Label: "to run all", Text: "give a longer --timeout, or spread the runs with --shard"})
	}
	if compared != nil {
		compared.AddToSuite(shown, runs)
	}
	wording.AddNotes(shown, s.notes...)
	extent := units.Moment(time.Since(s.began).Seconds())
	if shards := s.app.split.Merged(); shards > 0 {
		extent = units.Count(shards, "shard")
	} else if s.size < len(s.jobs) {
		shown.Reason += ", of shard " + s.flags.batch.shard.String() + " only"
	}
	shown.Extent += " in " + extent
	return shown
}
