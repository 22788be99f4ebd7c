package cli

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// extraSeeds runs the seeds that tell a change since the baseline from chance.
type extraSeeds struct {
	app   *app
	batch *batchFlags
	// jobs are those that the command was asked for, and newJob returns a further one.
	jobs   []job
	newJob func(source, uint64) job
	// level applies the project's levels to a run. It may be nil.
	level                   func(*reports.Report) *reports.Report
	failFast, noExperiments bool
	// old is nil without --from. It takes the place of earlier runs.
	old *oldSuite

	// stopped is why nothing more may run, or nil. errors are those of extra runs that broke down.
	stopped error
	errors  []error
}

// compare compares runs with a baseline, and returns them with the extra runs. A merge makes none, because its runs are meant for other
// machines, and may come from another build.
func (e *extraSeeds) compare(ctx context.Context, earlier, runs []*reports.Report, threshold share) (*baseline.Result, []*reports.Report) {
	if e.app.split != nil {
		return baseline.Compare(earlier, runs, float64(threshold)), runs
	}
	more := func(wanted []baseline.ExtraRun) ([]*reports.Report, error) {
		var ended []*reports.Report
		if e.stopped = cmp.Or(e.stopped, context.Cause(ctx)); e.stopped == nil {
			ended = e.run(ctx, wanted)
		}
		if e.stopped != nil && ctx.Err() != nil {
			e.batch.complete = false // The journal stays, so that the same command only makes the extra runs again.
		}
		if errors.Is(e.stopped, context.Canceled) {
			return ended, errInterrupted
		}
		return ended, e.stopped
	}
	if e.old != nil {
		return e.old.confirm(ctx, runs, more)
	}
	return baseline.Confirm(earlier, runs, float64(threshold), more)
}

// run makes one round of runs. It returns nil for those that were cut off, and then sets stopped.
func (e *extraSeeds) run(ctx context.Context, wanted []baseline.ExtraRun) []*reports.Report {
	jobs, ended := e.jobsFor(wanted), make([]*reports.Report, len(wanted))
	_, err := e.app.runBatch(ctx, batch.Options{Jobs: int(e.batch.jobs)}, jobs, func(i int, r *reports.Report, err error) error {
		if err != nil {
			e.errors = append(e.errors, err)
		}
		if err != nil || r.Partial == "" || ctx.Err() == nil { // A run that was cut off says nothing about its scenario.
			ended[i] = r
		}
		return nil
	})
	e.stopped = err
	if !e.noExperiments {
		makeExperiments(ctx, jobs, ended)
	}
	for i, r := range ended {
		if r != nil && e.level != nil {
			ended[i] = e.level(r)
		}
		if r != nil && e.failFast && !ended[i].Held() {
			e.stopped = cmp.Or(e.stopped, errFirstFailure)
		}
	}
	return ended
}

func (e *extraSeeds) jobsFor(wanted []baseline.ExtraRun) []job {
	// Unless the command has stopped, it has a run for each job of its shard, in their order.
	ran := (&batch.List[job, *reports.Report]{Jobs: e.jobs, Shard: e.batch.shard}).Part()
	all := slices.Clone(e.jobs)
	for _, w := range wanted {
		all = append(all, e.newJob(e.jobs[ran[w.Like]].source, w.Seed))
	}
	e.app.programs.requireInSuite(all) // That depends on all scenarios of the command.
	return all[len(e.jobs):]
}
