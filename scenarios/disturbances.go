package scenarios

import (
	"fmt"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/observe/disturbance"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// codeJudgedInPart is the code of the note about an expectation with outsideFaults that disturbances have limited.
const codeJudgedInPart reports.Code = "judged-in-part"

// trackDisturbances gives the expectations and steps with outsideFaults their filters, and tells the judge of changes in health.
func (r *run) trackDisturbances() {
	r.disturbed = disturbance.NewTracker(r.simulation)
	r.judge.Track(r.disturbed)
	health.Of(r.cluster).OnChange(func(*health.Workload, *health.Replica) { r.judge.ServingChanged() })
	for _, s := range r.steps {
		if s.OutsideFaults != nil {
			s.filter = r.disturbed.Filter(s.OutsideFaults)
			s.filter.Count(s.ID, "")
		}
		if s.Undoes != "" {
			undone := r.byID[s.Undoes]
			undone.undoneBy = append(undone.undoneBy, s)
		}
	}
}

// beginDisturbance must be called when a step begins.
func (r *run) beginDisturbance(s *step) {
	if s.Operation.Disturbs() {
		r.judge.Disturbing(s.ID)
	}
	r.disturbed.Begin(s.ID, s.Disturbance)
	if s.BeginsGroup != "" {
		r.disturbed.Begin(s.BeginsGroup, false)
	}
}

// endDisturbance must be called when a step or one of its faults has ended.
func (r *run) endDisturbance(s *step) {
	if !s.isOver() {
		return
	}
	r.disturbed.End(s.ID)
	if s.EndsGroup != "" {
		r.disturbed.End(s.EndsGroup)
	}
	if s.Undoes != "" {
		r.endDisturbance(r.byID[s.Undoes])
	}
}

// isOver reports whether a step and its faults have ended, and the steps that undo it are over.
func (s *step) isOver() bool {
	if !s.HasEnded || s.holds > 0 {
		return false
	}
	if len(s.undoneBy) > 0 {
		return !slices.ContainsFunc(s.undoneBy, func(undo *step) bool { return !undo.isOver() })
	}
	return !slices.ContainsFunc(s.Injected, (*fault.Injected).Lasts)
}

// disturbedSince reports whether a step has outsideFaults, and there was a disturbance or a recovery between a time and now.
func (s *step) disturbedSince(from sim.Time) bool { return s.filter != nil && s.filter.Overlaps(from) }

// countedRequests returns the requests by which a step is judged, and since when it has had no client. With outsideFaults, what
// overlapped a disturbance is left out.
func (r *run) countedRequests(c steps.SendingStep) (stats *requests.Stats, since sim.Time, idle bool) {
	stats = c.Stats()
	since, idle = c.IdleSince()
	if s := r.byID[c.Step]; s != nil && s.filter != nil && s.filter.Any() {
		stats, _ = s.filter.Requests(c.Step, "")
		idle = idle && stats.Unsent > 0
	}
	return stats, since, idle
}

// noteJudgedShares says how much of each expectation with outsideFaults was judged, and what passed before a fault was noticed.
func (r *run) noteJudgedShares(found *judges.Found) {
	found.AddNotes(r.judge.Notes())
	for i := range r.figures.Expectations {
		e := &r.figures.Expectations[i]
		if e.JudgedShare == nil || *e.JudgedShare == 1 || e.Verdict == reports.NotSeen {
			continue
		}
		of := "its time"
		if len(r.plan.Expectations[i].Requests) > 0 {
			of = "its requests"
		}
		found.AddNote(reports.Note{Kind: reports.Skipped, Code: codeJudgedInPart, Subject: e.ID, Message: fmt.Sprintf(
			"judged only outside of faults, for %.0f %% of %s: %s", math.Floor(100**e.JudgedShare), of, e.Title())})
	}
}
