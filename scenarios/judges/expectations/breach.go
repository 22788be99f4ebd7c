package expectations

import (
	"errors"
	"fmt"
	"time"

	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/sim"
)

// breach follows an always or never after its first violation, which has decided it: for how long it was violated in
// all, and how badly.
type breach struct {
	worst    *expressions.Worst
	violated bool
	since    sim.Time
	total    time.Duration
	spells   int
}

func (t *trial) beginBreach() {
	t.breach = &breach{worst: t.watch.program.Worst(t.kind == always)}
	t.watch.active = true
	t.breach.note(t, true)
}

// followBreach takes over a value. Absence violates always, as it does before the first violation; another error ends the
// time that is known about.
func (t *trial) followBreach(ok bool, err error) {
	var absent *expressions.AbsentError
	switch {
	case errors.As(err, &absent):
		t.breach.note(t, t.kind == always)
	case err != nil:
		t.endBreach()
	default:
		t.breach.note(t, ok == (t.kind == never))
	}
}

func (b *breach) note(t *trial, violated bool) {
	now := t.judge.simulation.Now()
	switch {
	case violated && !b.violated:
		b.since, b.spells = now, b.spells+1
	case !violated && b.violated:
		b.total += now.Duration() - b.since.Duration()
	}
	b.violated = violated
	if violated {
		b.worst.Note(t.watch.view)
	}
}

// endBreach adds what was found out to the message about the first violation.
func (t *trial) endBreach() {
	b := t.breach
	if b == nil {
		return
	}
	t.breach, t.watch.active = nil, false
	t.spans.until = t.judge.simulation.Now()
	open := ""
	if b.violated {
		b.total += t.judge.simulation.Now().Duration() - b.since.Duration()
		open = ", the last of which had not ended"
		if b.spells == 1 {
			open = ", which had not ended"
		}
	}
	t.noteWorst(b)
	worst := b.worst.String()
	if worst == "" {
		worst = map[kind]string{always: "it was false", never: "it was true"}[t.kind]
	}
	spells := "one spell"
	if b.spells > 1 {
		spells = fmt.Sprintf("%d spells", b.spells)
	}
	t.result.Message = fmt.Sprintf("%s; %s for %v in %s%s", t.result.Message, worst, b.total.Round(time.Millisecond), spells, open)
}

// noteWorst replaces the reading of the first violation by that of the worst, and adds how long the violations lasted.
func (t *trial) noteWorst(b *breach) {
	r := b.worst.Reading(t.result.Reading)
	switch first := units.Moment(*t.result.At); {
	case b.total < time.Millisecond:
		r.When = "at " + first
	case b.violated:
		r.When = "at " + first + ", for at least " + units.Moment(b.total.Seconds())
	default:
		r.When = "at " + first + ", for " + units.Moment(b.total.Seconds())
	}
	if b.spells > 1 {
		r.When += " in " + units.Count(b.spells, "spell")
	}
	t.result.Reading = r
}
