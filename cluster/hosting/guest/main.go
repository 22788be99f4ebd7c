//sim:allow goroutine a real controller runs in a bubble of synctest
//sim:allow environment a variable makes the process a guest

package guest

import (
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"testing"
	"testing/synctest"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// idleMutexes is replaced in mutexes.go.
var idleMutexes = func() {}

// IdleMutexes makes waits for mutexes count as idle in all bubbles of the process, if the program was built for that. There must be no
// bubble yet, and no two at a time later.
func IdleMutexes() { idleMutexes() }

// Wanted returns the controller that this process was started for, or nothing if it is no guest.
func Wanted() string { return os.Getenv(turns.Variable) }

// Serve runs the program in a child process of the simulation, and ends the process. prepare runs in the bubble before the first turn.
func (p *Process) Serve(prepare func(*Bubble, *turns.Start) error) {
	process = p
	endWithParent()
	in, out, err := takeStandardFiles()
	if err != nil {
		leave(err)
	}
	pipe := turns.NewPipe(in, out)
	if err := pipe.Greet(); err != nil {
		leave(err)
	}
	start, err := turns.Receive[turns.Start](pipe)
	if err != nil {
		leave(err)
	}
	seedGlobals(start.Seed)
	// The testing package is the only way into a bubble. It needs nothing of its T as long as the function does not return.
	synctest.Test(&testing.T{}, func(*testing.T) {
		b := newBubble(start.Seed, start.Time)
		forbidSockets()
		if err := prepare(b, start); err != nil {
			leave(err)
		}
		leave(p.serve(b, pipe))
	})
}

// serve takes turns until the pipe fails.
func (p *Process) serve(b *Bubble, pipe *turns.Pipe) error {
	collector := newCollector()
	p.attach(pipe, newInspector(b))
	for first := true; ; first = false {
		turn, err := turns.Receive[turns.Turn](pipe)
		if err != nil {
			return err
		}
		runtime.Gosched() // The runtime's own goroutines run here, and the turn begins with a whole time slice.
		if first {
			go p.Main(b.ctx)
		}
		reply, err := p.step(turn)
		if err != nil {
			return err
		}
		if err := turns.Send(pipe, reply); err != nil {
			return err
		}
		collector.between(turn)
	}
}

// leave ends the process. The end of the input means that the simulation has ended.
func leave(err error) {
	process.Release()
	removeFolder()
	if errors.Is(err, io.EOF) {
		os.Exit(0)
	}
	fmt.Fprintln(os.Stderr, "the connection to the simulation has failed:", err)
	os.Exit(1)
}
