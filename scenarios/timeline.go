package scenarios

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/scenarios/judges/verdict"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// timeline is the boot and the steps. Boot has the time before step time 0.
func (r *run) timeline(result *verdict.Result) []reports.Step {
	boot := reports.Step{ID: "boot", What: "the cluster starts: the API answers, all nodes are ready", Verdict: reports.Held}
	if r.store != nil {
		boot.What = "the store starts: a member leads and answers"
	}
	start, end := r.seconds(0), 0.0
	switch {
	case r.started:
		boot.Started, boot.Ended = start, &end
	case r.problem != "":
		boot.Verdict, boot.Error = reports.Failed, r.problem
		boot.Problem = r.problemAtEnd(reports.CodeBootFailed)
	default:
		boot.Verdict, boot.Error = reports.NotSeen, "the run was stopped before the cluster had started"
		boot.Problem = r.problemAtEnd(reports.CodeStepUnfinished)
	}
	rows := []reports.Step{boot}
	for i, s := range r.steps {
		row := r.row(s)
		result.SetConvergences(&row, &result.Steps[i])
		rows = append(rows, row)
	}
	return rows
}

// row is the step's line in the report.
func (r *run) row(s *step) reports.Step {
	if s.failedRow != nil {
		return *s.failedRow
	}
	row := reports.Step{
		ID: s.ID, Unnamed: s.Name == "", What: s.Operation.String(), Verdict: reports.Held,
		Output: strings.Join(append([]string{s.output}, s.later...), "\n"), Error: s.Failure, Tolerated: s.allowed,
	}
	_, row.Waits = s.Operation.(steps.Condition)
	row.Unit = s.Unit
	if _, isChaos := s.Do.(steps.Chaos); isChaos {
		row.Fault, row.FaultEnded = true, s.faultEnded
		row.FaultLasts = slices.ContainsFunc(s.Injected, (*fault.Injected).Lasts)
		if len(s.acts) > 0 && s.acts[0].at > s.Began {
			row.FaultActed = r.seconds(s.acts[0].at)
		}
		var directions []string
		for _, done := range s.Injected {
			directions = append(directions, done.Directions()...)
		}
		row.OneWay = strings.Join(directions, "; ")
	}
	if s.HasBegan {
		row.Started = r.seconds(s.Began)
	}
	if s.HasEnded {
		row.Ended = r.seconds(s.Ended)
	}
	switch {
	case s.isUndecided():
		row.Verdict, row.Problem = reports.NotSeen, r.problemAtEnd(reports.CodeUnknownInput)
	case s.Failure != "":
		row.Verdict, row.Problem = reports.Failed, s.Failed(r.problemAtEnd(reports.CodeStepFailed))
	case s.heldBy != nil:
		row.Verdict, row.Problem = reports.NotSeen, r.problemAtEnd(reports.CodeStepNotStarted)
		row.Error = fmt.Sprintf("was not started, because step %s failed", s.heldBy.Title())
	case !s.HasBegan:
		row.Verdict, row.Problem = reports.NotSeen, r.problemAtEnd(reports.CodeStepNotStarted)
		row.Error = fmt.Sprintf("had not started when %s", r.why())
		if r.ending.TimedOut && s.At.Duration() >= r.now() { // Nothing that happened in the run is to blame.
			row.Verdict = reports.Failed
			row.Error += fmt.Sprintf("; it begins at %v, so set a longer spec.timeout", s.At.Duration())
		}
	case !s.HasEnded:
		row.Verdict, row.Problem = reports.NotSeen, s.Unfinished(r.problemAtEnd(reports.CodeStepUnfinished))
		if r.ending.TimedOut {
			row.Verdict = reports.Failed
		}
		row.Error = fmt.Sprintf("was still running when %s", r.why())
		if s.Waiting != nil {
			row.Error += s.WaitState()
		}
		if pending := s.Progress.Pending(); pending != "" {
			row.Error += "; " + pending
		}
	}
	if row.Verdict == reports.Failed {
		row.Reading = s.Reading(r.cluster, &row)
	}
	return row
}

// isUndecided reports whether a wait has ended because its expression depends on what is not known.
func (s *step) isUndecided() bool {
	_, is := errors.AsType[*expressions.UnknownError](s.Err)
	return is
}

func (r *run) why() string {
	if r.ending.Why == "" {
		return "the run ended"
	}
	return r.ending.Why
}

// problemAtEnd returns a problem at the current time and revision. The row of a failed step is made when it fails.
func (r *run) problemAtEnd(code reports.Code) *reports.Problem {
	return &reports.Problem{Code: code, Revision: r.cluster.Store().Revision(), At: r.seconds(r.simulation.Now())}
}
