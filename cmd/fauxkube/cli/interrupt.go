package cli

import (
	"context"
	"io"
	"time"
)

// patience is for how long a run may go on after an interrupt: it ends with the step under way, which takes
// milliseconds unless something is wrong. With what is left to print, the program ends within a second.
const patience = 600 * time.Millisecond

// promptly returns what f does, or instead where ctx has ended and f does not follow. f is then left behind, since
// nothing can stop it, and must touch nothing that others use.
func promptly[T any](ctx context.Context, f, instead func() T) T {
	done := make(chan T, 1)
	go func() { done <- f() }()
	select {
	case result := <-done:
		return result
	case <-ctx.Done():
	}
	select {
	case result := <-done:
		return result
	case <-time.After(patience):
		return instead()
	}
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
