package cli

import (
	"context"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"
)

// interrupts returns the signals that end a command with its results so far. Closing the terminal is one, except under nohup.
func interrupts() []os.Signal {
	if signal.Ignored(syscall.SIGHUP) {
		return []os.Signal{os.Interrupt, syscall.SIGTERM}
	}
	return []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP}
}

// awaitSecondSignal follows the first signal. It removes older outputs at once, because the program may not get to its end.
// A second signal then ends the program.
func (a *app) awaitSecondSignal() {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM) // A terminal that closes can send SIGHUP twice.
	a.outputs.Expire()
	second := <-signals
	a.outputs.Abandon()
	dieOf(second)
}

// dieOf ends the program as a signal does that nobody handles.
func dieOf(s os.Signal) {
	signal.Reset(s)
	self, err := os.FindProcess(os.Getpid())
	if err == nil {
		err = self.Signal(s)
	}
	if err == nil {
		time.Sleep(time.Second) // The signal arrives meanwhile, unless the program was started to ignore it.
	}
	os.Exit(statusInterrupted)
}

// interruptible is a reader that stops waiting for input when ctx ends.
type interruptible struct {
	ctx context.Context
	in  io.Reader
}

func (r interruptible) Read(p []byte) (int, error) {
	type result struct {
		data []byte
		err  error
	}
	done := make(chan result, 1)
	go func() {
		data := make([]byte, len(p))
		n, err := r.in.Read(data)
		done <- result{data[:n], err}
	}()
	select {
	case got := <-done:
		return copy(p, got.data), got.err
	case <-r.ctx.Done():
		return 0, errInterrupted
	}
}
