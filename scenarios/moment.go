package scenarios

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/scenarios/judges/expectations"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
)

// Moment is a point in a run, which Execution.RunUntil stops at.
type Moment struct {
	text string
	// search prepares to look for the moment in a run. What it returns gives the moment's time, as soon as that is known.
	// Until then, it may give a time at which to ask again.
	search func(*run) func() (sim.Time, bool)
	// atEnd, if set, decides from the report whether the end of the run is the moment. It is asked if search has found none.
	atEnd func(*reports.Report) bool
}

// MomentHelp says how moments are written.
const MomentHelp = "a time since the steps began (1m10s), a step's end (rollout, rollout+5s) or beginning (before rollout), " +
	"failure, an expectation's name (its failure), revision 1234, a condition in CEL, or end"

func (m Moment) String() string { return m.text }

// At is a virtual time since the steps began; At(0) is when the cluster has booted.
func At(d time.Duration) Moment {
	return Moment{text: d.String(), search: func(r *run) func() (sim.Time, bool) {
		return func() (sim.Time, bool) { return r.origin.Add(d), r.started }
	}}
}

// End is when the run is over.
func End() Moment {
	return Moment{text: "its end", search: func(r *run) func() (sim.Time, bool) {
		return func() (sim.Time, bool) { return r.endedAt, r.ended }
	}}
}

// Revision is when the store comes to a revision.
func Revision(revision int64) Moment {
	return Moment{text: fmt.Sprintf("revision %d", revision), search: func(r *run) func() (sim.Time, bool) {
		if r.cluster.Store().Revision() > revision {
			return func() (sim.Time, bool) { return 0, true }
		}
		return func() (sim.Time, bool) { return r.simulation.Now(), r.cluster.Store().Revision() >= revision }
	}}
}

// afterStep is a pause after a step's end.
func afterStep(s *step, id string, pause time.Duration) Moment {
	text := "the end of step " + id
	if pause > 0 {
		text = fmt.Sprintf("%v after %s", pause, text)
	}
	return Moment{text: text, search: func(*run) func() (sim.Time, bool) {
		return func() (sim.Time, bool) { return s.Ended.Add(pause), s.HasEnded }
	}}
}

// beforeStep is when a step begins, before it does anything.
func beforeStep(s *step, id string) Moment {
	return Moment{text: "the beginning of step " + id, search: func(*run) func() (sim.Time, bool) {
		return func() (sim.Time, bool) { return s.Began, s.HasBegan }
	}}
}

// failureOf is when an expectation fails, or the run does while the expectation is undecided.
func failureOf(expectation string) Moment {
	return Moment{text: "the failure of " + strconv.Quote(expectation), search: func(r *run) func() (sim.Time, bool) {
		return func() (sim.Time, bool) {
			verdict, at := r.judge.Verdict(expectation)
			if verdict == reports.NotSeen {
				return r.endedAt, r.failed()
			}
			return at, verdict == reports.Failed
		}
	}, atEnd: func(report *reports.Report) bool {
		return slices.ContainsFunc(report.Expectations, func(e reports.Expectation) bool { return e.ID == expectation && e.Verdict == reports.Failed })
	}}
}

// failure is when the first expectation fails, or the run does. What is only found at the end, such as a pod that is not ready, fails then.
func failure() Moment {
	return Moment{text: "a failure", search: func(r *run) func() (sim.Time, bool) {
		return func() (sim.Time, bool) {
			if at, failed := r.judge.FirstFailure(); failed {
				return at, true
			}
			if s := r.causes.firstFailed; s != nil {
				return s.Ended, true
			}
			return r.endedAt, r.failed()
		}
	}, atEnd: func(report *reports.Report) bool { return report.Verdict() == reports.Failed }}
}

// failed reports whether the run has ended because of an error other than a failed expectation.
func (r *run) failed() bool {
	return r.ended && (r.ending.Broken || r.ending.TimedOut || len(r.broken) > 0)
}

// whenTrue is when an expression becomes true, or is true already. It is looked at at each commit of the store. If time or heartbeats can
// change its value, it is also looked at every second.
func whenTrue(program *expressions.Program) Moment {
	isRestless := program.ReadsTime || program.ReadsMetrics || steps.ReadsHeartbeats(program)
	return Moment{text: program.Text, search: func(r *run) func() (sim.Time, bool) {
		var wait *expectations.Wait
		var next sim.Time
		return func() (sim.Time, bool) {
			if !r.started {
				return 0, false
			}
			if wait == nil {
				wait = r.judge.Observe(program)
			}
			if isRestless && r.simulation.Now() >= next {
				wait.Look()
				next = r.origin.Add(r.now().Truncate(time.Second) + time.Second)
			}
			if wait.IsSet() {
				return r.simulation.Now(), true
			}
			return next, false
		}
	}}
}

