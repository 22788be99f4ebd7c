package expectations

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/observe/disturbance"
	"github.com/fauxkube/fauxkube/sim"
)

// outside is the state of an expectation with outsideFaults.
type outside struct {
	filter *disturbance.Filter
	view   *calmView
	// disturbed is true during disturbances and their recovery. With stopAtFirst it stays so once the window is open.
	disturbed bool
	// resumed is true if the judging has begun anew after a recovery.
	resumed bool
	// judged is true once an evaluation has counted.
	judged bool
	// calm and leftOut divide the time from the opening of the window up to counted.
	calm, leftOut time.Duration
	counted       sim.Time
}

// Track gives each expectation with outsideFaults a filter of the tracker. It must be called after Expect and before Begin.
func (j *Judge) Track(tracker *disturbance.Tracker) {
	for _, t := range j.trials {
		if t.spec.OutsideFaults == nil {
			continue
		}
		filter := tracker.Filter(t.spec.OutsideFaults)
		for _, call := range t.watch.program.Requests {
			filter.Count(call.Step, call.Since)
		}
		calm := &calmView{View: t.watch.view, judge: j, filter: filter, hidden: map[objectKey]bool{}}
		t.outside = &outside{filter: filter, view: calm}
		if c := t.watch.counting; c != nil {
			calm.View, c.View, c.Hides = c.View, calm, calm.hides
		} else {
			t.watch.view = calm
		}
		filter.OnChange(t.setDisturbed)
		j.outside = append(j.outside, t.outside)
	}
}

// suspended reports whether the expression is not evaluated now. A finally that reads only requests always is, since requests are left
// out one by one.
func (t *trial) suspended() bool {
	return t.outside != nil && t.outside.disturbed && (t.kind != finally || !t.readsOnlyRequests())
}

func (t *trial) readsOnlyRequests() bool {
	p := t.watch.program
	return len(p.Requests) > 0 && len(p.Reads) == 0 && len(p.Metrics) == 0
}

// stopped reports whether stopAtFirst has ended the judging.
func (t *trial) stopped() bool {
	return t.suspended() && t.opened && t.spec.OutsideFaults.StopAtFirst
}

// awaitsRecovery reports whether the run must go on so that the expectation is judged again.
func (t *trial) awaitsRecovery() bool {
	return t.suspended() && !t.stopped() && t.outside.filter.Recovering()
}

// setDisturbed suspends or resumes the judging. An eventually begins anew after the recovery, with all of within and stable.
func (t *trial) setDisturbed(disturbed bool) {
	o, j := t.outside, t.judge
	o.view.noteDisturbed(disturbed)
	if t.decided || o.disturbed == disturbed || t.stopped() {
		if disturbed {
			t.endBreach() // What follows says nothing about how bad the violation was.
		}
		return
	}
	t.countTime()
	o.disturbed = disturbed
	switch {
	case !t.opened || t.kind == finally:
	case disturbed:
		j.simulation.Cancel(t.progress.deadline)
		j.simulation.Cancel(t.progress.stableTimer)
		t.progress = progress{looked: true}
		t.spans.pause(j.simulation.Now())
	default:
		o.resumed, t.openedAt, t.progress.looked = true, j.simulation.Now(), true
		t.setDeadline()
		j.cause = "when the recovery time had ended"
		t.look()
	}
	j.changed()
}

// countTime adds the time since its last call to the calm time or to the time that is left out.
func (t *trial) countTime() {
	o, now := t.outside, t.judge.simulation.Now()
	if o == nil {
		return
	}
	switch {
	case !t.opened:
	case o.disturbed:
		o.leftOut += now.Sub(o.counted)
	default:
		o.calm += now.Sub(o.counted)
	}
	o.counted = now
}

// counts reports whether the result of an evaluation may decide the expectation. A violation does not if the requests that were left out
// could have prevented it.
func (t *trial) counts(met bool) bool {
	o := t.outside
	if o == nil {
		return true
	}
	if !met && o.view.inDoubt(t.watch.program, t.kind != never) {
		return false
	}
	o.judged = true
	return true
}

// finishOutside records the share that was judged. held is whether the expectation held before the check for vacuity, which may have
// failed only because of what was left out.
func (t *trial) finishOutside(held bool) {
	switch o := t.outside; {
	case o == nil || !o.filter.Any():
	case held && (!o.judged || t.result.Verdict != reports.Held || t.judgedTooLittle()):
		t.neverJudged()
	case t.result.Verdict != reports.NotSeen:
		t.result.JudgedShare = new(t.judgedShare())
	}
}

// minimumShare is the share of its time or requests for which an expectation must be judged in order to hold.
const minimumShare = 0.01

// judgedTooLittle reports whether the share is too small, or nothing after the first disturbance has counted, so that a workload which
// never recovers would pass. An eventually is exempt, since it begins anew after each recovery and may be true at once.
func (t *trial) judgedTooLittle() bool {
	o := t.outside
	switch {
	case t.kind == eventually:
		return false
	case t.judgedShare() < minimumShare:
		return true
	case t.spec.OutsideFaults.StopAtFirst:
		return false
	case t.kind != finally && o.leftOut > 0 && !o.resumed:
		return true
	}
	for _, call := range t.watch.program.Requests {
		if o.filter.CutShort(call.Step, call.Since) {
			return true
		}
	}
	return false
}

// neverJudged replaces the verdict, if there is one.
func (t *trial) neverJudged() {
	t.result = reports.Expectation{ID: t.result.ID, Kind: t.result.Kind, Text: t.result.Text, JudgedShare: new(0.0)}
	t.result.Problem = t.problem(reports.CodeExpectationNeverJudged, "")
	t.decide(reports.NotSeen, "not decided: too little was left to judge after disturbances and their recovery time of %v", t.spec.OutsideFaults.RecoveryTime())
}

// judgedShare returns the share of the requests that counted, or else that of the window. With several steps, it is the lowest share.
func (t *trial) judgedShare() float64 {
	o := t.outside
	shares := []float64{1}
	for _, call := range t.watch.program.Requests {
		if stats, leftOut := o.filter.Requests(call.Step, call.Since); leftOut > 0 {
			counted := stats.Sent + stats.Unsent
			shares = append(shares, float64(counted)/float64(counted+leftOut))
		}
	}
	if t.kind != finally && o.leftOut > 0 {
		shares = append(shares, float64(o.calm)/float64(o.calm+o.leftOut))
	}
	return slices.Min(shares)
}
