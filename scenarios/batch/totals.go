package batch

import (
	"context"
	"sync"
)

// Effort is how much was simulated. Unlike processor time, it does not depend on the host.
type Effort struct {
	// KernelEvents counts the steps of the simulator, and Writes the revisions of the store.
	KernelEvents uint64 `json:"kernelEvents"`
	Writes       int64  `json:"writes"`
}

// Totals sums the effort of runs in this process. It is safe for concurrent use.
type Totals struct {
	mutex sync.Mutex
	sum   Effort
}

type totalsKey struct{}

// WithTotals returns a context whose runs add their effort to t.
func WithTotals(ctx context.Context, t *Totals) context.Context {
	return context.WithValue(ctx, totalsKey{}, t)
}

// AddEffort adds to the totals of a context, if it has any.
func AddEffort(ctx context.Context, e Effort) {
	t, ok := ctx.Value(totalsKey{}).(*Totals)
	if !ok {
		return
	}
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.sum.KernelEvents += e.KernelEvents
	t.sum.Writes += e.Writes
}

// Sum returns the effort so far.
func (t *Totals) Sum() Effort {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return t.sum
}
