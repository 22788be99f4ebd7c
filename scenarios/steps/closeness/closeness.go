// Package closeness says how close the replay of a history is to its recording.
//
// Measure puts the figures of both side by side. Their difference is an error only if the run changes nothing on purpose, which Unchanged
// decides for a scenario.
package closeness

import (
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/statistics"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

// Run is a run that has played a history.
type Run struct {
	Recording *history.History
	// Outcome is nil if the run ended before the history began. Length is the time for which it has played.
	Outcome *history.Outcome
	Length  time.Duration
	// Changes name what it does differently on purpose.
	Changes     []string
	NotReplayed []history.Omission
}

// intervals is the number of points of a curve. A chart has room for about as many.
const intervals = 60

// Measure compares a run with its recording, as far as both go.
func Measure(run Run) *reports.Replay {
	h := run.Recording
	r := &reports.Replay{Source: string(h.Source), RecordedSeconds: h.End.Duration().Seconds(), Changes: run.Changes}
	for _, o := range run.NotReplayed {
		r.NotReplayed = append(r.NotReplayed, reports.Omitted{What: o.What, Count: o.Count})
	}
	end := min(h.End, history.MomentOf(run.Length))
	if run.Outcome == nil || end == 0 {
		r.NotJudged = "none of the recorded time was played"
		return r
	}
	r.ComparedSeconds = end.Duration().Seconds()
	replayed := valuesOf(run.Outcome.Figures(end))
	recorded := make([]value, len(replayed))
	if h.HasFigures() {
		recorded = valuesOf(h.Figures(end))
	} else {
		r.NotJudged = "a " + r.Source + " does not say when or where pods were scheduled"
	}
	for i, v := range replayed {
		f, distance := reports.ReplayFigure{Metric: v.metric, Recorded: recorded[i].mean, Replayed: v.mean}, 0.0
		if v.curve != nil {
			f.ReplayedCurve = v.curve.Means(intervals)
		}
		if curve := recorded[i].curve; curve != nil {
			f.RecordedCurve, distance = curve.Means(intervals), curve.Distance(*v.curve)
		}
		r.Add(f, distance)
	}
	return r
}

// value is one side of a figure.
type value struct {
	metric string
	mean   *float64
	curve  *history.Curve
}

// valuesOf returns the figures in the order of their importance.
func valuesOf(f *history.Figures) []value {
	return []value{
		{metric: catalogue.MeanScheduling, mean: meanOf(f.Scheduling)},
		{metric: catalogue.MeanPending, mean: new(f.Pending.Mean()), curve: &f.Pending},
		{metric: catalogue.MeanReadiness, mean: meanOf(f.Readiness)},
		{metric: catalogue.NodesUsed, mean: new(f.NodesInUse.Mean()), curve: &f.NodesInUse},
		{metric: catalogue.MeanRollout, mean: meanOf(f.Convergence)},
		{metric: catalogue.Preemptions, mean: new(float64(f.Preemptions))},
		{metric: catalogue.MeanPlaced, mean: new(f.Placed.Mean())},
	}
}

func meanOf(sample []float64) *float64 {
	if len(sample) == 0 {
		return nil
	}
	return new(statistics.Mean(sample))
}
