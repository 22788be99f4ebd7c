package child

import (
	"fmt"
	"slices"
	"strings"
	"syscall"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cluster/hosting/traceback"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

const (
	// exitOfRuntime is the exit code of a Go program after a panic or a fatal error.
	exitOfRuntime = 2
	exitKilled    = 128 + 9
)

// lastReply says why the process has ended.
func (p *Process) lastReply() *turns.Reply {
	state, text := p.command.ProcessState, p.log.String()
	all := traceback.Parse(text)
	crashed := state.ExitCode() == exitOfRuntime && p.log.opening != "" && len(all) > 0
	switch failure := p.watchdog.failure.Load(); {
	case failure != nil && *failure == turns.Swelled:
		return brokeDown(exitKilled, swelled(all, p.watchdog.memoryBytes))
	case failure != nil:
		return brokeDown(exitKilled, p.hung(all))
	case !state.Exited() && state.Sys().(syscall.WaitStatus).Signal() != syscall.SIGKILL:
		return brokeDown(exitKilled, turns.Breakdown{Failure: turns.Killed, Message: fmt.Sprintf("was killed on the host, or sent itself a signal, which is not simulated (%v)", state)})
	case !state.Exited() || crashed && p.log.opening == quitOpening:
		return brokeDown(exitKilled, turns.Breakdown{Failure: turns.Killed, Message: fmt.Sprintf("was killed on the host, perhaps for lack of memory (%v)", state)})
	case !crashed && state.ExitCode() != 0:
		exit := &turns.Exit{Code: int32(state.ExitCode()), Message: traceback.Message(p.log.lastLine())}
		return &turns.Reply{Exit: exit, Breakdowns: []turns.Breakdown{{Failure: turns.GaveUp, Stack: p.log.lastLines()}}}
	case !crashed:
		return &turns.Reply{Exit: &turns.Exit{}}
	}
	return brokeDown(exitOfRuntime, crash(p.log.opening, text, &all[0]))
}

func brokeDown(code int32, b turns.Breakdown) *turns.Reply {
	return &turns.Reply{Exit: &turns.Exit{Code: code, Failure: b.Failure, Message: b.Message}, Breakdowns: []turns.Breakdown{b}}
}

func crash(opening, text string, g *traceback.Goroutine) turns.Breakdown {
	message, _, _ := strings.Cut(strings.TrimPrefix(text, opening), "\n\n")
	message, _, _ = strings.Cut(message, "\n[signal ")
	b := turns.Breakdown{
		Failure: turns.Panicked, Reason: g.PanicSite(), Stack: g.Lines(), Message: "panicked: " + traceback.Message(message),
	}
	if opening == fatalOpening {
		b.Failure, b.Message = turns.Crashed, "had a fatal error: "+traceback.Message(message)
	}
	return b
}

func swelled(all []traceback.Goroutine, limitBytes int64) turns.Breakdown {
	b := turns.Breakdown{
		Failure: turns.Swelled,
		Message: fmt.Sprintf("took more than %v of the host's memory; %s sets that limit", resource.NewQuantity(limitBytes>>20<<20, resource.BinarySI), memoryVariable),
	}
	if g := traceback.Computing(all); g != nil {
		b.Stack = g.Lines()
	}
	return b
}

// blocks are the ways in which a goroutine stops the clock of its bubble.
var blocks = []struct {
	reason  string
	is      func(*traceback.Goroutine) bool
	message string
}{
	{turns.HangNetwork, func(g *traceback.Goroutine) bool { return g.State == "IO wait" },
		"waits for a pipe or a device of the host, which stops the simulated clock; use io.Pipe in place of os.Pipe"},
	{turns.HangSystemCall, func(g *traceback.Goroutine) bool { return g.State == "syscall" },
		"waits in a system call, which stops the simulated clock"},
	{turns.HangOutside, func(g *traceback.Goroutine) bool { return !g.WaitsForMutex() },
		"waits for something that Go's runtime or standard library made before main, which stops the simulated clock"},
}

// hung finds the goroutine that keeps a turn from ending. It names none if the stacks do not show which one that is.
func (p *Process) hung(all []traceback.Goroutine) turns.Breakdown {
	const (
		computes = "computes without end: it did not wait for anything in %v of CPU time; %s sets that limit"
		unknown  = "; its stacks do not show in which goroutine"
	)
	b := turns.Breakdown{Failure: turns.Hung, Reason: turns.HangLoop, Message: fmt.Sprintf(computes, p.watchdog.patience, patienceVariable)}
	if len(all) == 0 {
		b.Message = fmt.Sprintf("does not come to rest, and printed no stacks; %s sets how long that may take", patienceVariable)
		return b
	}
	if p.watchdog.slept.Load() {
		b.Reason, b.Message = turns.HangOutside, "waits for something outside the simulation, which stops the simulated clock"
	} else if g := traceback.Computing(all); g != nil {
		b.Stack = g.Lines()
		return b
	} else if slices.ContainsFunc(all, func(g traceback.Goroutine) bool { return g.InBubble && g.Runs() }) {
		b.Message += unknown
		return b
	}
	if found, ok := blocked(all); ok {
		return found
	}
	b.Message += unknown
	return b
}

// blocked finds a goroutine whose wait stops the clock. The others stay runnable during that wait.
func blocked(all []traceback.Goroutine) (turns.Breakdown, bool) {
	for _, block := range blocks {
		g := traceback.Choose(all, func(g *traceback.Goroutine) bool { return g.InBubble && !g.Durable && !g.Runs() && block.is(g) })
		if g != nil {
			return turns.Breakdown{Failure: turns.Hung, Reason: block.reason, Message: block.message, Stack: g.Lines()}, true
		}
	}
	return turns.Breakdown{}, false
}
