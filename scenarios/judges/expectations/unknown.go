package expectations

import (
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// period is the time between two instants, including both.
type period struct{ from, to sim.Time }

// notEnded is the end of a period that still lasts.
const notEnded sim.Time = math.MaxInt64

// whyUnknown says why the losses of a step since another step began are not known, or returns "". The step "" stands for all steps.
// Requests within the periods leftOut do not count.
func (j *Judge) whyUnknown(step, since string, leftOut []period) string {
	if j.UnknownLosses == nil {
		return ""
	}
	var began sim.Time
	if s := j.steps[since]; s != nil {
		began = s.began
	}
	return j.UnknownLosses(step, func(from, to sim.Time) bool {
		return to >= began && !slices.ContainsFunc(leftOut, func(p period) bool { return p.from <= max(from, began) && to <= p.to })
	})
}

// Requests implements expressions.View.
func (v view) Requests(step, since string) (*requests.Stats, bool) {
	stats, ok := v.Source.Requests(step, since)
	if ok {
		stats.Unknown = v.judge.whyUnknown(step, since, nil)
	}
	return stats, ok
}

// noteDisturbed records the beginning of a disturbance, or the end of the recovery from all.
func (v *calmView) noteDisturbed(disturbed bool) {
	now, last := v.judge.simulation.Now(), len(v.leftOut)-1
	switch isOpen := last >= 0 && v.leftOut[last].to == notEnded; {
	case disturbed && !isOpen:
		v.leftOut = append(v.leftOut, period{from: now, to: notEnded})
	case !disturbed && isOpen:
		v.leftOut[last].to = now
	}
}

// eval evaluates the expression. It returns an expressions.UnknownError if the result depends on what is not known.
func (w *watch) eval() (bool, error) {
	w.metrics.unknown = ""
	ok, err := w.program.Eval(w.view)
	if err == nil && w.metrics.unknown != "" {
		return false, &expressions.UnknownError{Why: w.metrics.unknown}
	}
	return ok, err
}

// noteUnknown takes an evaluation without a known result. An always or a never goes on, since a later violation may be certain.
func (t *trial) noteUnknown(err *expressions.UnknownError) {
	if t.unknown = err; t.kind == eventually || t.kind == finally {
		t.leaveUndecided()
	}
}

func (t *trial) leaveUndecided() {
	t.result.Problem = t.problem(reports.CodeUnknownInput, "")
	t.decide(reports.NotSeen, "not decided: %v", t.unknown)
}
