//sim:allow clock the clock is that of the bubble
//sim:allow select a goroutine that has exited blocks for ever

package guest

import (
	"context"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/traceback"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// Process is the life of a built program. It need not stop its goroutines before it ends.
type Process struct {
	// Main runs the program, and sees to it that End is called. Its context ends at SIGTERM.
	Main func(context.Context)
	// Receive takes the inputs of the kind turns.ToProcess. It must not block.
	Receive func(*turns.Input)
	// Release makes paths those of the host again.
	Release func()

	pipe      *turns.Pipe
	inspector *inspector
	// afterEnd is the turn that has arrived after End, until it is taken.
	afterEnd *turns.Turn

	exit atomic.Pointer[turns.Exit]
	// inspected is true in the last turn. interrupted says that a goroutine other than main's has called os.Exit, perhaps holding a mutex.
	inspected, interrupted atomic.Bool
}

// process is nil unless this is a built program.
var process *Process

// attach is called before the first turn.
func (p *Process) attach(pipe *turns.Pipe, i *inspector) {
	p.pipe = pipe
	p.inspector = i
	i.bubble.Receivers[turns.ToProcess] = func(in *turns.Input) {
		if turns.IsPunctual(in) {
			i.bubble.timers.pausedAfter = punctualWithin
		}
		p.Receive(in)
	}
}

// step takes a turn. If End has replied to it, step returns the reply to the turn that followed.
func (p *Process) step(t *turns.Turn) (*turns.Reply, error) {
	for _, see := range p.inspector.bubble.BeforeTurn {
		see(t)
	}
	r, err := p.inspector.step(t)
	if next := p.afterEnd; next != nil && err == nil {
		p.afterEnd = nil
		return p.step(next)
	}
	return r, err
}

// isOver reports whether the simulation has stopped listening to what the program does.
func (p *Process) isOver() bool { return p.inspected.Load() || p.exit.Load() != nil }

// End ends the program, but leaves its process for the last turn. No other goroutine runs before that, because a goroutine that waits
// for the host keeps its turn.
func (p *Process) End(code int32) {
	exit := &turns.Exit{Code: code}
	if !p.exit.CompareAndSwap(nil, exit) || p.inspected.Load() || !p.replyEarly(exit, p.inspector.grown) {
		return
	}
	next, err := turns.Receive[turns.Turn](p.pipe)
	if err != nil {
		leave(err)
	}
	p.afterEnd = next
}

// Dying passes the outputs of the turn to the simulation. The process must end without blocking.
func (p *Process) Dying() {
	if !p.isOver() && p.inspector != nil {
		p.replyEarly(&turns.Exit{Failure: turns.Dying}, nil)
	}
}

// replyEarly replies in the middle of a turn, and reports whether that was possible.
func (p *Process) replyEarly(exit *turns.Exit, more []turns.Breakdown) bool {
	r := p.inspector.bubble.interrupt()
	if r == nil {
		return false
	}
	r.Exit = exit
	r.Breakdowns = append(p.inspector.takePanics(), more...)
	if err := turns.Send(p.pipe, r); err != nil {
		leave(err)
	}
	return true
}

// Exiting is called by os.Exit. It blocks if the program has ended already, or if the findings of the last turn would be lost.
func (p *Process) Exiting() {
	if !p.isOver() {
		p.Dying()
		return
	}
	if !slices.ContainsFunc(traceback.Parse(string(debug.Stack()))[0].Frames, func(f traceback.Frame) bool { return f.Function == "main.main" }) {
		p.interrupted.Store(true)
	}
	p.exit.CompareAndSwap(nil, &turns.Exit{})
	select {}
}

// stop sends SIGTERM, lets each request fail within a second, and returns the hangs that show.
func (p *Process) stop(b *Bubble) ([]turns.Breakdown, error) {
	p.inspected.Store(true)
	waiting := slices.DeleteFunc(goroutines(), func(g traceback.Goroutine) bool { return !g.WaitsForMutex() })
	b.terminate()
	from := time.Since(b.began)
	lastOutput := from
	// The steps differ, so that they don't keep time with goroutines that take a mutex in turn.
	for at, step := from, time.Second; at <= from+windDown; at, step = at+step, step-step/997 {
		r, err := failRequests(b, at)
		if err != nil {
			return nil, err
		}
		if len(r.Outputs) > 0 {
			lastOutput = at
		}
		// After the exit, time passes only to see whether those mutexes would have been unlocked.
		if waiting = stillWaiting(waiting); len(waiting) == 0 && p.exit.Load() != nil {
			return nil, nil
		}
	}
	if slices.ContainsFunc(goroutines(), awaitsDevice) {
		const why = "after SIGTERM it waited for a connection or a disk, which do not answer after the end of the run"
		return []turns.Breakdown{{Failure: turns.Lingered, Message: why}}, nil
	}
	isSilent := lastOutput < from+windDown/2
	if p.exit.Load() == nil {
		remaining := goroutines()
		if locked := deadlocked(remaining); isSilent && locked != nil {
			return locked, nil
		}
		return []turns.Breakdown{unreturned(remaining, isSilent)}, nil
	}
	if !isSilent || p.interrupted.Load() {
		return []turns.Breakdown{{Failure: turns.Lingered, Message: "it exited while " + waiting[0].Site().Name() + " waited for a mutex, which may be a deadlock"}}, nil
	}
	return deadlocked(waiting), nil
}

// awaitsDevice reports whether a goroutine waits for a peer or a disk. Listeners, watchers of files and idle connections of net/http
// always wait, so they do not count.
func awaitsDevice(g traceback.Goroutine) bool {
	calls := func(parts ...string) bool {
		return slices.ContainsFunc(g.Frames, func(f traceback.Frame) bool {
			return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(f.Function, part) })
		})
	}
	isIdle := calls(".Accept", ".EpollWait") || calls("bufio.(*Reader).Peek") && g.Site().Origin() == traceback.Standard
	return calls("internal/poll.", "syscall.fauxkubeReplace", "net/http.(*persistConn).roundTrip") && !isIdle
}

// stillWaiting returns those of some goroutines that wait for a mutex now.
func stillWaiting(earlier []traceback.Goroutine) []traceback.Goroutine {
	if len(earlier) == 0 {
		return nil
	}
	return slices.DeleteFunc(goroutines(), func(g traceback.Goroutine) bool {
		return !g.WaitsForMutex() || !slices.ContainsFunc(earlier, g.Is)
	})
}
