package batch

import (
	"context"
	"sync"
)

// OnWork returns a context that calls f once, when its first run or batch of runs begins. By then, a command has read its inputs.
func OnWork(ctx context.Context, f func()) context.Context {
	return WithObserver(ctx, firstWork{ObserverOf(ctx), sync.OnceFunc(f)})
}

type firstWork struct {
	next  Observer
	began func()
}

// Begin implements Observer. The runs of a batch may be made in other processes, which no Observer sees.
func (w firstWork) Begin(s Stage) func(int) {
	if s.Unit == "run" || s.Unit == "seed" {
		w.began()
	}
	return w.next.Begin(s)
}

// Run implements Observer.
func (w firstWork) Run() func(func() string) {
	w.began()
	return w.next.Run()
}
