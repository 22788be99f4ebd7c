// Package secondrun checks whether real controllers repeat.
//
// Each start of a controller gets a second process, which takes the same turns as the first. The simulation sees only the first one's
// replies. If both always reply alike, a whole second run would have been equal too, so no second simulation is needed, and nothing has to
// be stored. At the first request that differs the second process ends, and Difference says what differs and what usually causes that.
//
// Equal replies are a sample and no proof: a race that is rarely lost may not show.
package secondrun

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// Check is the second run of all controllers of a simulation.
type Check struct {
	// Requests counts the requests that were equal.
	Requests int
	// Difference is nil while the runs are equal. One of timers is replaced by the first of a request, which says more.
	Difference *Difference
}

// Difference is the first thing that two runs of a controller did differently.
type Difference struct {
	Controller string
	// At is the simulation's time.
	At time.Duration
	// Request is the method and path of a request, or describes another output. It is empty if only timers differ.
	Request string
	// Field is the path of a field in the body, or empty. First and Second are what the two runs had, in a few words.
	Field, First, Second string
	// InTime says that they look like two readings of the host's clock.
	InTime bool
}

// Decided reports whether there is nothing left to find out.
func (c *Check) Decided() bool { return c.Difference != nil && c.Difference.Request != "" }

// Pair returns a guest that gives each turn to two others. began is the simulation's time.
func (c *Check) Pair(controller string, began time.Duration, first, second turns.Guest) turns.Guest {
	return &pair{check: c, controller: controller, began: began, first: first, second: second}
}

type pair struct {
	check      *Check
	controller string
	began      time.Duration
	// second is nil when it has ended.
	first, second turns.Guest
	// next are the two guests' next timers, and drifted says that they have differed.
	next    [2]time.Duration
	drifted bool
}

// Step implements turns.Guest.
func (p *pair) Step(t *turns.Turn) (*turns.Reply, error) {
	a, err := p.first.Step(t)
	// A hang takes long to show, and would end the second process at another place. The last turn is no part of the run.
	halted := a != nil && a.Exit != nil && slices.Contains([]turns.Failure{turns.Hung, turns.Swelled, turns.Killed}, a.Exit.Failure)
	if err != nil || p.check.Decided() || halted || t.Last {
		p.closeSecond()
	}
	if p.second == nil {
		return a, err
	}
	b, err := p.second.Step(t)
	if err != nil {
		return nil, err
	}
	p.compare(t, a, b)
	for _, found := range b.Breakdowns { // As part of the first one's reply, they are in the recording too.
		isSame := func(own turns.Breakdown) bool { return own.Failure == found.Failure && own.Reason == found.Reason }
		if (found.Failure == turns.Panicked || found.Failure == turns.Crashed) && !slices.ContainsFunc(a.Breakdowns, isSame) {
			found.Message = "in a second run, " + found.Message
			a.Breakdowns = append(a.Breakdowns, found)
		}
	}
	return a, nil
}

func (p *pair) compare(t *turns.Turn, a, b *turns.Reply) {
	// Timers that differ do not matter as long as something else comes before both.
	if p.next[0] != p.next[1] && t.At >= min(p.next[0], p.next[1]) {
		if p.drifted = true; p.check.Difference == nil {
			p.found(t, &Difference{First: p.timer(p.next[0]), Second: p.timer(p.next[1])})
		}
	}
	p.next = [2]time.Duration{a.Next, b.Next}
	switch {
	case ending(a.Exit) != ending(b.Exit):
		p.found(t, &Difference{Request: "the end of the process", First: ending(a.Exit), Second: ending(b.Exit)})
	case !slices.EqualFunc(a.Outputs, b.Outputs, func(x, y turns.Output) bool { return x.ID == y.ID && sameContent(&x, &y) }):
		p.found(t, explain(a.Outputs, b.Outputs, p.drifted))
	default:
		for i := range a.Outputs {
			if a.Outputs[i].Kind == turns.Request {
				p.check.Requests++
			}
		}
	}
}

func (p *pair) found(t *turns.Turn, d *Difference) {
	d.Controller, d.At = p.controller, p.began+t.At
	p.check.Difference = d
}

// timer describes a timer by the time since the controller's start.
func (p *pair) timer(at time.Duration) string {
	if at == turns.Never {
		return "none"
	}
	return fmt.Sprint(at, " after its start")
}

// ending leaves out messages, which can contain addresses.
func ending(e *turns.Exit) string {
	switch {
	case e == nil:
		return "running"
	case e.Failure != "":
		return string(e.Failure)
	}
	return fmt.Sprint("exit code ", e.Code)
}

// sameContent ignores the number of a request, which depends on the other requests of its turn.
func sameContent(a, b *turns.Output) bool {
	return sameTarget(a, b) && a.Status == b.Status && bytes.Equal(a.Body, b.Body) && slices.Equal(a.Header, b.Header)
}

func sameTarget(a, b *turns.Output) bool {
	return a.Kind == b.Kind && a.Method == b.Method && a.URL == b.URL && (a.Kind == turns.Request || a.ID == b.ID)
}

func (p *pair) closeSecond() {
	if p.second != nil {
		p.second.Close()
		p.second = nil
	}
}

// Close implements turns.Guest.
func (p *pair) Close() {
	p.first.Close()
	p.closeSecond()
}
