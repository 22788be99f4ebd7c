package compare

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/compare/internal/userpolicy"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
)

// RunOptions say how to run a comparison. The zero value runs all of it on all processors, without a journal.
type RunOptions struct {
	// Jobs is the largest number of runs at once.
	Jobs  int
	Shard batch.Shard
	// Journal is a file in which finished runs are kept, so that the same comparison resumes after an interrupt or an error. It is removed
	// when all runs are done and Save has succeeded.
	Journal string
	// Split, if not nil, takes the place of Shard and Journal. If it is a shard, Run returns no document.
	Split *batch.Split
	// Repeat returns the command that repeats a run.
	Repeat func(Cell) string
	// With returns the command of the same comparison with other candidates. It may be nil.
	With func(schedulers, programs []string) string
	// ThreadClock returns the processor time of the calling thread. Without it, runs that do not measure their own time have none.
	ThreadClock func() time.Duration
	// JobsCSV, if not nil, gets a row for each job of each run, after Save. Resumed and merged runs are repeated for it.
	JobsCSV io.Writer
	// PodsCSV is the same for the table of pods. The subject needs Options.KeepPods.
	PodsCSV io.Writer

	// Begin is called before the first run, and Ended after each run that was not resumed.
	Begin func(Start)
	Ended func()
	// Save is called with the document that Run is going to return, even if it is partial, and with the error that ended the runs.
	Save func(d *comparison.Document, ended error) error
}

// Start describes the work that Run is about to do.
type Start struct {
	// Runs is the number of runs in the shard. Resumed of them come from the journal.
	Runs, Resumed int
	// Replaced is the journal of another comparison or build that was moved out of the way, or nil.
	Replaced *batch.Stored
}

// CodeRunError is the code of a finding that says that a run ended with an error.
const CodeRunError reports.Code = "run-error"

// Run runs a comparison. An error of a run, such as a *batch.Bug, and the end of ctx stop it. It then returns the error together with
// a partial document, in which the error is a finding of its run. The document is nil if the journal or the parts cannot be used.
func Run(ctx context.Context, s Subject, o RunOptions) (*comparison.Document, error) {
	jobRows, jobsErr := openSpool(jobsCSV, o.JobsCSV)
	defer jobRows.discard()
	podRows, podsErr := openSpool(podsCSV, o.PodsCSV)
	defer podRows.discard()
	if err := cmp.Or(jobsErr, podsErr); err != nil {
		return nil, err
	}
	header := s.Header()
	header.Binary = o.Split.Build()
	cells := Cells(header)
	start := Start{Runs: len((&batch.List[Cell, comparison.Run]{Jobs: cells, Shard: o.Shard}).Part())}
	began, journalComplete := false, false
	b := batch.Options{Jobs: o.Jobs, Shard: o.Shard, Journal: o.Journal, Head: journalHead(header), Complete: func() { journalComplete = true }}
	b.Split, b.Name = o.Split, "the comparison"
	if !o.Split.OfOtherBuild() { // Parts do not record their edition.
		header.Definitions, header.Kubernetes = reports.Definitions, format.KubernetesVersion
	}
	b.Begin = func(resumed int, replaced *batch.Stored) {
		began, start.Resumed, start.Replaced = true, resumed, replaced
		if o.Begin != nil {
			o.Begin(start)
		}
	}
	jobs := cells
	if start.Runs == 0 { // A comparison may have more shards than runs.
		jobs = nil
	}
	var runs []comparison.Run
	do := func(ctx context.Context, c Cell) (comparison.Run, error) {
		r, err := o.runCell(ctx, s, c)
		jobRows.add(c, &r)
		podRows.add(c, &r)
		r.Jobs, r.Pods = r.Jobs.Summarised(c.Seed == header.Seeds[0]), nil
		return r, err
	}
	_, err := batch.Run(ctx, b, jobs, do, func(i int, r comparison.Run, err error) error {
		if err != nil && ctx.Err() != nil && !errors.As(err, new(*batch.Bug)) {
			return nil
		}
		runs = append(runs, o.recorded(cells[i], r, err))
		if len(runs) > start.Resumed && o.Ended != nil { // The resumed runs come first.
			o.Ended()
		}
		return err
	})
	if !began {
		return nil, err
	}
	if header.Compared == "" {
		o.noteConfounded(contenders(s, header.Schedulers, runs), runs)
	}
	d := comparison.New(header, s.Metrics(), runs)
	d.Partial = o.partial(ctx, err, len(runs), start.Runs, len(cells))
	if o.Save != nil {
		err = errors.Join(err, o.Save(d, err))
	}
	for _, rows := range []*spool{jobRows, podRows} {
		if err == nil && rows != nil {
			if err := rows.flush(ctx, d.Runs(), do); err != nil {
				return d, fmt.Errorf("the CSV of %s: %w", rows.of, err)
			}
		}
	}
	if err != nil || !journalComplete {
		return d, err
	}
	return d, os.Remove(o.Journal)
}

