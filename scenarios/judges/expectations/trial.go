package expectations

import (
	"errors"
	"fmt"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/sim"
)

type kind uint8

const (
	always kind = iota
	never
	eventually
	finally
)

// trial is the evaluation of one expectation.
type trial struct {
	judge  *Judge
	spec   *format.Expectation
	kind   kind
	watch  *watch
	result reports.Expectation

	opened, decided bool
	// lasted is true if there was no verdict before the run's end.
	lasted              bool
	openedAt, decidedAt sim.Time
	// ranges are the lists that may be empty without anyone noticing.
	ranges *expressions.Ranges
	// lastProblem is what the last evaluation did not find.
	lastProblem string
	// unknown is set once an evaluation had no known result. The expectation then cannot hold.
	unknown *expressions.UnknownError

	// progress is the state of an eventually; breach describes the first violation of an always or never.
	progress progress
	breach   *breach
	// outside is nil without outsideFaults.
	outside *outside

	spans   spans
	margins margins
	// brokenBy and brokenAt are those of the spans when the expectation failed.
	brokenBy int64
	brokenAt sim.Time
}

// opener returns the condition that opens the window.
func (t *trial) opener() format.After {
	if t.kind == eventually {
		return t.spec.After
	}
	return t.spec.From
}

func (t *trial) open() {
	if t.decided || t.opened {
		return
	}
	t.countTime()
	if t.opened = t.kind == finally; t.opened {
		return // Only the end counts.
	}
	t.opened, t.openedAt = true, t.judge.simulation.Now()
	t.judge.activate(t.watch)
	if after := t.opener(); t.kind == eventually && after.Step != "" {
		ended := t.openedAt.Add(-after.Pause.Duration())
		t.result.After = &reports.StepEnd{Step: after.Step, At: *t.judge.seconds(ended)}
	}
	if t.isObserved() {
		t.judge.observer.Opened(t.result.ID)
	}
	if t.suspended() {
		t.judge.changed()
		return
	}
	t.setDeadline()
	t.look()
}

func (t *trial) setDeadline() {
	if t.kind == eventually && t.spec.Within > 0 {
		t.progress.deadline = t.judge.after(t.spec.Within.Duration(), "the time was up", t.withinElapsed)
	}
}

// close ends the window of always and never.
func (t *trial) close() {
	if t.decided {
		t.endBreach()
		return
	}
	if !t.opened {
		t.result.Problem = t.problem(reports.CodeExpectationNeverCame, "")
		t.decide(reports.NotSeen, "step %s began before step %s had ended, so the time between them never came", t.spec.Until.Step,
			t.spec.From.Step)
		return
	}
	if restless := t.watch.program.ReadsTime || t.watch.program.ReadsMetrics; restless {
		t.look()
	}
	if t.isObserved() {
		t.judge.observer.Closed(t.result.ID)
	}
	switch {
	case t.decided:
	case t.unknown != nil:
		t.leaveUndecided()
	case !t.isWindowEmpty():
		t.decide(reports.Held, "")
	case t.spec.Until.Step == "":
		t.decide(reports.NotSeen, "not decided: the run ended as soon as its window opened")
	default:
		t.result.Problem = t.problem(reports.CodeExpectationNeverCame, "")
		t.decide(reports.NotSeen, "not decided: no time passed %s; to check one moment, use a wait step or finally", t.window())
	}
}

// isWindowEmpty reports whether the window has opened at this instant. The end of a recovery time also sets openedAt.
func (t *trial) isWindowEmpty() bool {
	return t.openedAt == t.judge.simulation.Now() && (t.outside == nil || !t.outside.resumed)
}

// decide is the verdict; nothing changes it.
func (t *trial) decide(v reports.Verdict, message string, args ...any) {
	t.countTime()
	t.decided, t.decidedAt, t.watch.active = true, t.judge.simulation.Now(), false
	t.spans.until = t.decidedAt
	t.result.Verdict, t.result.Message = v, fmt.Sprintf(message, args...)
	if v == reports.NotSeen && t.result.Problem == nil {
		t.result.Problem = t.problem(reports.CodeExpectationUndecided, "")
	}
	t.judge.simulation.Cancel(t.progress.deadline)
	t.judge.simulation.Cancel(t.progress.stableTimer)
	t.judge.changed()
}

