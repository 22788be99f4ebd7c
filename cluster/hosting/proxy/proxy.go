// Package proxy stands between real controllers and the API servers. It tells observers what passes, and it is where faults of
// controllers act. It is on the simulation's side of the gate, so that a replay meets the same faults.
//
// The faults produce the three views of a cluster that Sieve (github.com/sieve-project/sieve) tests controllers with:
//
//	intermediate state  KillAfterWrite, LoseAnswer (writes.go), RefuseWrite (refuse.go)
//	stale state         FreezeWatch, DelayWatch (watches.go), StaleRestart (stale.go)
//	unobserved state    MissChanges (watches.go)
//
// The faults of package client reach a real program of the control plane through WatchesOf (process.go).
//
// None does what an API server must not do. The events of a watch keep their order, and none is left out unless the watch ends with
// 410 Gone. Reads that must be consistent stay so.
package proxy

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/client/rest"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Proxy serves all real controllers of a cluster. The zero value is ready for use.
type Proxy struct {
	connections []*Connection
	faults      []*Fault
	observers   []func(*Event)
}

// Event is something that happened between a controller and the API.
type Event struct {
	What Happening
	// Image is that under which the controller is registered, and Pod is namespace/name.
	Image, Pod string
	// OfControlPlane says that the program takes the place of a model.
	OfControlPlane bool
	// Request is nil for a container that is killed at once.
	Request *api.Request
	// Object is what a write has returned, or what a watch was to report. It may be nil.
	Object api.Object
	// Status is that of the answer, or 0.
	Status int
}

// Happening is the kind of an Event.
type Happening uint8

// The kinds of events. All but the first two are the work of faults.
const (
	Sent     Happening = iota
	Answered           // an API server has answered a write
	AnswerLost
	Killed
	Withheld // a change does not reach a watch for now
	Expired  // a watch ends with 410 Gone, and what was withheld never arrives
	ListedStale
	Refused // the error with which a write was just answered is that of a fault
)

// Observe calls f for every event from now on. f must not keep the event.
func (p *Proxy) Observe(f func(*Event)) { p.observers = append(p.observers, f) }

// Container is a running container of a real controller.
type Container struct {
	// Image is that under which the controller is registered, and Pod is namespace/name.
	Image, Pod string
	// OfControlPlane says that the program takes the place of a model.
	OfControlPlane bool
	// Wrote, if not nil, is called when a write has succeeded, before the program learns of it.
	// It reports whether that has ended the program.
	Wrote func(*api.Request) bool
	// Process is that of Front.
	Process *host.Process
	Front   *rest.Front
	// Kill ends the container as SIGKILL does.
	Kill func()
}

// Connection carries the requests of one container.
type Connection struct {
	// Shown is the object of the watch event, or of the answer to a write, that is being passed on. It may be nil.
	Shown api.Object

	Container
	proxy   *Proxy
	watches []*watch
	// writes are those that wait for an answer.
	writes []*write
	closed bool
	// known is kept only for programs of the control plane.
	known []client.Known
}

// Connect adds a container that has started.
func (p *Proxy) Connect(c Container) *Connection {
	conn := &Connection{Container: c, proxy: p}
	p.connections = append(p.connections, conn)
	return conn
}

// Close must be called when the container has ended.
func (c *Connection) Close() {
	c.closed, c.watches = true, nil
	c.proxy.connections = without(c.proxy.connections, c)
}

// without returns a copy, so that loops over the original are not disturbed.
func without[T comparable](all []T, one T) []T {
	return slices.DeleteFunc(slices.Clone(all), func(other T) bool { return other == one })
}

// Start is rest.Front.Start.
func (c *Connection) Start(call *rest.Call, to rest.Answer) (cancel func()) {
	if c.closed { // The container is being killed.
		return func() {}
	}
	r := call.Request()
	c.tell(Event{What: Sent, Request: r})
	switch {
	case call.Watches():
		return c.startWatch(call, to)
	case Stores(r):
		return c.startWrite(call, to)
	case AcceptsAnyVersion(r):
		return c.startList(call, to)
	}
	return c.Front.Start(call, to)
}

func (c *Connection) tell(e Event) {
	e.Image, e.Pod, e.OfControlPlane = c.Image, c.Pod, c.OfControlPlane
	for _, observe := range c.proxy.observers {
		observe(&e)
	}
}

