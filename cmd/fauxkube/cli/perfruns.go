package cli

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/schedulerperf"
)

// The codes of perf's findings and notes.
const (
	codeWorkloadFailed  reports.Code = "workload-failed"
	codeWorkloadRefused reports.Code = "workload-refused"
	codeThresholdMissed reports.Code = "threshold-missed"
)

// preparePerf prepares every workload before the first runs.
func (a *app) preparePerf(f *perfFlags, jobs []perfJob, summary *reports.Summary) ([]perfJob, error) {
	began := time.Now()
	var ready []perfJob
	var refused []error
	var notes []reports.Note
	for _, j := range jobs {
		topic := f.topic
		if topic == "" {
			topic = filepath.Base(filepath.Dir(j.config))
		}
		run, err := j.testCase.Prepare(j.workload, schedulerperf.Options{
			Seed: f.seed[0], Topic: topic, HostNow: func() time.Duration { return time.Since(began) },
		})
		if err != nil {
			refused = append(refused, fmt.Errorf("%s: %w", j.config, err))
			notes = append(notes, reports.Note{Kind: reports.Skipped, Code: codeWorkloadRefused, Subject: j.name(), Message: fmt.Sprintf("left out: %s: %v", j.config, err)})
			continue
		}
		j.run = run
		fmt.Fprintln(f.inputs, j.config, j.name(), topic, f.seed[0])
		ready = append(ready, j)
	}
	if len(refused) > 0 && (!f.skip || len(ready) == 0) {
		return nil, errors.Join(refused...)
	}
	for _, n := range notes {
		fmt.Fprintln(a.err, n.Message)
	}
	summary.Notes = append(summary.Notes, notes...)
	return ready, nil
}

// runPerf runs the workloads one after the other, because they are timed, and adds them to the summary. A workload that fails does not
// stop the others.
func (a *app) runPerf(ctx context.Context, f *perfFlags, configs []string, summary *reports.Summary) (results []*schedulerperf.Result, err error) {
	jobs, err := f.find(configs)
	if err == nil {
		jobs, err = a.preparePerf(f, jobs, summary)
	}
	if err != nil {
		return nil, err
	}
	o := f.batch.options()
	o.Jobs, o.Head = 1, batch.NewHead("perf", "", fmt.Sprintf("%x", f.inputs.Sum(nil)))
	began := time.Now()
	notes, err := batch.Run(ctx, o, jobs, func(ctx context.Context, j perfJob) (*schedulerperf.Result, error) {
		runtime.GC() // The garbage of earlier workloads must not count.
		label := batch.Label{Run: j.name(), Repeat: j.repeat(f)}
		return batch.Guard(label, func(func(*sim.Simulation)) (*schedulerperf.Result, error) { return j.run.Do(ctx) })
	}, func(i int, result *schedulerperf.Result, failure error) error {
		if errors.As(failure, new(*batch.Bug)) || failure != nil && ctx.Err() != nil {
			return failure
		}
		summary.Tallies = append(summary.Tallies, jobs[i].tally(f, result, failure))
		if failure != nil {
			fmt.Fprintf(a.err, "fauxkube: %s: %v\n", jobs[i].config, failure)
		}
		if result != nil {
			results = append(results, result)
		}
		if !f.quiet {
			fmt.Fprintf(a.err, "%d of %d: %s, %.1f s\n", i+1, len(jobs), jobs[i].name(), time.Since(began).Seconds())
		}
		began = time.Now()
		return nil
	})
	summary.Notes = append(summary.Notes, notes...)
	return results, err
}

// repeat returns the command that runs the workload again.
func (j perfJob) repeat(f *perfFlags) string {
	return layout.Command("fauxkube", "perf", j.config, "--test", j.testCase.Name, "--workload", j.workload.Name, "--seed", f.seed.String())
}

// tally returns the findings and notes of a workload. result may be nil.
func (j perfJob) tally(f *perfFlags, result *schedulerperf.Result, failure error) *reports.Tally {
	t := &reports.Tally{Name: j.name(), File: j.config, Runs: 1, Findings: []*reports.Tallied{}}
	if failure != nil {
		finding := reports.Finding{Source: reports.SourceRun, Code: codeWorkloadFailed, Subject: j.name(), Object: j.name(), Message: failure.Error()}
		t.Add(reports.Tallied{Finding: finding, Repeat: j.repeat(f), Seeds: f.seed})
	}
	if result == nil {
		return t
	}
	for _, v := range result.Verdicts {
		if !v.Met() {
			t.AddNote(reports.Note{
				Kind: reports.Remark, Code: codeThresholdMissed, Subject: v.Name,
				Message: fmt.Sprintf("%s: upstream's threshold for host throughput fails nothing: %s", v.Name, verdictOf(result, v.Name)),
			})
		}
	}
	return t
}