// look evaluates the expression and draws the conclusion.
func (t *trial) look() {
	if t.decided && t.breach == nil || !t.opened || t.suspended() {
		return
	}
	ok, err := t.watch.eval()
	if unknown, is := errors.AsType[*expressions.UnknownError](err); is && t.breach == nil {
		t.noteUnknown(unknown)
		return
	}
	var absent, deleted *expressions.AbsentError
	if errors.As(err, &absent) {
		deleted = t.deleted()
	}
	if !errors.Is(err, expressions.ErrInterrupted) {
		met := err == nil && ok != (t.kind == never) || absent != nil && t.kind == never && deleted == nil
		if (err == nil || absent != nil) && !t.counts(met) {
			return
		}
		t.spans.note(t.judge.simulation.Now(), met, t.judge.revision)
	}
	switch {
	case errors.Is(err, expressions.ErrInterrupted):
		return // The run ends after this step.
	case t.breach != nil:
		t.followBreach(ok, err)
		return
	case deleted != nil:
		t.lastProblem = deleted.What
		t.fail(reports.CodeExpectationViolated, "lost its object at %s (%s): %s; if that is intended, set until, or test exists() first",
			t.now(), t.judge.cause, deleted.What)
		return
	case absent != nil:
		if t.lastProblem = absent.What; t.kind == never {
			t.ranges.Note(t.watch.view)
		}
	case err != nil:
		t.fail(reports.CodeExpectationError, "cannot be evaluated at %s: %v", t.now(), err)
		t.result.Sides = append(t.result.Sides, t.watch.program.Objects(t.watch.view)...)
		return
	default:
		t.lastProblem = ""
		t.ranges.Note(t.watch.view)
		t.measure()
	}
	switch t.kind {
	case always, finally:
		if !ok {
			t.violated("false", absent)
		}
	case never:
		if ok {
			t.violated("true", nil)
		}
	case eventually:
		t.concludeEventually(ok)
	}
}

// deleted names an object that a never has read before and now misses, or is nil. It asks the store, because a view can also lose an object
// that exists.
func (t *trial) deleted() *expressions.AbsentError {
	for _, call := range t.watch.program.Found.Gone() {
		if _, exists := t.judge.sources[""].Get(call.Resource, call.Key); !exists {
			return &expressions.AbsentError{What: fmt.Sprintf("%s %s was deleted", call.Resource.Kind, call.Key)}
		}
	}
	return nil
}

func (t *trial) violated(what string, absent *expressions.AbsentError) {
	reason := ""
	if absent != nil {
		reason = ": " + absent.What
	}
	must := map[kind]string{always: "must hold", never: "must never hold", finally: "must hold"}[t.kind]
	t.fail(reports.CodeExpectationViolated, "was %s at %s (%s)%s; it %s %s", what, t.now(), t.judge.cause, reason, must, t.window())
	if t.kind != finally {
		t.beginBreach()
	}
}

// fail is a verdict with the time and the values that show it.
func (t *trial) fail(code reports.Code, message string, args ...any) {
	t.result.Problem, t.result.Reading = t.failure(code), t.reading(code)
	t.result.At = t.judge.seconds(t.judge.simulation.Now())
	t.result.Sides = t.watch.program.Explain(t.watch.view)
	t.brokenBy, t.brokenAt = t.spans.broken, t.spans.brokenAt
	if t.judge.onFailure != nil {
		t.judge.onFailure(t.result.ID, t.watch.program.Found.Calls())
	}
	t.decide(reports.Failed, message, args...)
}

func (t *trial) now() string { return t.judge.clock(t.judge.simulation.Now()) }

// window is the time in which always and never count, in words.
func (t *trial) window() string {
	if t.kind == finally {
		return "at the end of the run"
	}
	from, until := "from the start", "to the end"
	if t.spec.From.Step != "" {
		from = "from " + moment("the end of step", t.spec.From)
	}
	if t.spec.Until.Step != "" {
		until = "until " + moment("the beginning of step", t.spec.Until)
	}
	if t.spec.From.Step == "" && t.spec.Until.Step == "" {
		return "during the whole run"
	}
	return from + " " + until
}

func moment(what string, a format.After) string {
	if a.Pause == 0 {
		return what + " " + a.Step
	}
	return fmt.Sprintf("%v after %s %s", a.Pause, what, a.Step)
}

// needsTime reports whether a verdict is still to come once all steps have ended.
func (t *trial) needsTime() bool {
	switch {
	case t.decided:
		return false
	case t.awaitsRecovery():
		return true
	case t.kind == eventually:
		return !t.opened || !t.suspended() && !t.progress.untilTheEnd(t.spec)
	}
	return !t.opened || t.spec.Until.Step != ""
}

// finish decides at the end of the run.
func (t *trial) finish(e Ending) {
	t.lasted = t.lasted || !t.decided
	switch {
	case t.decided:
		t.endBreach()
	case !t.opened:
		t.decide(reports.NotSeen, "not decided: %s, before %s", e.why(), moment("the end of step", t.opener()))
	case t.kind == eventually && t.suspended() && !e.Broken:
		t.neverJudged()
	case t.kind == eventually:
		t.finishEventually(e)
	case t.kind == finally && !e.Broken:
		if t.look(); !t.decided {
			t.result.At, t.result.Reading = t.judge.seconds(t.judge.simulation.Now()), t.watch.program.Met(t.watch.view)
			t.decide(reports.Held, "")
		}
	case t.kind == finally:
		t.decide(reports.NotSeen, "not decided: %s", e.why())
	case t.spec.Until.Step == "" && !e.Broken:
		t.close()
	default:
		t.decide(reports.NotSeen, "held so far, but %s", e.why())
	}
	held := t.result.Verdict == reports.Held
	if !e.Broken {
		t.rejectUnknownMetrics()
	}
	t.rejectVacuous()
	t.finishOutside(held)
	if held && t.result.Verdict != reports.Held {
		t.result.Reading = nil // The values are not why it has not held.
	}
}

func (e Ending) why() string {
	if e.Why == "" {
		return "the run ended"
	}
	return e.Why
}
