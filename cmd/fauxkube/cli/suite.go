package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/sim"
)

// suite is the runs of one test command.
type suite struct {
	app    *app
	flags  *testFlags
	line   *progressLine
	groups []*suiteGroup
	jobs   []job
	began  time.Time
	cancel context.CancelCauseFunc

	size, ended, failed int
	printed             int
	errors              []error
	// notes are about the suite as a whole.
	notes []reports.Note
}

// suiteGroup is one scenario with those of its seeds that belong to the shard.
type suiteGroup struct {
	source
	// jobs are indices in suite.jobs, in ascending order. reports has an entry for each.
	jobs    []int
	reports []*reports.Report
	missing int
}

func newSuite(a *app, f *testFlags, sources []source, notes []reports.Note) *suite {
	s := &suite{app: a, flags: f, line: a.newProgressLine(false), notes: notes}
	for _, source := range sources {
		g := &suiteGroup{source: source}
		for _, seed := range seedsOf(source, f.seeds) {
			s.jobs = append(s.jobs, newJob(source, scenarios.Options{Seed: seed, Mode: sim.Mode(f.mode)}))
			if f.batch.shard.Has(uint64(len(s.jobs))) {
				g.jobs = append(g.jobs, len(s.jobs)-1)
			}
		}
		if g.missing = len(g.jobs); g.missing > 0 {
			g.reports = make([]*reports.Report, g.missing)
			s.groups, s.size = append(s.groups, g), s.size+g.missing
		}
	}
	return s
}

// The reasons why a suite stops early.
var (
	errFirstFailure = errors.New("another run had failed (--fail-fast)")
	errOutOfTime    = errors.New("out of host time (--timeout)")
)

// execute runs the suite. It returns an error only if nothing could run.
func (s *suite) execute(ctx context.Context) error {
	s.began = time.Now()
	ctx, s.cancel = context.WithCancelCause(ctx)
	defer s.cancel(nil)
	ctx, stop := s.flags.limit(ctx)
	defer stop()
	notes, err := s.app.executeAll(ctx, s.flags.batch.options(), s.jobs, func(i int, r *reports.Report, err error) error {
		s.done(ctx, i, r, err)
		return nil
	})
	s.line.clear()
	s.notes = append(s.notes, notes...)
	if err != nil && !errors.Is(err, context.Cause(ctx)) {
		if s.ended == 0 {
			return err
		}
		s.errors = append(s.errors, err)
		s.cancel(err)
	}
	s.fillGaps(ctx)
	s.printGroups()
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
	s.line.clear()
	s.printGroups()
	s.line.draw(func() string { return fmt.Sprintf("%d of %d runs, %d failed", s.ended, s.size, s.failed) })
}

func (s *suite) put(i int, r *reports.Report) {
	for _, g := range s.groups {
		if at, found := slices.BinarySearch(g.jobs, i); found {
			g.reports[at] = r
			g.missing--
		}
	}
}

// fillGaps accounts for the runs that never began or were cut off. After a first failure they are left out; after a
// time-out or an interrupt they count as failed.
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
			left = append(left, s.jobs[g.jobs[at]])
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

// all lists the reports in order, including those of seeds that did not run because of --fail-fast.
func (s *suite) all() (all []*reports.Report) {
	for _, g := range s.groups {
		all = append(all, ran(g.reports)...)
		if len(ran(g.reports)) < len(g.reports) {
			all = append(all, didNotRun(s.left(g), errFirstFailure)...)
		}
	}
	return all
}

// conclude prints the notes and the totals.
func (s *suite) conclude() {
	s.app.printNotes(s.notes)
	held := 0
	for _, g := range s.groups {
		if g.held() {
			held++
		}
	}
	extent := time.Since(s.began).Round(10 * time.Millisecond).String()
	if shards := s.app.split.Merged(); shards > 0 {
		extent = layout.Count(shards, "shard")
	} else if s.size < len(s.jobs) {
		extent += ", of shard " + s.flags.batch.shard.String() + " only"
	}
	fmt.Fprintf(s.app.out, "%d of %d scenarios held, %s in %s\n", held, len(s.groups), layout.Count(s.ended, "run"), extent)
}

func (g *suiteGroup) held() bool {
	for _, r := range g.reports {
		if r == nil || !r.Held() {
			return false
		}
	}
	return true
}
