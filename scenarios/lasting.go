package scenarios

import (
	"fmt"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// lasting is an operation that goes on after its step has ended.
type lasting interface {
	// lasts returns for how long, and what goes on.
	lasts() (d time.Duration, what string)
}

// outstanding returns until when the operations of finished steps go on, and the step of the one that ends last.
func (r *run) outstanding() (until sim.Time, last *step) {
	for _, s := range r.steps {
		if l, ok := s.operation.(lasting); ok && s.hasEnded {
			if d, _ := l.lasts(); d > 0 && s.ended.Add(d) > until {
				until, last = s.ended.Add(d), s
			}
		}
	}
	return until, last
}

// findCutShort finds an operation that the end of the run has cut off: expectations about it would hold without having seen it.
func (r *run) findCutShort(report *reports.Report) {
	until, s := r.outstanding()
	if _, failed := r.judge.FirstFailure(); failed || r.ending.Broken || until <= r.simulation.Now() {
		return
	}
	d, what := s.operation.(lasting).lasts()
	message := fmt.Sprintf("the run ended after %v, but %s for %v", r.now().Round(time.Second), what, d)
	if r.options.Duration > 0 { // The user wanted it.
		report.AddNote(reports.Note{Kind: reports.Accepted, Code: reports.CodeCutShort, Subject: s.ID, Message: fmt.Sprintf("step %s: %s", s.title(), message)})
		return
	}
	r.add(report, reports.Finding{Code: reports.CodeCutShort, Subject: s.ID, Object: "step " + s.title(), Message: message + ": set a longer spec.timeout"})
}
