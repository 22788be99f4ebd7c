package cli

import (
	"context"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/runlog"
)

// longestExplained is how long a run may have taken on the host for its failure to be explained, which takes as long again.
const longestExplained = time.Minute

// explainFailures finds out, for pages, what led to the first failure of each scenario. Runs keep no log, because that takes time; these runs are
// repeated with one, up to the failure. A failure that cannot be explained is reported without causes.
func (a *app) explainFailures(ctx context.Context, jobs []job, runs []*reports.Report) {
	if a.split.OfOtherBuild() {
		return
	}
	explained := map[*scenarios.Scenario]bool{}
	for _, r := range runs {
		i := slices.IndexFunc(jobs, func(j job) bool {
			return j.scenario.Metadata.Name == r.Scenario.Name && j.scenario.File == r.Scenario.File && j.options.Seed == r.Seed
		})
		if i < 0 || r.Held() || explained[jobs[i].scenario] || ctx.Err() != nil {
			continue
		}
		explained[jobs[i].scenario] = true
		if r.Host.Seconds >= longestExplained.Seconds() {
			continue
		}
		j := jobs[i]
		if r.Repeating != nil { // A real controller may not fail in the same way again.
			if j.options.Replay = r.Repeating.Recording; j.options.Replay == "" {
				continue
			}
		}
		if objects := witnesses(&r.Findings()[0]); len(objects) > 0 {
			r.Causes = a.causes(ctx, j, scenarios.End(), func(log *runlog.Recorder) []runlog.Line { return log.AboutObjects(objects) })
		}
		if t := firstBroken(r); t != nil && len(r.Causes) == 0 {
			until := time.Duration(t.BrokenAt*float64(time.Second)) + time.Second // Until the change was answered.
			r.Causes = a.causes(ctx, j, scenarios.At(until), func(log *runlog.Recorder) []runlog.Line { return log.Causes(t.Broken) })
		}
	}
}

// witnesses returns the objects whose history up to the end of the run shows the cause of a finding, the best one first. There are none
// for an expectation, which may have failed long before.
func witnesses(f *reports.Finding) []reports.Ref {
	switch {
	case f.Undecided, f.Source == reports.SourceExpectation, f.Source == reports.SourceController:
		return nil
	case f.Cause == nil, f.Cause.Witness == reports.Ref{}:
		return f.Objects
	}
	return append([]reports.Ref{f.Cause.Witness}, f.Objects...)
}

// firstBroken is the failed expectation that comes first among the findings and that the change of an object broke, or nil.
func firstBroken(r *reports.Report) *reports.Trial {
	for _, f := range r.Findings() {
		i := slices.IndexFunc(r.Trials, func(t reports.Trial) bool { return t.ID == f.Object && t.Broken > 0 })
		if f.Source == reports.SourceExpectation && i >= 0 {
			return &r.Trials[i]
		}
	}
	return nil
}

// causes repeats a run with a log, up to a moment, and returns what is found there.
func (a *app) causes(ctx context.Context, j job, until scenarios.Moment, find func(*runlog.Recorder) []runlog.Line) (all []reports.Cause) {
	var log runlog.Recorder
	j.options.Configure, j.options.Trace, j.options.Progress = log.Configure, nil, nil
	j.carryOut = func(ctx context.Context, run *scenarios.Execution) (*reports.Report, error) {
		if err := log.Follow(ctx, run, until); err != nil {
			return nil, err
		}
		for _, line := range find(&log) {
			all = append(all, reports.Cause{At: line.At.Seconds(), Text: line.Text})
		}
		return &reports.Report{}, nil
	}
	if _, err := a.execute(ctx, j); err != nil {
		return nil
	}
	return all
}