func (c *Connection) kill(after *api.Request) {
	c.tell(Event{What: Killed, Request: after})
	c.Close()
	c.Kill()
}

// Action is what a fault does.
type Action uint8

// The actions of faults.
const (
	// Kill kills the containers at once.
	Kill Action = iota
	// KillAfterWrite kills a container when a write has taken effect, before the answer arrives.
	KillAfterWrite
	// LoseAnswer resets the connection of a write that has taken effect, after Delay.
	LoseAnswer
	// FreezeWatch holds changes back until the fault ends.
	FreezeWatch
	// DelayWatch holds each change back for Delay.
	DelayWatch
	// MissChanges holds changes back, and ends the watches with 410 Gone when the fault ends.
	MissChanges
	// StaleRestart kills the containers after Delay. Until the fault ends, lists that accept any version then show Revision.
	StaleRestart
	// RefuseWrite answers a write that would succeed with an error. The write has no effect.
	RefuseWrite
	// coalesceWatch holds changes back, and ends a watch with 410 Gone when Delay has passed since the first, or when the fault ends.
	coalesceWatch
)

// Fault disturbs real controllers.
type Fault struct {
	Action Action
	// Image selects a program. Empty means all in pods, or all of the control plane if OfControlPlane is set.
	Image          string
	OfControlPlane bool
	// Resources are names such as pods or widgets.example.com. None means all, except for writes of Leases and Events.
	Resources []string
	// AfterWrites is the number of the successful write that is hit, counted from 1.
	AfterWrites int
	Delay       time.Duration
	Revision    int64
	// Strikes, if not nil, is called just before a write is hit or a container is killed.
	Strikes func(*Event)
	// Next, if not nil, makes the fault hit more than one write. It returns the distance from a write that is hit to the next one.
	Next func() int

	// Writes counts the writes up to AfterWrites, Changes the changes that were held back, Kills the containers that were killed,
	// and Lists the lists that were stale.
	Writes, Changes, Kills, Lists int

	// restarted says that the Delay of a StaleRestart is over. behind are the resources that it has listed since.
	restarted bool
	behind    []*api.Resource
	// process, if not nil, selects in place of Image. held, if not nil, is called for each of Changes.
	process *host.Process
	held    func()
}

// HoldsBack reports whether the fault keeps a program from seeing changes in time.
func (f *Fault) HoldsBack() bool {
	return slices.Contains([]Action{FreezeWatch, DelayWatch, MissChanges, StaleRestart, coalesceWatch}, f.Action)
}

// Selects reports whether the fault is about the program of an image.
func (f *Fault) Selects(image string, ofControlPlane bool) bool {
	return f.Image == image || f.Image == "" && f.OfControlPlane == ofControlPlane
}

// Inject puts a fault in place. after schedules a function in the simulation.
func (p *Proxy) Inject(f *Fault, after func(time.Duration, func())) (lift func()) {
	p.faults = append(p.faults, f)
	switch f.Action {
	case Kill:
		p.killAll(f)
	case StaleRestart:
		after(f.Delay, func() {
			if f.restarted = p.has(f); f.restarted {
				p.killAll(f)
			}
		})
	}
	return func() {
		p.faults = without(p.faults, f)
		for _, c := range p.connections {
			c.Process.After(0, func() { c.release(f) })
		}
	}
}

// has reports whether a fault is in place.
func (p *Proxy) has(f *Fault) bool { return slices.Contains(p.faults, f) }

func (p *Proxy) killAll(f *Fault) {
	for _, c := range p.connections {
		if f.selects(c) {
			f.Kills++
			f.strike(c, Event{What: Killed})
			c.kill(nil)
		}
	}
}

func (f *Fault) strike(c *Connection, e Event) {
	if e.Image, e.Pod = c.Image, c.Pod; f.Strikes != nil {
		f.Strikes(&e)
	}
	if f.Next != nil {
		f.AfterWrites += f.Next()
	}
}

func (f *Fault) selects(c *Connection) bool {
	if f.process != nil {
		return f.process == c.Process
	}
	return f.Selects(c.Image, c.OfControlPlane)
}

// affects reports whether a fault is about a resource of a container.
func (f *Fault) affects(c *Connection, r *api.Resource) bool {
	return f.selects(c) && (len(f.Resources) == 0 || slices.ContainsFunc(f.Resources, func(name string) bool {
		return name == r.Name || name == r.Singular || name == r.GroupResource().String()
	}))
}
