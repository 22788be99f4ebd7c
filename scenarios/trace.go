package scenarios

import (
	"cmp"
	"context"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/experiments"
	"github.com/fauxkube/fauxkube/scenarios/causes/explain"
	"github.com/fauxkube/fauxkube/scenarios/causes/suspects"
	"github.com/fauxkube/fauxkube/scenarios/causes/variation"
)

// longestTraced is the number of the kernel's steps, which take about a minute, from which a run is not repeated for its causes.
const longestTraced = 50_000_000

// TraceCauses follows the findings of a failed run back to their origins, and adds these to its report. s and o must be those of the run.
// It repeats the run with Options.Trail, and then makes the experiments that Execution.TraceCauses describes.
//
// It leaves the report as it is if the run has not failed, was stopped or was very long, or if it does not repeat. A run with real
// controllers in pods needs its recording.
func TraceCauses(ctx context.Context, s *Scenario, o Options, report *reports.Report) {
	if isTraceable(s, report) {
		traceInSecondRun(ctx, s, o, report)
	}
}

func traceInSecondRun(ctx context.Context, s *Scenario, o Options, report *reports.Report) {
	if report.Repeating != nil {
		if o.Replay = cmp.Or(o.Replay, report.Repeating.Recording); o.Replay == "" && len(report.ControlPlane) == 0 {
			return
		}
	}
	o = o.silent()
	o.Trail = true
	e, err := Start(s, o)
	if err != nil {
		return
	}
	defer e.Close()
	if traced, err := e.Finish(ctx); err == nil && traced.Digest == report.Digest {
		explain.Adopt(report, traced)
		e.TraceCauses(ctx, report)
	}
}

func isTraceable(s *Scenario, report *reports.Report) bool {
	return hasCauses(s, report) && report.Steps <= longestTraced
}

func hasCauses(s *Scenario, report *reports.Report) bool {
	return report.Verdict() == reports.Failed && report.Partial == "" && s.Spec.Store == nil
}

// limitTrail drops a trail that has outgrown Options.TrailLimit, if no failure needs it yet and a second run can record it again.
func (e *Execution) limitTrail() {
	log, o := e.simulation.Log(), &e.options
	if log == nil || o.TrailLimit == 0 || log.Len() <= o.TrailLimit {
		return
	}
	if e.steered || o.callsBack() || e.repeating.hasRealPrograms() || e.HasFailed() {
		return
	}
	e.simulation.DropLog()
	e.causes.record.Drop()
}

// TraceCauses decides the causes in the report that Finish has returned. It repeats the run with one thing changed at a time, to confirm
// origins and to try fixes. These experiments use all processors, and write no file. A run without Options.Trail is first repeated with it.
//
// Before that, one more run finds out where the time of each missed deadline went. Only that run is made with Options.NoExperiments.
// There is neither with real controllers, with handlers or functions in the options other than Progress, or after a call of Kubectl or
// Perform.
func (e *Execution) TraceCauses(ctx context.Context, report *reports.Report) {
	s, o := e.given.scenario, e.given.options
	if !o.Trail {
		TraceCauses(ctx, s, o, report)
		return
	}
	if !e.causes.record.HasLog() { // The trail was asked for, so no run is too long to record it again.
		if hasCauses(s, report) {
			traceInSecondRun(ctx, s, o, report)
		}
		return
	}
	if e.steered || !isRepeatable(s, &o, report) {
		return
	}
	if splitDeadlines(ctx, s, o, report) {
		e.reportPlaces(report)
	}
	if !allowsExperiments(s, &o, report) {
		return
	}
	if err := investigate(ctx, e, report); err != nil {
		message := "an experiment could not be made: " + err.Error()
		report.AddNote(reports.Note{Kind: reports.Skipped, Code: reports.CodeNotTraced, Message: message})
	}
	noteStopped(ctx, report)
	e.reportPlaces(report)
}

func isRepeatable(s *Scenario, o *Options, report *reports.Report) bool {
	return !o.callsBack() && report.Repeating == nil && isTraceable(s, report)
}

func allowsExperiments(s *Scenario, o *Options, report *reports.Report) bool {
	return !o.NoExperiments && isRepeatable(s, o, report) && len(experiments.Open(report)) > 0
}

func investigate(ctx context.Context, e *Execution, report *reports.Report) error {
	scene, err := e.scene(e.given.scenario, report)
	if err != nil {
		return err
	}
	tracer := e.tracer(report.Findings())
	return experiments.Investigate(ctx, &experiments.Case{
		Scene:    scene,
		Describe: func(f *reports.Finding) suspects.Failure { return e.describeFailure(tracer, f) },
		Run:      runnerOf(e.given.scenario, e.given.options, report),
		Known:    e.given.options.known,
	})
}

// runnerOf returns what runs the experiments of a failed run.
func runnerOf(s *Scenario, o Options, failed *reports.Report) experiments.Runner {
	o = o.silent()
	o.Trail, o.Splits, o.Explain = false, false, nil
	unchanged := experimentAfter(failed)
	return func(ctx context.Context, v variation.Variation, events uint64) (*reports.Report, error) {
		x := unchanged
		x.Variation = v
		return x.run(ctx, s, o, events)
	}
}

// noteStopped says that the experiments of a report were not finished, if the context has ended.
func noteStopped(ctx context.Context, report *reports.Report) {
	isNoted := slices.ContainsFunc(report.NoteValues, func(n reports.Note) bool { return n.Code == reports.CodeNotTraced })
	if ctx.Err() != nil && !isNoted {
		message := "no cause was confirmed, because the experiments were stopped: " + context.Cause(ctx).Error()
		report.AddNote(reports.Note{Kind: reports.Skipped, Code: reports.CodeNotTraced, Message: message})
	}
}

// SharedCauses makes the experiments for the seeds of one scenario, once for each distinct finding. The zero value is ready for use.
type SharedCauses struct{ known experiments.Known }

// Decide takes a report whose causes were traced with Options.NoExperiments. If earlier reports had the same findings with the same
// trails, one experiment checks each of their causes. Otherwise Decide calls TraceCauses.
func (c *SharedCauses) Decide(ctx context.Context, s *Scenario, o Options, report *reports.Report) {
	if !allowsExperiments(s, &o, report) {
		return
	}
	o.known = &c.known
	c.known.Decide(ctx, report, runnerOf(s, o, report), func() { TraceCauses(ctx, s, o, report) })
	noteStopped(ctx, report)
}

// silent returns the options for a repetition, which writes nothing, tells nobody and drops no trail.
func (o Options) silent() Options {
	o.Trace, o.Progress, o.SecondRun, o.RecordFailuresIn = nil, nil, false, ""
	o.writesNothing, o.TrailLimit = true, 0
	return o
}

// callsBack reports whether a run calls functions of its caller, which may not expect to be called for a second one.
func (o *Options) callsBack() bool {
	return len(o.Webhooks) > 0 || o.Configure != nil || o.Topology != nil || o.Started != nil || o.Placed != nil || o.StepEnded != nil
}
