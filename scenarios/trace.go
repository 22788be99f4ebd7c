package scenarios

import (
	"cmp"
	"context"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/result/explain"
)

// longestTraced is the number of the kernel's steps, which take about a minute, from which a run is not repeated for its causes.
const longestTraced = 50_000_000

// TraceCauses follows the findings of a failed run back to their origins, and adds these to its report. s and o must be those of the run.
// Runs keep no log, because that takes time, so TraceCauses repeats the run with one.
//
// It leaves the report as it is if the run has not failed, was stopped or was very long, or if it does not repeat. A run with real
// controllers in pods needs its recording.
func TraceCauses(ctx context.Context, s *Scenario, o Options, report *reports.Report) {
	if report.Verdict() != reports.Failed || report.Partial != "" || report.Steps > longestTraced || s.Spec.Store != nil {
		return
	}
	if report.Repeating != nil {
		if o.Replay = cmp.Or(o.Replay, report.Repeating.Recording); o.Replay == "" && len(report.ControlPlane) == 0 {
			return
		}
	}
	o.Trace, o.Progress, o.SecondRun, o.RecordFailuresIn = nil, nil, false, ""
	o.writesNothing = true
	o.Trail = true
	traced, err := runOnce(ctx, s, o)
	if err == nil && traced.Digest == report.Digest {
		explain.Adopt(report, traced)
	}
}

// callsBack reports whether a run calls functions of its caller, which may not expect to be called for a second one.
func (o *Options) callsBack() bool {
	return len(o.Webhooks) > 0 || o.Configure != nil || o.Topology != nil || o.Started != nil || o.Placed != nil || o.Begun != nil ||
		o.StepEnded != nil
}
