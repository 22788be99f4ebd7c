package compare

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/judges/placement"
	"github.com/fauxkube/fauxkube/scenarios/observe/usage"
)

// Run implements Subject.
func (s *Clusters) Run(ctx context.Context, c Cell) (comparison.Run, error) {
	if s.onHistories() && c.Scheduler == comparison.Recording {
		return s.measureRecording(ctx, c)
	}
	if s.onTwins() && c.Scheduler == AsImported {
		return s.measureAsImported(ctx, c)
	}
	candidate := s.schedulers[slices.Index(s.options.Schedulers, c.Scheduler)]
	var watch *scheduler.Stopwatch
	if s.options.Stopwatch != nil {
		watch = s.options.Stopwatch()
	}
	run, used, err := s.measure(ctx, c, candidate, watch)
	if err != nil {
		return comparison.Run{}, err
	}
	if s.onTwins() {
		run.Notes = append(s.twinNotes(s.twins[c.Scenario]), slices.DeleteFunc(run.Notes, s.twins[c.Scenario].repeatsStale)...)
	}
	if candidate.source.installed != nil || candidate.source.file != "" { // The rest is about the simulated scheduler.
		return run, nil
	}
	run.Notes = append(run.Notes, unusedProfiles(candidate, c.Seed, used)...)
	if c.Seed == s.options.Seeds[0] {
		idle, err := s.idleElements(ctx, c, candidate, &run, used)
		if err != nil {
			return comparison.Run{}, err
		}
		run.Notes = append(run.Notes, idle...)
	}
	if watch != nil {
		run.Host, run.Decisions = watch.Spent, watch.Decisions
	}
	return run, nil
}

// simulate is one attempt of measure. It ends with errUnseenGPUs as soon as a pod asks for GPUs that the candidate does not see.
func (s *Clusters) simulate(ctx context.Context, c Cell, candidate *resolved, watch *scheduler.Stopwatch) (comparison.Run, map[string]bool, error) {
	scenario, err := s.options.scenarioFor(candidate, s.scenario(c.Scenario))
	if err != nil {
		return comparison.Run{}, nil, err
	}
	o := s.runOptions(c)
	o.EndWhenQuiet = s.onOwnPods()
	execution, err := candidate.start(scenario, o, watch)
	if err != nil {
		return comparison.Run{}, nil, fmt.Errorf("%s: %w", c, err)
	}
	defer execution.Close()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	if !seesGPUs(execution.Cluster().Topology().Scheduler) {
		onAnnotatedGPUs(execution.Cluster(), func() { stop(errUnseenGPUs) })
	}
	var lost *lostPods
	if s.onOwnPods() {
		lost = watchLostPods(execution.Cluster(), s.twins[c.Scenario])
	}
	outcome := s.followJobs(execution, c)
	bounds := s.followBounds(execution.Cluster(), c.Scenario)
	usage, placed := s.follow(ctx, execution, s.twins[c.Scenario])
	if bounds != nil {
		bounds.Begin(execution.Simulation().Now())
	}
	report, err := execution.Finish(ctx)
	switch {
	case errors.Is(context.Cause(ctx), errUnseenGPUs):
		return comparison.Run{}, nil, errUnseenGPUs
	case err != nil:
		return comparison.Run{}, nil, fmt.Errorf("%s: %w", c, err)
	case ctx.Err() != nil:
		return comparison.Run{}, nil, ctx.Err()
	}
	run := reportedRun(c, report, placed)
	run.Findings = append(run.Findings, lost.findings()...)
	if placed.claimsWaited && candidate.config.QueuesJobs() {
		run.Notes = append(run.Notes, claimsNotQueued)
	}
	if report.Timeline[0].Verdict == reports.Held {
		u := usage.Finish(execution.Simulation().Now())
		run.Measures = slices.Concat(clusterMeasures(report, u), schedulingLatency(execution.Pods()), placed.undone(execution.Pods()))
		if twin := s.twins[c.Scenario]; twin != nil {
			run.Measures = twin.measures(run.Measures, execution.Cluster(), report, placed)
		}
		tellWaits(bounds, s.scenario(c.Scenario).Spec.Steps, report)
		run.LowerBounds = s.lowerBounds(bounds, usage, execution.Simulation().Now())
		if s.onHistories() {
			s.addReplay(&run, c, report)
		} else {
			run.Measures = append(run.Measures, placement.Preferences(execution.Cluster().Store())...)
			addJobs(&run, outcome())
		}
		if !s.onHistories() && !s.onOwnPods() { // A history has means of its own, and with own pods only the end counts.
			run.PodTime = placed.podTime(execution.Pods())
		}
		s.addFigures(&run, report)
		s.options.addComputation(&run, candidate, report)
	}
	if c.Seed == s.options.Seeds[0] {
		run.Settings, err = candidate.settings()
	}
	return run, placed.profiles, err
}

// reportedRun returns a run with the findings and notes of a report. Its only measures are the failed checks.
func reportedRun(c Cell, r *reports.Report, placed *placements) comparison.Run {
	run := comparison.Run{
		Scheduler: c.Scheduler, Scenario: c.Scenario, Seed: c.Seed,
		Measures: failedChecks(r), Findings: r.NamedFindings(), Notes: r.AllNotes(), Placements: placed.String(),
		Latency: comparison.LatencyOfReport(r), Pods: r.Pods,
	}
	for i := range run.Findings {
		f := &run.Findings[i]
		j := slices.IndexFunc(r.Expectations, func(e reports.Expectation) bool { return e.ID == f.Object })
		if f.Source == reports.SourceExpectation && j >= 0 {
			f.Object = r.Expectations[j].Title() // The comparison does not keep the expectation itself.
		}
	}
	return run
}

// follow boots the cluster of a run, and starts to measure its usage and its placements. twin may be nil.
func (s *Clusters) follow(ctx context.Context, e *scenarios.Execution, twin *imported) (*usage.Usage, *placements) {
	s.options.started(ctx, e.Simulation())
	var prices placement.Prices
	if twin != nil {
		twin.shuffle(e.Simulation())
		prices = twin.prices
	}
	u, placed := placement.Follow(e.Cluster(), prices), &placements{profiles: map[string]bool{}}
	e.Cluster().Store().OnCommit(placed.commit)
	if e.RunUntil(ctx, scenarios.At(0)) == nil { // Otherwise the report says why the cluster did not boot.
		u.Begin(e.Simulation().Now())
	}
	return u, placed
}
