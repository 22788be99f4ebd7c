package scenarios

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
	"github.com/fauxkube/fauxkube/scenarios/judges/verdict"
	"github.com/fauxkube/fauxkube/sim"
)

// traceFinding asks a tracer the question that a finding raises.
func (r *run) traceFinding(t *origins.Tracer, f *reports.Finding) *origins.Result {
	switch {
	case r.store != nil:
		return nil
	case f.Code == reports.CodeExpectationViolated, f.Code == reports.CodeExpectationOverdue:
		return r.causes.ofExpectations[f.Subject]
	case f.Code == reports.CodeStepFailed, f.Code == reports.CodeStepUnfinished && !f.Undecided:
		return r.traceStep(t, f)
	case f.Code == reports.CodeMeasureOutOfBounds, f.Code == reports.CodeMeasureMissing, f.Code == reports.CodeMeasureIncomplete:
		return r.traceMeasure(t, f)
	case f.Code == reports.CodeGuaranteeViolated:
		return t.Revision(f.Revision)
	case f.Code == reports.CodeComponentStopped, f.Code == reports.CodeComponentBlind:
		return t.Stopped(f.Subject, f.Objects)
	case f.Code == reports.CodeIneffective && len(f.Objects) > 0:
		return t.Ineffective(f.Objects[0])
	case f.Code == reports.CodeRequestsFailed:
		return t.Lost(origins.Losses{Step: f.Subject})
	case f.Code == reports.CodeRequestsUnsent:
		return t.Unsent(r.sendersOf(f.Subject))
	case slices.Contains([]reports.Code{reports.CodeNotReady, reports.CodeFailedAndRemoved, reports.CodePodLost}, f.Code):
		return t.Objects(f.Objects)
	case slices.Contains([]reports.Code{clients.CodeAllReplicasLost, clients.CodeMajorityLost, clients.CodeDependencyDown}, f.Code):
		return t.Outage(f.Objects[0], r.causes.outages[f.Objects[0]])
	}
	return nil
}

func (r *run) traceStep(t *origins.Tracer, f *reports.Finding) *origins.Result {
	s := r.byID[f.Subject]
	switch {
	case s == nil:
		return nil
	case s.failedRow != nil:
		return r.causeOf(s)
	case s.Waiting != nil && s.Waiting.Err == nil:
		return r.orLateWave(s, t.Condition(r.conditionOf(s.Waiting.Program(), true)))
	case decision.InputsOf(s.Err) != nil:
		return t.Failed(s.Err)
	}
	return t.StepFailure(f.Reason, f.Objects, s.Began)
}

// measureOf returns a measure of the scenario, or nil for one of a benchmark.
func (r *run) measureOf(id string) *format.Measure {
	all := r.plan.Scenario.Spec.Measure
	if i := slices.IndexFunc(all, func(m format.Measure) bool { return m.ID == id }); i >= 0 {
		return &all[i]
	}
	return nil
}

// traceMeasure follows the workload that has lacked replicas longest, or that of a pod which never got there. A time that has ended
// has a split instead.
func (r *run) traceMeasure(t *origins.Tracer, f *reports.Finding) *origins.Result {
	row := r.measured[f.Subject]
	switch m := r.measureOf(f.Subject); {
	case m == nil:
		return nil
	case len(row.Slowest) > 0 && row.Slowest[0].Unfinished && !verdict.FigureOf(m).IsConvergence():
		p := row.Slowest[0]
		return t.Shortfall(p.Workload.Namespace, p.Workload.Name, max(r.origin.Add(time.Duration(p.Created*float64(time.Second))), 1))
	case verdict.FigureOf(m).IsConvergence() && (row.AtLeast || row.Value == nil):
		since := sim.Time(1)
		if s := r.byID[row.Step]; s != nil {
			since = max(s.Began, since)
		}
		if e := row.LastEpisode; e != nil && e.To == nil && e.Workload == (reports.Ref{}) {
			return t.Objects([]reports.Ref{e.Subject})
		} else if e != nil && e.To == nil {
			return t.Shortfall(e.Workload.Namespace, e.Workload.Name, since)
		}
		return t.Shortfall(m.Labels["namespace"], m.Labels["workload"], since)
	case f.Value != nil && f.Value.Operator == "<=" && m.Metric == catalogue.Unavailability:
		return t.Shortfall(m.Labels["namespace"], m.Labels["workload"], 0)
	}
	return nil
}
