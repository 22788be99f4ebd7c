package batch

import (
	"context"
	"time"
)

// Observer is told how far some work has come. It travels in the context, so that it sees all batches and runs below its caller.
// It must be safe for concurrent use, and it cannot change any result.
type Observer interface {
	// Begin is called when a stage begins, which ends the one before. count is called with the number of things that are done.
	Begin(Stage) (count func(done int))
	// Run is called once for each run. The run calls report every few milliseconds. describe returns the run's state for people, and is
	// valid only during that call.
	Run() (report func(describe func() string))
}

// Stage is a part of some work.
type Stage struct {
	// Name includes the names of the stages around it. It may be empty.
	Name string
	// Unit is what the stage counts, in the singular, or empty. Done were done before it began. Total is 0 if it is unknown.
	Unit        string
	Done, Total int
	// For, if not 0, is the time on the host after which the stage ends.
	For time.Duration
}

type (
	observerKey struct{}
	stageKey    struct{}
)

// WithObserver returns a context whose work is reported to an observer.
func WithObserver(ctx context.Context, o Observer) context.Context {
	return context.WithValue(ctx, observerKey{}, o)
}

// ObserverOf returns the observer of a context, or one that does nothing.
func ObserverOf(ctx context.Context) Observer {
	if o, ok := ctx.Value(observerKey{}).(Observer); ok {
		return o
	}
	return unobserved{}
}

type unobserved struct{}

func (unobserved) Begin(Stage) func(int)    { return func(int) {} }
func (unobserved) Run() func(func() string) { return func(func() string) {} }

// InStage begins a stage that counts nothing. The stages that begin with the returned context have its name before their own.
func InStage(ctx context.Context, name string) context.Context {
	Begin(ctx, Stage{Name: name})
	return context.WithValue(ctx, stageKey{}, fullName(ctx, name))
}

// Begin tells the observer of a context that a stage begins.
func Begin(ctx context.Context, s Stage) (count func(done int)) {
	s.Name = fullName(ctx, s.Name)
	return ObserverOf(ctx).Begin(s)
}

func fullName(ctx context.Context, name string) string {
	outer, _ := ctx.Value(stageKey{}).(string)
	if outer == "" || name == "" {
		return outer + name
	}
	return outer + ": " + name
}

// WithoutStages returns a context that reports runs, but no stages. It is for a caller that counts the runs of several batches itself.
func WithoutStages(ctx context.Context) context.Context {
	return WithObserver(ctx, onlyRuns{ObserverOf(ctx)})
}

type onlyRuns struct{ Observer }

func (onlyRuns) Begin(Stage) func(int) { return func(int) {} }
