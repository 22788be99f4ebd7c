package batch

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"
)

// patience is how long a job may take to stop after an interrupt. A run stops at the end of the current step, which takes
// milliseconds unless something is wrong.
const patience = 600 * time.Millisecond

// ErrAbandoned is the error of a job that did not stop after an interrupt.
var ErrAbandoned = errors.New("stopped in the middle of a step that did not end")

type stoppedKey struct{}

// Promptly returns the result of f. If ctx ends and f neither returns nor calls Stopped in time, Promptly returns an error that wraps
// ErrAbandoned and the cause of ctx. f then keeps running, so it must not use anything that the caller uses afterwards.
func Promptly[R any](ctx context.Context, f func(context.Context) (R, error)) (R, error) {
	var stopped atomic.Bool
	var result R
	var err error
	done := make(chan struct{})
	go func() {
		defer close(done)
		result, err = f(context.WithValue(ctx, stoppedKey{}, &stopped))
	}()
	select {
	case <-done:
		return result, err
	case <-ctx.Done():
	}
	select {
	case <-done:
	case <-time.After(patience):
		if !stopped.Load() {
			var none R
			return none, fmt.Errorf("%w: %w", ErrAbandoned, context.Cause(ctx))
		}
		<-done
	}
	return result, err
}

// Stopped tells Promptly that the job with this context has stopped simulating and only has its report to write. That can take
// seconds for a large cluster, and Promptly waits for it.
func Stopped(ctx context.Context) {
	if stopped, ok := ctx.Value(stoppedKey{}).(*atomic.Bool); ok {
		stopped.Store(true)
	}
}
