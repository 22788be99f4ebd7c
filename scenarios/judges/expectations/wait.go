package expectations

import (
	"errors"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/sim"
)

// Wait is an expression that somebody waits for. It is ready when the expression holds or cannot be evaluated.
type Wait struct {
	sim.Signal
	// Err is why the expression cannot be evaluated.
	Err error
	// Absent is what was missing when it was looked at last.
	Absent string
	// Path is the critical path of the moment at which it became ready.
	Path sim.Path

	judge *Judge
	watch *watch
}

// Await watches an expression on the store until it holds. It has been looked at when Await returns.
func (j *Judge) Await(p *expressions.Program) *Wait {
	w := &Wait{judge: j}
	w.watch = j.watch(p, j.sources[""], w.Look)
	j.activate(w.watch)
	w.Look()
	return w
}

// Observe is Await for someone who must not change the run. It wakes no heartbeats, so the caller has to Look as time passes.
func (j *Judge) Observe(p *expressions.Program) *Wait {
	w := &Wait{judge: j}
	w.watch = j.watch(p, j.sources[""], w.Look)
	w.watch.active, w.watch.passive = true, true
	w.Look()
	return w
}

// Look evaluates the expression now.
func (w *Wait) Look() {
	if w.IsSet() {
		return
	}
	ok, err := w.watch.eval()
	var absent *expressions.AbsentError
	w.Absent = ""
	switch {
	case errors.Is(err, expressions.ErrInterrupted):
		return // The run ends after this step.
	case errors.As(err, &absent):
		w.Absent = absent.What
		return
	case err != nil:
		w.Err = err
	case !ok:
		return
	}
	w.Path = w.judge.simulation.Path()
	w.Stop()
	w.Set()
}

// Stop ends the watching.
func (w *Wait) Stop() { w.watch.active = false }

// Program returns the expression.
func (w *Wait) Program() *expressions.Program { return w.watch.program }

// Explain gives both sides of the expression's comparisons as they are now.
func (w *Wait) Explain() []string { return w.watch.program.Explain(w.watch.view) }

// Problem describes a wait that has not ended: the objects that its expression reads, and the comparison that is false.
func (w *Wait) Problem() ([]reports.Ref, *reports.Value) {
	if w.Err != nil {
		return w.watch.objects(), nil
	}
	return w.watch.objects(), w.watch.program.Unmet(w.watch.view, true)
}

// Reading says in words what a wait that has not ended sees. It is nil if the expression cannot be evaluated.
func (w *Wait) Reading() *reports.Reading {
	if w.Err != nil {
		return nil
	}
	return w.watch.reading(true, w.Absent)
}
