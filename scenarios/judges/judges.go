package judges

import (
	"fmt"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// Judge decides one question about a run. It changes nothing in the cluster.
type Judge interface {
	// Observe is called with each commit of the store.
	Observe(c *cluster.Commit)
	// Pending adds what the run has to wait for before the judge can decide.
	Pending(a *Agenda)
	Reporter
}

// Reporter is enough for a judge that only looks at the end of a run. Later makes a Judge of it.
type Reporter interface {
	// Report returns what the judge has found so far.
	Report() ([]reports.Finding, []reports.Note)
}

// Agenda keeps the last of the things that are due between Now and Limit.
type Agenda struct {
	Now, Limit sim.Time
	// Until is 0 if nothing is due. What is a sentence about it.
	Until sim.Time
	What  string
}

// Add adds something that is due at a time. A run does not wait for what comes after its limit.
func (a *Agenda) Add(due sim.Time, format string, args ...any) {
	if due > max(a.Until, a.Now) && due <= a.Limit {
		a.Until, a.What = due, fmt.Sprintf(format, args...)
	}
}

// Watch adds something that can happen at any moment up to a time. A run waits for that as long as its limit allows.
func (a *Agenda) Watch(until sim.Time, format string, args ...any) {
	a.Add(min(until, a.Limit), format, args...)
}

// UpTo lets add see an earlier limit.
func (a *Agenda) UpTo(limit sim.Time, add func(*Agenda)) {
	whole := a.Limit
	a.Limit = min(limit, whole)
	add(a)
	a.Limit = whole
}
