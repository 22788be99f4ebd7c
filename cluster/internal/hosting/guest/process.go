//sim:allow clock the clock is that of the bubble
//sim:allow select a goroutine that has exited blocks for ever

package guest

import (
	"context"
	"runtime/debug"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/fauxkube/fauxkube/cluster/internal/hosting/traceback"
	"github.com/fauxkube/fauxkube/cluster/internal/hosting/turns"
)

// Process is the life of a built program. Unlike a registered controller, it need not stop its goroutines before it ends.
type Process struct {
	// Main runs the program, and returns its exit code. Its context ends at SIGTERM.
	Main func(context.Context) int32
	// Release makes paths those of the host again.
	Release func()

	exit atomic.Pointer[turns.Exit]
	// inspected is true in the last turn. interrupted says that a goroutine other than main's has called os.Exit, perhaps holding a mutex.
	inspected, interrupted atomic.Bool
}

// process is nil unless this is a built program.
var process *Process

// Serve is the function Serve for a built program.
func (p *Process) Serve(prepare func(*Bubble, *turns.Start) error) {
	process, exitProcess = p, syscall.Exit // os.Exit would call Exiting.
	Serve(prepare, func(ctx context.Context, _ *Bubble, _ *turns.Start) error {
		p.exit.Store(&turns.Exit{Code: p.Main(ctx)})
		select {} // After a return, the other goroutines would see their requests fail.
	})
}

// Exiting is called by os.Exit. It blocks if the program has ended already, or if the findings of the last turn would be lost.
func (p *Process) Exiting() {
	if !p.inspected.Load() && p.exit.Load() == nil {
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
	isSilent := lastOutput < from+windDown/2
	if p.exit.Load() == nil {
		remaining := goroutines()
		if locked := deadlocked(remaining); isSilent && locked != nil {
			return locked, nil
		}
		return []turns.Breakdown{unreturned(remaining, isSilent, "main had not returned 2 minutes after SIGTERM")}, nil
	}
	if !isSilent || p.interrupted.Load() {
		return []turns.Breakdown{{Failure: turns.Lingered, Message: "it exited while " + waiting[0].Site().Name() + " waited for a mutex, which may be a deadlock"}}, nil
	}
	return deadlocked(waiting), nil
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
