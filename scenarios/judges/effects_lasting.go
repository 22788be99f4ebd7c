package judges

import (
	"fmt"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// Operation is what goes on after a step has ended.
type Operation struct {
	Step, Title string
	// What is a clause, such as "requests are sent".
	What string
	From sim.Time
	For  time.Duration
}

// LastingJudge waits for the operations of finished steps.
type LastingJudge struct {
	Passive
	Run
	Operations func() []Operation
}

// Report implements Judge.
func (j *LastingJudge) Report() ([]reports.Finding, []reports.Note) {
	return collect(j.findCutShort)
}

// Pending implements Judge.
func (j *LastingJudge) Pending(a *Agenda) {
	until, last := j.Outstanding()
	a.Watch(until, "step %s: %s", last.Title, last.What)
}

// Outstanding returns until when the operations of finished steps go on, and the one that ends last.
func (j *LastingJudge) Outstanding() (until sim.Time, last Operation) {
	for _, s := range j.Operations() {
		if s.For > 0 && s.From.Add(s.For) > until {
			until, last = s.From.Add(s.For), s
		}
	}
	return until, last
}

// findCutShort finds an operation that the end of the run has cut off: expectations about it would hold without having seen it.
func (j *LastingJudge) findCutShort(found *Found) {
	until, s := j.Outstanding()
	if j.Failed() || j.Broken() || until <= j.Simulation.Now() {
		return
	}
	message := fmt.Sprintf("the run ended after %v, but %s for %v", j.Since(j.Simulation.Now()).Round(time.Second), s.What, s.For)
	if j.HasDuration() { // The user wanted it.
		found.AddNote(reports.Note{Kind: reports.Accepted, Code: reports.CodeCutShort, Subject: s.Step, Message: fmt.Sprintf("step %s: %s", s.Title, message)})
		return
	}
	found.Add(reports.Finding{Code: reports.CodeCutShort, Subject: s.Step, Object: "step " + s.Title, Message: message + ": set a longer spec.timeout"})
}
