package serve

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/serve/session"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
)

// CodeDiverged is the code of the bug that a recording of this build does not repeat.
const CodeDiverged reports.Code = "replay-diverged"

// Replayed is the result of Replay.
type Replayed struct {
	// Opening and Report correspond to the results of Server.Opening and Server.Stop.
	Opening, Report *reports.Report
	// Requests is the number of requests that were made, and Until the end of the session, counted from the beginning of the steps.
	Requests int
	Until    time.Duration
	// Refused describes the requests in another build's recording that this build does not accept.
	Refused []string

	scenario   *scenarios.Scenario
	session    *session.Session
	operations []session.Operation
}

// Replay repeats a recorded session without its clients. A recording of this build must repeat exactly, or the error is a *batch.Bug. One
// of another build is replayed by time: see session.Session.RepeatByTime. repeat is the command that reports and bugs name.
func Replay(ctx context.Context, r *session.Recording, repeat string) (*Replayed, error) {
	scenario, options, err := r.ScenarioOf()
	if err != nil {
		return nil, err
	}
	options.Repeat = repeat
	from := &origin{scenario: scenario, options: options, toItsEnd: r.ToItsEnd, keepJudging: r.KeepJudging, webhooks: r.Webhooks}
	return batch.Guard(from.label(), func(watch func(*sim.Simulation)) (*Replayed, error) {
		s, opening, err := from.start(ctx, options, watch)
		if err != nil {
			return nil, err
		}
		defer func() { _ = s.Run().Close() }() // There is no trace, so there is no error.
		result := &Replayed{Opening: opening, scenario: scenario, session: s, operations: r.Operations}
		if !r.IsOfThisBuild() {
			result.Refused, err = s.RepeatByTime(ctx, r)
		} else if err = s.Repeat(ctx, r); err != nil && ctx.Err() == nil && !errors.As(err, new(*sim.LivelockError)) {
			if len(s.Run().Cluster().Containers().ControllerStarts()) > 0 {
				return nil, fmt.Errorf("the session has real controllers, which run anew in a replay and may not repeat: %w", err)
			}
			err = &batch.Bug{Label: from.label(), Code: CodeDiverged, What: err.Error()}
		}
		if err != nil {
			return nil, err
		}
		for i := range r.Operations {
			if r.Operations[i].Request > 0 {
				result.Requests++
			}
		}
		result.Requests -= len(result.Refused)
		result.Until = s.Run().Now()
		result.Report, err = finish(ctx, s)
		return result, err
	})
}

// Scenario returns the recording's scenario with a further step for each change that clients made. It can contain the values of Secrets.
// leftOut describes the requests that have no kubectl command, and the answers of real webhooks.
func (r *Replayed) Scenario() (s *scenarios.Scenario, leftOut []string) {
	recorded, leftOut := r.session.Steps(r.operations)
	whole := *r.scenario
	whole.Spec.Steps = slices.Concat(whole.Spec.Steps, recorded)
	if len(recorded) > 0 { // The default timeout is for scenarios without clients.
		whole.Spec.Timeout = max(whole.Spec.Timeout, recorded[len(recorded)-1].At+format.Duration(steps.DefaultTimeout))
	}
	return &whole, leftOut
}
