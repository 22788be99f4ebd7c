package expectations

import (
	"fmt"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
)

// progress is the state of an eventually: since when its expression is true, whether it has been true for stable, whether the
// time within which it must become true has passed, and when it last became false.
type progress struct {
	// atFirst is true if the expression was already true when its window opened. It is then not decided before the end of
	// the window, because the expected change may not have started yet. looked is true once atFirst is known.
	looked      bool
	atFirst     bool
	holds       bool
	stable      bool
	heldSince   sim.Time
	stableTimer sim.Timer
	deadline    sim.Timer
	overdue     bool
	lost        bool
	lostFrom    sim.Time
	lostTo      sim.Time
	// provisional is true from the end of the window until the cluster has had the time to notice a fault.
	provisional bool
	interrupted *interruption
	// extended is true once the deadline has been moved.
	extended bool
}

// untilTheEnd reports whether the expectation holds unless the expression becomes false before the end of the run.
func (c *progress) untilTheEnd(spec *format.Expectation) bool {
	return c.atFirst && c.holds && c.stable && spec.Within == 0
}

// concludeEventually follows the value: it must become true in time and stay so for stable.
func (t *trial) concludeEventually(ok bool) {
	c, now := &t.progress, t.judge.simulation.Now()
	if !c.looked {
		c.looked, c.atFirst = true, ok
	}
	if t.changedByStep() {
		if t.passEarly(); t.decided {
			return
		}
	}
	switch {
	case !ok && c.extended && t.missedProgressDeadline():
		t.unfulfilled()
	case ok && !c.holds:
		c.holds, c.heldSince = true, now
		if stable := t.spec.Stable.Duration(); stable > 0 {
			c.stableTimer = t.judge.after(stable, "it had held long enough", t.becomeStable)
			return
		}
		c.stable = true
		t.concludeHeld()
	case !ok && c.holds:
		c.holds, c.stable = false, false
		c.lost, c.lostFrom, c.lostTo = true, c.heldSince, now
		t.judge.simulation.Cancel(c.stableTimer)
		if c.overdue {
			t.unfulfilled()
		}
	}
}

// Awaited returns an eventually with the time at which its window opened. It returns nil unless its expression was false until now.
func (j *Judge) Awaited(id string) (*format.Expectation, sim.Time) {
	for _, t := range j.trials {
		if c := &t.progress; t.result.ID == id && t.kind == eventually && t.opened && !c.holds && c.lostTo < j.simulation.Now() {
			return t.spec, t.openedAt
		}
	}
	return nil, 0
}

// becomeStable is called when the expression has been true for stable.
func (t *trial) becomeStable() {
	if t.watch.program.ReadsTime || t.watch.program.ReadsMetrics {
		t.look()
	}
	if !t.decided && t.progress.holds {
		t.progress.stable = true
		t.concludeHeld()
	}
}

// concludeHeld decides that the expectation held, if nothing can change this any more.
func (t *trial) concludeHeld() {
	switch c := &t.progress; {
	case t.decided || !c.holds || !c.stable || c.provisional:
	case !c.atFirst || c.overdue:
		t.held()
	case t.spec.Within == 0:
		t.judge.changed()
	}
}

func (t *trial) held() {
	t.result.At = t.judge.seconds(t.progress.heldSince)
	t.decide(reports.Held, "%s", t.history())
}

// history describes when the expression was true, if it was true from the start.
func (t *trial) history() string {
	c := &t.progress
	if !c.atFirst {
		return ""
	}
	text := "it was already true when its window opened at " + t.judge.clock(t.openedAt)
	if c.lost && c.holds {
		text += fmt.Sprintf(", then false from %s, and true again at %s", t.judge.clock(c.lostTo), t.judge.clock(c.heldSince))
	}
	return text
}

// withinElapsed is called when the time within which the expression must become true has passed. If it is true now, it may
// still have to remain true for stable.
func (t *trial) withinElapsed() {
	t.progress.overdue = true
	t.look()
	if !t.decided && !t.progress.holds {
		if !t.extend() {
			t.unfulfilled()
		}
		return
	}
	t.awaitDetection()
	t.concludeHeld()
}

func (t *trial) unfulfilled() {
	c := &t.progress
	after := "after the start"
	switch {
	case t.outside != nil && t.outside.resumed:
		after = "after the recovery time of the last disturbance"
	case t.spec.After.Pause > 0:
		after = "counted from " + moment("the end of step", t.spec.After)
	case t.spec.After.Step != "":
		after = "after " + moment("the end of step", t.spec.After)
	}
	now := t.judge.simulation.Now()
	took := (now.Duration() - t.openedAt.Duration()).Round(time.Millisecond)
	message := fmt.Sprintf("still false at %s, %v %s", t.now(), took, after)
	switch {
	case c.provisional:
		message = fmt.Sprintf("became false at %s, %v %s; it was true during its window of %v, which closed before the cluster had noticed the fault",
			t.now(), took, after, t.spec.Within)
	case c.extended && t.missedProgressDeadline():
		message += "; the Deployment has exceeded its progressDeadlineSeconds"
	case c.extended:
		message += "; nothing more was due within the overall limit"
	case c.atFirst:
		message += fmt.Sprintf("; it was true at first, when its window opened at %s, and has been false since %s", t.judge.clock(t.openedAt), t.judge.clock(c.lostTo))
		if t.spec.Within > 0 {
			message += fmt.Sprintf("; it must be true again within %v", t.spec.Within)
		}
	case t.spec.Within > 0:
		message += fmt.Sprintf("; it must come true within %v", t.spec.Within)
	}
	if c.lost && c.lostTo.Duration()-c.lostFrom.Duration() < t.spec.Stable.Duration() {
		message += fmt.Sprintf("; it held from %s to %s, which is less than %v", t.judge.clock(c.lostFrom), t.judge.clock(c.lostTo), t.spec.Stable)
	}
	if t.lastProblem != "" {
		message += ": " + t.lastProblem
	}
	t.fail(reports.CodeExpectationOverdue, "%s", message)
}

// finishEventually decides at the end of the run, which is the end of a window without a length, and of every window where
// nothing cut the run short.
func (t *trial) finishEventually(e Ending) {
	c := &t.progress
	if e.TimedOut && !c.holds {
		t.look()
	}
	switch {
	case t.decided:
	case c.holds && c.stable && !e.Broken && (t.spec.Within == 0 || e.Why == ""):
		t.held()
	case e.TimedOut && !c.holds:
		t.unfulfilled()
	case c.provisional:
		t.decide(reports.NotSeen, "%s, but %s before the cluster had had the time to notice the fault", t.history(), e.why())
	case c.holds && c.stable:
		t.decide(reports.NotSeen, "%s, and has held since %s, but %s before the window had ended", t.history(), t.judge.clock(c.heldSince), e.why())
	case c.holds:
		t.decide(reports.NotSeen, "held since %s, but %s before it had held for %v", t.judge.clock(c.heldSince), e.why(), t.spec.Stable)
	default:
		t.result.Sides = t.watch.program.Explain(t.watch.view)
		t.decide(reports.NotSeen, "not decided: it was false when %s", e.why())
	}
}
