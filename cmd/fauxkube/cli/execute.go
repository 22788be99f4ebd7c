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
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/sim"
)

// job is one run: a scenario with one seed.
type job struct {
	source
	options scenarios.Options
	// carryOut takes the run from its start to its report.
	carryOut func(context.Context, *scenarios.Execution) (*reports.Report, error)
	// traces says that the causes of a failure are wanted.
	traces bool
}

// newJob prepares a run and the command that repeats it. flags are further flags of that command.
func newJob(s source, o scenarios.Options, flags ...string) job {
	words := append(slices.Clone(s.words), "--seed", uintText(o.Seed))
	if o.Mode != sim.Benchmark {
		words = append(words, "--mode", o.Mode.String())
	}
	o.Repeat = layout.Command(slices.Concat([]string{"fauxkube", "run"}, words, flags)...)
	switch {
	case o.Restore != nil: // get cannot restore a store.
	case s.isOfManifests():
		o.GetFlags = words
	default:
		o.GetFlags = append([]string{"--in"}, words...)
	}
	o.NoExperiments = true // See makeExperiments.
	return job{source: s, options: o, carryOut: finish}
}

func finish(ctx context.Context, run *scenarios.Execution) (*reports.Report, error) {
	return run.Finish(ctx)
}

// label describes the job for the report of a bug.
func (j *job) label() batch.Label {
	name := j.scenario.Metadata.Name
	return batch.Label{Run: fmt.Sprintf("scenario %s, seed %d, mode %s", name, j.options.Seed, j.options.ModeOf(j.scenario)), Repeat: j.options.Repeat, TraceName: name}
}

// execute runs a job. A panic or a livelock is returned as a *batch.Bug. There is always a report: if there is also an error, the report
// says so. After an interrupt it returns soon, whatever the run does.
func (a *app) execute(ctx context.Context, j job) (*reports.Report, error) {
	batch.Begin(ctx, batch.Stage{})
	report, err := batch.Promptly(ctx, func(ctx context.Context) (*reports.Report, error) { return a.simulate(ctx, j) })
	return j.withReport(report, err)
}

// executeAll runs jobs as a batch, and calls done as execute would return. Only the first batch of a command is spread over shards.
func (a *app) executeAll(ctx context.Context, o batch.Options, jobs []job, done func(i int, r *reports.Report, err error) error) ([]reports.Note, error) {
	a.programs.requireInSuite(jobs)
	if err := checkPrograms(jobs); err != nil {
		return nil, err
	}
	if a.split != nil && !a.splitTaken {
		o.Split, o.Name, a.splitTaken = a.split, "the scenarios", true
		if err := a.beginSplit(jobs); err != nil {
			return nil, err
		}
	}
	if o.Journal != "" {
		o.Head = batch.NewHead(a.command.Name(), "", inputsOf(jobs))
	}
	return a.runBatch(ctx, o, jobs, done)
}

// runBatch is executeAll once the programs, the split and the journal are settled.
func (a *app) runBatch(
	ctx context.Context, o batch.Options, jobs []job, done func(i int, r *reports.Report, err error) error,
) ([]reports.Note, error) {
	a.planRepeating(jobs)
	return batch.Run(ctx, o, jobs, a.simulateInBatch, func(i int, r *reports.Report, err error) error {
		r, err = jobs[i].withReport(r, err)
		return done(i, r, err)
	})
}

func (a *app) simulate(ctx context.Context, j job) (*reports.Report, error) {
	return batch.Guard(j.label(), func(watch func(*sim.Simulation)) (*reports.Report, error) {
		began, meter := time.Now(), startMeter()
		defer meter.stop()
		run, err := scenarios.Start(j.scenario, j.options)
		if err != nil {
			return nil, err
		}
		defer run.Close()
		if watch(run.Simulation()); a.started != nil {
			a.started(run.Simulation())
		}
		if a.placed != nil {
			a.placed(run.Cluster())
		}
		report, err := j.carryOut(ctx, run)
		if err == nil {
			report.SetHost(time.Since(began))
			meter.report(run, &report.Host)
		}
		if err == nil && j.traces {
			traceSafely(j, report, func() { run.TraceCauses(ctx, report) })
		}
		return report, err
	})
}

// withReport gives a run that ended with an error a report that says so. A run that was abandoned after an interrupt is no error.
func (j *job) withReport(report *reports.Report, err error) (*reports.Report, error) {
	switch {
	case err == nil:
		return report, nil
	case errors.Is(err, batch.ErrAbandoned):
		return unfinished(*j, reports.Problem{Code: reports.CodeStopped}, err.Error()), nil
	}
	f := findingOf(err)
	return unfinished(*j, reports.Problem{Code: f.Code, Reason: f.Reason}, err.Error()), err
}

// unfinished stands for a run without a report of its own: it broke down, or never began.
func unfinished(j job, p reports.Problem, why string) *reports.Report {
	return &reports.Report{
		Version:  reports.Version,
		Scenario: reports.Scenario{Name: j.scenario.Title(), File: j.scenario.File},
		Seed:     j.options.Seed, Mode: j.options.Mode.String(), Partial: why, PartialProblem: &p, Repeat: j.options.Repeat,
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
			r := unfinished(jobs[i+n], reports.Problem{Code: reports.CodeNotRun}, fmt.Sprintf("did not run: %v", why))
			if more := same - reportedSeeds; more > 0 && n == reportedSeeds-1 {
				r.MoreNotRun = more
				r.Partial += fmt.Sprintf("; nor did %d more seeds", more)
			}
			all = append(all, r)
		}
		i += same
	}
	return all
}
