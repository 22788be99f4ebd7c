package story

import (
	"fmt"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// Story explains one finding.
type Story struct {
	// Title is what broke, and Message what was seen. Object is the object concerned, if there is one.
	Title, Message, Object string
	// Answer has the value and the bound, if something was compared. Cause says in a sentence why it broke, or after what.
	Answer, Cause string
	// Diagnosis, if not nil, is shown in place of Cause. It has the origin, the chain from there, the evidence and advice. Without a text,
	// only its facts are shown.
	Diagnosis *sheet.Finding
	// Planted names the bugs that were planted, each with what it does.
	Planted []string
	// Saturated says what the control plane ran out of before it broke.
	Saturated []string
	// At is when it broke. All times count from when the scenario's steps began.
	At time.Duration
	// Scenario is the text of the scenario that shows it, Seed its seed, and Repeat the command that runs it.
	Scenario string
	Seed     uint64
	Repeat   string
	// Timeline lists the steps, among them the faults, and the end of each fault.
	Timeline []Event
	// Causes lead from the beginning to the change that broke the promise.
	Causes []Event
	// Changes shows objects before the last step and when the promise broke, as unified differences.
	Changes []Change
	// Printed has the last lines of the built programs.
	Printed []reports.PrintedLine
	// Chances says when the failure became inevitable. It is empty unless that was asked for.
	Chances []Chance
	// Notes are what a reader must know.
	Notes []string
}

// Event is something that happened.
type Event struct {
	At   time.Duration
	Text string
	// Fault marks what a fault did, and Until is when it ended, if it did.
	Fault bool
	Until time.Duration
	// Lasts says that the fault was still there when it broke.
	Lasts bool
	// Step is the name of the scenario's step, "" for other events.
	Step string
	// Key says that the event is told however long the story is.
	Key bool
}

// Change is how an object changed.
type Change struct {
	Object string
	From   time.Duration
	Lines  []string // with a blank, a + or a - in front
}

// Chance is how often runs failed that were equal up to a moment and had other luck from then on.
type Chance struct {
	At         time.Duration
	Failed, Of int
	// Low and High bound the probability with 95 % confidence.
	Low, High float64
}

// Turn returns the moment from which on at least 90 % of the runs failed, and whether the chance had been lower before.
func (s *Story) Turn() (at time.Duration, found bool) {
	for i := len(s.Chances) - 1; i >= 0; i-- {
		if c := &s.Chances[i]; 10*c.Failed < 9*c.Of {
			return at, i < len(s.Chances)-1
		}
		at = s.Chances[i].At
	}
	return at, false
}

// inevitability says in a sentence when the failure became inevitable.
func (s *Story) inevitability() string {
	if len(s.Chances) == 0 {
		return ""
	}
	first := s.Chances[0]
	at, found := s.Turn()
	if !found && 10*first.Failed >= 9*first.Of {
		return "It was inevitable from the beginning: other luck makes no difference."
	}
	if !found {
		return "Luck decided until the end."
	}
	before := first
	for _, c := range s.Chances {
		if c.At < at {
			before = c
		}
	}
	return fmt.Sprintf("It became inevitable between %s and %s. Of %d runs with other luck from %[1]s on, %[4]d fail. With other luck from %[2]s on, nearly all do.",
		units.Clock(before.At), units.Clock(at), before.Of, before.Failed)
}