// Named lists the moments by name that the run has come to, in the words that Moment reads: the beginnings and ends of its steps, in the
// order of the scenario, and what has failed.
func (e *Execution) Named() []string {
	var all []string
	for _, s := range e.steps {
		if s.HasBegan {
			all = append(all, "before "+s.ID)
		}
		if s.HasEnded {
			all = append(all, s.ID)
		}
	}
	if _, failed := e.judge.FirstFailure(); failed || e.failed() {
		all = append(all, "failure")
	}
	for _, id := range e.expectations() {
		if verdict, _ := e.judge.Verdict(id); verdict == reports.Failed && e.byID[id] == nil {
			all = append(all, id)
		}
	}
	return all
}

// Moment reads a moment as it is written on the command line: see MomentHelp. A name that is both a step's and an
// expectation's means the step.
func (e *Execution) Moment(text string) (Moment, error) {
	text = strings.TrimSpace(text)
	if d, err := time.ParseDuration(text); err == nil {
		if d < 0 {
			return Moment{}, fmt.Errorf("%s: want a time of at least 0s", text)
		}
		return At(d), nil
	}
	if number, ok := strings.CutPrefix(text, "revision "); ok {
		revision, err := strconv.ParseInt(strings.TrimSpace(number), 10, 64)
		if err != nil || revision < 1 {
			return Moment{}, fmt.Errorf("%s: want a revision's number, e.g. revision 1234", text)
		}
		return Revision(revision), nil
	}
	if m, ok, err := e.named(text); ok || err != nil {
		return m, err
	}
	program, err := e.plan.CompileExpression(text)
	switch {
	case err == nil:
		return whenTrue(program), nil
	case strings.Contains(text, "("): // No name looks like that.
		return Moment{}, err
	}
	return Moment{}, e.unknown(text)
}

// named finds a moment that is written as a name: of a step, an expectation, or one that every run has.
func (e *Execution) named(text string) (m Moment, found bool, err error) {
	if s := e.byID[text]; s != nil {
		return afterStep(s, text, 0), true, nil
	}
	if id, ok := strings.CutPrefix(text, "before "); ok {
		if s := e.firstOf(strings.TrimSpace(id)); s != nil {
			return beforeStep(s, id), true, nil
		}
	}
	if id, pause, ok := cutLast(text, "+"); ok && e.byID[id] != nil {
		d, err := time.ParseDuration(pause)
		if err != nil || d < 0 {
			return Moment{}, false, fmt.Errorf("%s: want a duration after the plus sign, e.g. %s+5s", text, id)
		}
		return afterStep(e.byID[id], id, d), true, nil
	}
	switch {
	case slices.Contains(e.expectations(), text):
		return failureOf(text), true, nil
	case text == "failure":
		return failure(), true, nil
	case text == "end":
		return End(), true, nil
	}
	return Moment{}, false, nil
}

func cutLast(text, separator string) (before, after string, found bool) {
	if i := strings.LastIndex(text, separator); i >= 0 {
		return strings.TrimSpace(text[:i]), strings.TrimSpace(text[i+len(separator):]), true
	}
	return text, "", false
}

// firstOf is the step of that name, or the first of a repetition.
func (e *Execution) firstOf(id string) *step {
	for _, s := range e.steps {
		if s.ID == id || s.BeginsGroup == id {
			return s
		}
	}
	return nil
}

func (e *Execution) expectations() (ids []string) {
	for i := range e.plan.Scenario.Spec.Expect {
		ids = append(ids, e.plan.Scenario.Spec.Expect[i].ID)
	}
	return ids
}

// unknown returns the error for a text that is not a moment, with a suggestion.
func (e *Execution) unknown(text string) error {
	var names []string
	for _, s := range e.steps {
		names = append(names, s.ID)
	}
	name, _, _ := cutLast(strings.TrimPrefix(text, "before "), "+")
	if near := format.Nearest(name, slices.Concat(names, e.expectations(), []string{"failure", "end"})); near != "" {
		return fmt.Errorf("%q is not a known moment of this run; did you mean %s?", text, near)
	}
	what := fmt.Sprintf("%q is not a known moment of this run: want %s", text, MomentHelp)
	if len(names) > 0 {
		what += "; its steps are " + format.Abridge(names)
	}
	return errors.New(what)
}