// recorded returns a run as the document keeps it. An error becomes its finding.
func (o *RunOptions) recorded(c Cell, r comparison.Run, err error) comparison.Run {
	var bug *batch.Bug
	switch {
	case errors.As(err, &bug):
		r = failedRun(c, bug.Finding())
	case err != nil:
		r = failedRun(c, reports.Finding{Source: reports.SourceRun, Code: CodeRunError, Object: c.Scenario, Message: err.Error(), Undecided: true})
	}
	if len(r.Findings) > 0 {
		r.Repeat = o.repeat(c)
	}
	return r
}

func failedRun(c Cell, f reports.Finding) comparison.Run {
	return comparison.Run{Scheduler: c.Scheduler, Scenario: c.Scenario, Seed: c.Seed, Findings: []reports.Finding{f}}
}

func (o *RunOptions) repeat(c Cell) string {
	if o.Repeat == nil {
		return ""
	}
	return o.Repeat(c)
}

// watchKey is the key of a context's value through which a subject tells the guard about its simulation.
type watchKey struct{}

// started announces a simulation to the guard of its run and to the user.
func (o *Options) started(ctx context.Context, s *sim.Simulation) {
	if watch, ok := ctx.Value(watchKey{}).(func(*sim.Simulation)); ok {
		watch(s)
	}
	if o.Started != nil {
		o.Started(s)
	}
}

// runCell runs a cell under the guard, on a thread of its own, whose clock says what it took.
func (o *RunOptions) runCell(ctx context.Context, s Subject, c Cell) (comparison.Run, error) {
	clock := func() time.Duration { return 0 }
	if o.ThreadClock != nil {
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		clock = o.ThreadClock
	}
	programs := userpolicy.NewLauncher(ctx, c.Seed)
	defer programs.Close()
	began := clock()
	r, err := batch.Guard(batch.Label{Run: c.String(), Repeat: o.repeat(c), TraceName: "compare"}, func(watch func(*sim.Simulation)) (comparison.Run, error) {
		return s.Run(context.WithValue(ctx, watchKey{}, func(started *sim.Simulation) {
			watch(started)
			programs.Serve(started)
		}), c)
	})
	if value, constant := programs.ConstantOrder(); constant {
		r.Notes = append(r.Notes, neverActed("order", "the expression gave every waiting job the same value, %g, so jobs started in order of arrival", value))
	}
	if programs.NamedNodes() {
		r.Notes = append(r.Notes, programPlaces)
	}
	if failed := programs.StartError(); failed != nil {
		return comparison.Run{}, cmp.Or(ctx.Err(), failed)
	}
	r, err = blameCandidate(ctx, c, r, err)
	if r.Host == 0 {
		r.Host = clock() - began
	}
	return r, err
}

// partial returns the reason why runs are missing, or "".
func (o *RunOptions) partial(ctx context.Context, err error, done, part, all int) string {
	switch {
	case err != nil && ctx.Err() == nil:
		return fmt.Sprintf("stopped by an error after %d of %d runs", done, part)
	case err != nil && o.Journal == "":
		return fmt.Sprintf("interrupted after %d of %d runs; with --json FILE it would resume", done, part)
	case err != nil:
		return fmt.Sprintf("interrupted after %d of %d runs; the same command resumes it", done, part)
	case done < all:
		return fmt.Sprintf("shard %s, %d of %d runs; fauxkube merge puts the parts together", o.Shard, done, all)
	}
	return ""
}
