// Package rare makes components do things that are allowed but almost never happen: a binding that takes seconds, a watch that ends early,
// an answer that is lost after the write. Bugs hide where nobody expects such things.
//
// A component declares its rare events as package variables, asks once when it starts whether they are switched on, and then each time
// whether one happens:
//
//	var slowBinding = rare.New("scheduler/slow-binding", 10, "a binding takes up to 20 s longer")
//	...
//	s.slowBinding = slowBinding.At(process, "")
//	...
//	if s.slowBinding.Happens() {
//
// Enable turns an event on in one simulation, before its components start. Each event is also a site of package failpoints.
package rare

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/failpoints"
)

// Event is something rare that a component may do.
type Event struct {
	// Name says who does it, and What says what.
	Name, What string
	percent    uint32
	site       *failpoints.Site
	isEarly    bool
}

// all are the events of the program.
var all []*Event

// New declares an event that happens in some percent of the cases where it is switched on. It is for package variables only.
func New(name string, percent uint32, what string) *Event {
	if slices.ContainsFunc(all, func(e *Event) bool { return e.Name == name }) {
		panic(fmt.Sprintf("rare: %q is declared twice", name))
	}
	e := &Event{Name: name, What: what, percent: percent, site: failpoints.Declare(failpoints.Site{Name: name, What: what, Rare: true})}
	all = append(all, e)
	return e
}

// Early exempts the event from Postpone, and returns it. It is for events that neither lose nor delay anything.
func (e *Event) Early() *Event {
	e.isEarly = true
	return e
}

// Postpone sets whether the events that are switched on in a simulation are kept from happening. Their dice are thrown all the same.
func Postpone(h failpoints.Holder, on bool) { *postponedIn(h) = on }

func postponedIn(h failpoints.Holder) *bool {
	return h.Attach("rare events are postponed", func() any { return new(bool) }).(*bool)
}

// Events lists all events by name.
func Events() []*Event {
	return slices.SortedFunc(slices.Values(all), func(a, b *Event) int { return cmp.Compare(a.Name, b.Name) })
}

// Process is a process of a simulation.
type Process interface {
	failpoints.Holder
	Name() string
	Stream(name string) *sim.Stream
}

// In returns the dice for this event in one part of a process, or nil if the event is not switched on.
func (e *Event) In(p Process, part string) *Dice {
	if !failpoints.Planted(p, e.Name) {
		return nil
	}
	return &Dice{event: e, postponed: postponedIn(p), stream: p.Stream("rare " + e.Name + " " + p.Name() + " " + part)}
}

// Dice decides when an event happens. Nil is one that never does.
type Dice struct {
	event     *Event
	postponed *bool
	stream    *sim.Stream
}

const (
	purposeHappens sim.Purpose = iota
	purposeDelay
)

// Happens reports whether the event happens now.
func (d *Dice) Happens() bool {
	return d != nil && d.stream.Chance(purposeHappens, d.event.percent*10_000) && (d.event.isEarly || !*d.postponed)
}

// Delay returns how much longer something takes, at most longest; 0 if the event does not happen.
func (d *Dice) Delay(longest time.Duration) time.Duration {
	if !d.Happens() {
		return 0
	}
	return 1 + time.Duration(d.stream.Int63n(purposeDelay, int64(longest)))
}
