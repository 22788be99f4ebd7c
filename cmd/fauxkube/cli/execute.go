package cli

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/sim"
)

// job is one run: a scenario with one seed.
type job struct {
	source
	options scenarios.Options
	// carryOut takes the run from its start to its report.
	carryOut func(context.Context, *scenarios.Execution) (*reports.Report, error)
}

// newJob prepares a run and the command that repeats it.
func newJob(s source, o scenarios.Options, flags ...string) job {
	words := append([]string{"fauxkube", "run"}, s.words...)
	words = append(words, "--seed", uintText(o.Seed))
	if o.Mode != sim.Benchmark {
		words = append(words, "--mode", o.Mode.String())
	}
	o.Repeat = layout.Command(append(words, flags...)...)
	return job{s, o, func(ctx context.Context, run *scenarios.Execution) (*reports.Report, error) { return run.Finish(ctx) }}
}

// execute runs a job. Panics of simulated code and livelocks come out as a *bugError. There is always a report: where
// there is an error as well, the report says so. After an interrupt it returns soon, whatever the run does.
func (a *app) execute(ctx context.Context, j job) (*reports.Report, error) {
	type result struct {
		report *reports.Report
		err    error
	}
	r := promptly(ctx, func() result {
		report, err := a.simulate(ctx, j)
		return result{report, err}
	}, func() result {
		return result{unfinished(j, fmt.Sprintf("stopped in the middle of a step that did not end: %v", context.Cause(ctx))), nil}
	})
	return r.report, r.err
}

func (a *app) simulate(ctx context.Context, j job) (report *reports.Report, err error) {
	var s *sim.Simulation
	defer func() {
		if value := recover(); value != nil {
			err = newBug(j, s, value, debug.Stack())
		}
		if err != nil {
			report = unfinished(j, err.Error())
		}
	}()
	began := time.Now()
	run, err := scenarios.Start(j.scenario, j.options)
	if err != nil {
		return nil, err
	}
	defer run.Close()
	s = run.Simulation()
	if a.started != nil {
		a.started(s)
	}
	if a.placed != nil {
		a.placed(run.Cluster())
	}
	report, err = j.carryOut(ctx, run)
	var livelock *sim.LivelockError
	if errors.As(err, &livelock) {
		err = newBug(j, s, livelock, nil)
	}
	if err == nil {
		report.SetHost(time.Since(began))
	}
	return report, err
}

// unfinished stands for a run without a report of its own: it broke down, or never began.
func unfinished(j job, why string) *reports.Report {
	return &reports.Report{
		Version:  reports.Version,
		Scenario: reports.Scenario{Name: j.scenario.Metadata.Name, File: j.scenario.File},
		Seed:     j.options.Seed, Mode: j.options.Mode.String(), Partial: why, Repeat: j.options.Repeat,
	}
}

// reportedSeeds is how many seeds of a scenario get a report of their own although they did not run. There may be a million.
const reportedSeeds = 20

// didNotRun returns reports of jobs that were not begun. The last one of a scenario speaks for the seeds that have none.
func didNotRun(jobs []job, why error) (all []*reports.Report) {
	for i := 0; i < len(jobs); {
		same := len(jobs) - i
		if other := slices.IndexFunc(jobs[i:], func(j job) bool { return j.scenario != jobs[i].scenario }); other > 0 {
			same = other
		}
		for n := range min(same, reportedSeeds) {
			text := fmt.Sprintf("did not run: %v", why)
			if more := same - reportedSeeds; more > 0 && n == reportedSeeds-1 {
				text += fmt.Sprintf("; nor did %d more seeds", more)
			}
			all = append(all, unfinished(jobs[i+n], text))
		}
		i += same
	}
	return all
}

// executeAll runs jobs side by side, each simulation on one core. done is called for one at a time. Once ctx has
// ended, nothing new begins.
func (a *app) executeAll(ctx context.Context, jobs []job, parallel int, done func(i int, r *reports.Report, err error)) {
	var mutex sync.Mutex
	var group errgroup.Group
	group.SetLimit(parallel)
	for i, j := range jobs {
		group.Go(func() error {
			if ctx.Err() != nil {
				return nil
			}
			report, err := a.execute(ctx, j)
			mutex.Lock()
			defer mutex.Unlock()
			done(i, report, err)
			return nil
		})
	}
	_ = group.Wait() // Its functions return none.
}
