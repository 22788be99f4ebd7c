// Package disturbance tells expectations and steps with outsideFaults which times and requests to leave out.
//
// A run reports to a Tracker when each step begins and when it is over, which is when its faults have ended and it has been undone. Each
// expectation or step with outsideFaults has a Filter, which follows the steps that are disturbances for it and adds its recovery time.
//
// The recovery time is fixed. If it lasted until the cluster had converged, a workload that never recovers would never be judged.
package disturbance

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// Tracker passes the steps of a run on to its filters.
type Tracker struct {
	simulation *sim.Simulation
	filters    []*Filter
	clients    map[string]*requests.Client
}

// NewTracker returns a tracker without filters.
func NewTracker(s *sim.Simulation) *Tracker {
	return &Tracker{simulation: s, clients: map[string]*requests.Client{}}
}

// Filter returns a new filter. It must be called before the first step begins.
func (t *Tracker) Filter(spec *format.OutsideFaults) *Filter {
	f := &Filter{simulation: t.simulation, steps: spec.Steps, recovery: spec.RecoveryTime()}
	t.filters = append(t.filters, f)
	return f
}

// Begin must be called when a step begins. marked is its field Disturbance.
func (t *Tracker) Begin(step string, marked bool) {
	for _, f := range t.filters {
		for _, c := range f.counters {
			if client := t.clients[c.step]; client != nil && c.since == step {
				f.startCounting(c, client)
			}
		}
		if marked || slices.Contains(f.steps, step) {
			f.begin(step)
		}
	}
}

// End must be called when a step is over. Further calls do nothing.
func (t *Tracker) End(step string) {
	for _, f := range t.filters {
		f.end(step)
	}
}

// Sends must be called when a step has started its client.
func (t *Tracker) Sends(step string, client *requests.Client) {
	t.clients[step] = client
	for _, f := range t.filters {
		for _, c := range f.counters {
			if c.step == step && c.since == "" {
				f.startCounting(c, client)
			}
		}
	}
}

// Filter knows the disturbances of one expectation or step.
type Filter struct {
	simulation *sim.Simulation
	steps      []string
	recovery   time.Duration
	// open are the disturbances that are not over, and until is the end of the recovery from the others.
	open     []string
	until    sim.Time
	any      bool
	timer    sim.Timer
	changed  func(disturbed bool)
	counters []*counter
}

// counter counts the requests of a step, or those since another step began. Its selection is nil until then.
type counter struct {
	step, since string
	selection   *requests.Selection
	// interrupted is true once a request was left out, and resumed once a later one has counted.
	interrupted, resumed bool
}

func (f *Filter) startCounting(c *counter, client *requests.Client) {
	c.selection = client.Select(func(sent sim.Time) bool {
		leftOut := f.Overlaps(sent)
		c.resumed = c.resumed || c.interrupted && !leftOut
		c.interrupted = c.interrupted || leftOut
		return leftOut
	})
}

// CutShort reports whether a disturbance has left out requests of a step, and none has counted since.
func (f *Filter) CutShort(step, since string) bool {
	c := f.counter(step, since)
	return c != nil && c.interrupted && !c.resumed
}

// OnChange sets the function that is called when a disturbance begins, and when the last recovery ends.
func (f *Filter) OnChange(changed func(disturbed bool)) { f.changed = changed }

func (f *Filter) begin(step string) {
	f.open, f.any = append(f.open, step), true
	f.simulation.Cancel(f.timer)
	if f.changed != nil {
		f.changed(true)
	}
}

func (f *Filter) end(step string) {
	i := slices.Index(f.open, step)
	if i < 0 {
		return
	}
	f.open, f.until = slices.Delete(f.open, i, i+1), f.simulation.Now().Add(f.recovery)
	if len(f.open) == 0 && f.changed != nil {
		f.timer = f.simulation.World().After(f.recovery, func() { f.changed(false) })
	}
}

// Overlaps reports whether there was a disturbance or a recovery between a time and now.
func (f *Filter) Overlaps(from sim.Time) bool { return len(f.open) > 0 || from < f.until }

// Recovering reports whether all disturbances are over and the function of OnChange is still to be called.
func (f *Filter) Recovering() bool { return f.simulation.Scheduled(f.timer) }

// Any reports whether a disturbance has ever begun.
func (f *Filter) Any() bool { return f.any }

// Count prepares calls of Requests. It must be called before the first step begins.
func (f *Filter) Count(step, since string) {
	if f.counter(step, since) == nil {
		f.counters = append(f.counters, &counter{step: step, since: since})
	}
}

func (f *Filter) counter(step, since string) *counter {
	for _, c := range f.counters {
		if c.step == step && c.since == since {
			return c
		}
	}
	return nil
}

// Requests returns what became of the requests that overlapped no disturbance, and the number of the others. stats is nil if counting has
// not begun.
func (f *Filter) Requests(step, since string) (stats *requests.Stats, leftOut int64) {
	if c := f.counter(step, since); c != nil && c.selection != nil {
		return c.selection.Stats()
	}
	return nil, 0
}
