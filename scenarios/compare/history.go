package compare

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/steps/closeness"
)

// RecordedNodes is the candidate that comparisons of autoscalers on a history always have. Its nodes come and go as they really did.
const RecordedNodes = "recorded-nodes"

// historyMetrics begin with the figures that a recording has too.
var historyMetrics = slices.Concat(
	listed(catalogue.MeanScheduling), overTime(catalogue.MeanPending), listed(catalogue.MeanReadiness), overTime(nodesUsed),
	listed(catalogue.MeanRollout, catalogue.Preemptions, costPerHour), unjudged(catalogue.MeanPlaced, "failed_checks", unplaced),
)

// waitsInReplays get worse if pods have no node, so they need no guard.
var waitsInReplays = []string{catalogue.MeanScheduling, catalogue.MeanPending, catalogue.MeanReadiness, catalogue.MeanRollout}

// usualInReplays are the codes of notes that nearly every replay has, with other pods for each candidate and seed.
var usualInReplays = []reports.Code{"ended-before"}

// onHistories reports whether the scenarios play histories.
func (s *Clusters) onHistories() bool {
	return s.onTwins() && s.twins[s.scenarios[0].Metadata.Name].History != nil
}

// prepareUnchanged gives each scenario that changes its history the comparison in which today's scheduler replays it unchanged.
func (s *Clusters) prepareUnchanged() error {
	for _, scenario := range s.scenarios {
		twin := s.twins[scenario.Metadata.Name]
		if twin == nil || twin.History == nil {
			continue
		}
		whole, _, err := planning.WithCluster(scenario) // From may name a scenario with changes of its own.
		if err != nil {
			return err
		}
		plain, changes := closeness.Unchanged(whole)
		if len(changes) == 0 {
			continue
		}
		plain.Metadata.Annotations = nil
		o := s.options
		o.Scenarios, o.Schedulers, o.Placement = []string{plain.Metadata.Name}, []string{cmp.Or(o.Today, "default")}, ""
		o.Decides, o.Further, o.KeepPods, o.defaultSchedulers = "", nil, false, false
		o.Load = func(string) ([]*scenarios.Scenario, error) { return []*scenarios.Scenario{plain}, nil }
		if twin.unchanged, err = newClusters(o); err != nil {
			return fmt.Errorf("the unchanged replay of %s: %w", twin.Source, err)
		}
	}
	return nil
}

// isUnchanged reports whether a cell is the unchanged replay of a history.
func (s *Clusters) isUnchanged(c Cell) bool {
	return s.onHistories() && s.twins[c.Scenario].unchanged == nil && c.Scheduler == s.today()
}

// measureRecording returns the values of the real cluster. It also runs the unchanged replay, if no candidate does.
func (s *Clusters) measureRecording(ctx context.Context, c Cell) (comparison.Run, error) {
	twin := s.twins[c.Scenario]
	run, h := comparison.Run{Scheduler: c.Scheduler, Scenario: c.Scenario, Seed: c.Seed}, twin.History
	if h.HasFigures() {
		run.Measures = replayedMeasures(closeness.Measure(closeness.Run{Recording: h, Outcome: &h.Outcome, Length: h.End.Duration()}))
	}
	if twin.unchanged == nil {
		return run, nil
	}
	replay, err := twin.unchanged.Run(ctx, Cell{Scheduler: twin.unchanged.Header().Baseline, Scenario: c.Scenario, Seed: c.Seed})
	run.Replay = replay.Replay
	return run, err
}

// addReplay gives a run the figures of its replay, and keeps of its other measures those of historyMetrics.
func (s *Clusters) addReplay(run *comparison.Run, c Cell, r *reports.Report) {
	run.Measures = slices.DeleteFunc(run.Measures, func(m catalogue.Measure) bool {
		return m.Metric != costPerHour && m.Metric != unplaced && !slices.Contains(failedChecks(r), m)
	})
	run.Measures = append(replayedMeasures(r.Replay), run.Measures...)
	run.Notes = slices.DeleteFunc(run.Notes, func(n reports.Note) bool { return slices.Contains(usualInReplays, n.Code) })
	if s.isUnchanged(c) {
		run.Replay = r.Replay
		for i := range run.Replay.Figures { // The measures have the curves.
			run.Replay.Figures[i].RecordedCurve, run.Replay.Figures[i].ReplayedCurve = nil, nil
		}
	}
}

// replayedMeasures returns none for a run that has ended before its recording, because its means cannot be compared.
func replayedMeasures(r *reports.Replay) (all []catalogue.Measure) {
	if !r.IsWhole() {
		return nil
	}
	for _, f := range r.Figures {
		if f.Replayed != nil {
			all = append(all, catalogue.Measure{Metric: f.Metric, Value: *f.Replayed})
		}
		for i, value := range f.ReplayedCurve {
			at := (float64(i) + .5) * r.ComparedSeconds / float64(len(f.ReplayedCurve))
			all = append(all, catalogue.Measure{Metric: f.Metric, At: &at, Value: value})
		}
	}
	return all
}

// measureReplay plays a history with an autoscaler.
func (s *autoscalers) measureReplay(ctx context.Context, c Cell, with *scenarios.Scenario) (comparison.Run, *reports.Autoscaling, error) {
	e, err := scenarios.Start(with, s.runOptions(c))
	if err != nil {
		return comparison.Run{}, nil, err
	}
	defer e.Close()
	used, placed := s.follow(ctx, e, s.twins[c.Scenario])
	report, err := e.Finish(ctx)
	if err = cmp.Or(err, ctx.Err()); err != nil {
		return comparison.Run{}, nil, err
	}
	run, a := reportedRun(c, report, placed), report.Autoscaling
	if s.addReplay(&run, c, report); !report.Replay.IsWhole() {
		return run, nil, nil
	}
	run.Measures = append(run.Measures,
		catalogue.Measure{Metric: costPerHour, Value: used.Finish(e.Simulation().Now()).CostPerHour},
		catalogue.Measure{Metric: catalogue.NodeCost, Value: a.CostDollars})
	s.addFigures(&run, report)
	return run, a, nil
}
