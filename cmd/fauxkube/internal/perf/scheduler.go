package perf

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/schedulerperf"
)

// Scheduler selects workloads of scheduler_perf. Its fields are the arguments and flags of the command.
type Scheduler struct {
	Configs, Tests, Workloads, Labels []string
	Topic                             string
	Seed                              uint64
	SkipRefused                       bool
	// Splits says where the time of each measurement went.
	Splits bool
	// inputs is a hash of all files that were read.
	inputs hash.Hash
}

// List returns a table of the workloads, with a header.
func (s *Scheduler) List() ([][]string, error) {
	jobs, err := s.find()
	rows := [][]string{{"TEST", "WORKLOAD", "LABELS"}}
	for _, j := range jobs {
		rows = append(rows, []string{j.testCase.Name, j.workload.Name, strings.Join(slices.Concat(j.testCase.Labels, j.workload.Labels), ",")})
	}
	return rows, err
}

// job is a workload to run.
type job struct {
	config   string
	testCase *schedulerperf.Case
	workload *schedulerperf.Workload
	run      *schedulerperf.Run
}

func (j job) name() string { return j.testCase.Name + "/" + j.workload.Name }

// find reads the configurations and selects workloads.
func (s *Scheduler) find() ([]job, error) {
	var jobs []job
	s.inputs = sha256.New()
	read := func(name string) ([]byte, error) {
		data, err := format.ReadFile(filepath.FromSlash(name))
		fmt.Fprintf(s.inputs, "%q %q\n", name, data)
		return data, err
	}
	for _, config := range s.Configs {
		if info, err := os.Stat(config); err == nil && info.IsDir() {
			config = filepath.Join(config, "performance-config.yaml")
		}
		cases, err := schedulerperf.Load(filepath.ToSlash(config), read)
		if err != nil {
			return nil, err
		}
		for _, c := range cases {
			for i := range c.Workloads {
				w := &c.Workloads[i]
				if matchesAny(s.Tests, c.Name) && matchesAny(s.Workloads, w.Name) && c.Selected(w, s.Labels) {
					jobs = append(jobs, job{config: config, testCase: c, workload: w})
				}
			}
		}
	}
	if len(jobs) == 0 {
		return nil, errors.New("no workload of that test, name and label; --list without them names all")
	}
	return jobs, nil
}

// matchesAny reports whether a name is one of the patterns; no patterns match every name.
func matchesAny(patterns []string, name string) bool {
	for _, p := range patterns {
		parts := strings.Split(p, "*")
		for i := range parts {
			parts[i] = regexp.QuoteMeta(parts[i])
		}
		if regexp.MustCompile("^" + strings.Join(parts, ".*") + "$").MatchString(name) {
			return true
		}
	}
	return len(patterns) == 0
}

// The codes of perf's findings and notes.
const (
	codeWorkloadFailed  reports.Code = "workload-failed"
	codeWorkloadRefused reports.Code = "workload-refused"
	codeThresholdMissed reports.Code = "threshold-missed"
)

// prepare prepares every workload before the first runs.
func (s *Scheduler) prepare(jobs []job, r *Result) ([]job, error) {
	began := time.Now()
	var ready []job
	var refused []error
	var notes []reports.Note
	for _, j := range jobs {
		topic := s.Topic
		if topic == "" {
			topic = filepath.Base(filepath.Dir(j.config))
		}
		run, err := j.testCase.Prepare(j.workload, schedulerperf.Options{
			Seed: s.Seed, Topic: topic, Paths: s.Splits, HostNow: func() time.Duration { return time.Since(began) },
		})
		if err != nil {
			refused = append(refused, fmt.Errorf("%s: %w", j.config, err))
			notes = append(notes, reports.Note{Kind: reports.Skipped, Code: codeWorkloadRefused, Subject: j.name(), Message: fmt.Sprintf("left out: %s: %v", j.config, err)})
			continue
		}
		j.run = run
		if run.HasPodGroups() {
			notes = append(notes, reports.Note{Kind: reports.Skipped, Code: versions.CodeGate, Subject: j.name(),
				Message: j.name() + ": PodGroups are scheduled as in v1.36, so they do not preempt as a whole"})
		}
		fmt.Fprintln(s.inputs, j.config, j.name(), topic, s.Seed)
		ready = append(ready, j)
	}
	if len(refused) > 0 && (!s.SkipRefused || len(ready) == 0) {
		return nil, errors.Join(refused...)
	}
	r.Notes = append(r.Notes, notes...)
	return ready, nil
}

// Run runs the workloads one after the other, because they are timed. A workload that fails does not
// stop the others. The result is nil if none could start.
func (s *Scheduler) Run(ctx context.Context, o batch.Options, starts func(workload string)) (*Result, error) {
	r := &Result{seed: s.Seed}
	jobs, err := s.find()
	if err == nil {
		jobs, err = s.prepare(jobs, r)
	}
	if err != nil {
		return nil, err
	}
	o.Jobs, o.Head = 1, batch.NewHead("perf", "", fmt.Sprintf("%x", s.inputs.Sum(nil)))
	notes, err := batch.Run(ctx, o, jobs, func(ctx context.Context, j job) (*workloadResult, error) {
		starts(j.name())
		runtime.GC() // The garbage of earlier workloads must not count.
		label := batch.Label{Run: j.name(), Repeat: j.repeat(s.Seed)}
		return batch.Guard(label, func(func(*sim.Simulation)) (*workloadResult, error) { return withSplits(j.run.Do(ctx)) })
	}, func(i int, whole *workloadResult, failure error) error {
		if errors.As(failure, new(*batch.Bug)) || failure != nil && ctx.Err() != nil {
			return failure
		}
		whole = cmp.Or(whole, &workloadResult{})
		result := whole.Result
		r.splits = append(r.splits, whole.Splits...)
		r.Tallies = append(r.Tallies, jobs[i].tally(s.Seed, result, failure))
		if result != nil {
			r.results = append(r.results, result)
		}
		return nil
	})
	r.Notes = append(r.Notes, notes...)
	r.stopped = err != nil || ctx.Err() != nil
	return r, err
}

// repeat returns the command that runs the workload again.
func (j job) repeat(seed uint64) string {
	return layout.Command("fauxkube", "perf", j.config, "--test", j.testCase.Name, "--workload", j.workload.Name, "--seed", fmt.Sprint(seed))
}

// tally returns the findings and notes of a workload. result may be nil.
func (j job) tally(seed uint64, result *schedulerperf.Result, failure error) *reports.Tally {
	t := &reports.Tally{Name: j.name(), File: j.config, Runs: 1, Findings: []*reports.Tallied{}}
	if failure != nil {
		finding := reports.Finding{Source: reports.SourceRun, Code: codeWorkloadFailed, Subject: j.name(), Object: j.name(), Message: failure.Error()}
		t.Add(reports.Tallied{Finding: finding, Repeat: j.repeat(seed), Seeds: []uint64{seed}})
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
