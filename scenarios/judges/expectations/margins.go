package expectations

import (
	"time"

	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/sim"
)

// MarginObserver is told how close expectations come to failing. Those with eventually or outsideFaults are left out.
type MarginObserver interface {
	// Opened and Closed are called when the time of an always or never begins and ends.
	Opened(expectation string)
	Closed(expectation string)
	// Margin is called with each value of an expressions.Margin. Conditions are numbered from 0.
	Margin(expectation string, condition int, value float64)
}

// FollowMargins sets the observer of margins. It changes no verdict.
func (j *Judge) FollowMargins(o MarginObserver) { j.observer = o }

// unlimitedMeasurements is how often the margins of an expectation are measured before that is limited to once a second.
const unlimitedMeasurements = 500

// margins are those of one expectation.
type margins struct {
	conditions []expressions.Margin
	measured   int
	last       sim.Time
}

func (t *trial) isObserved() bool {
	return t.judge.observer != nil && t.kind != eventually && t.outside == nil
}

// measure passes the current margins to the observer.
func (t *trial) measure() {
	m, j := &t.margins, t.judge
	if !t.isObserved() || m.measured >= unlimitedMeasurements && j.simulation.Now().Sub(m.last) < time.Second {
		return
	}
	if m.measured == 0 {
		m.conditions = t.watch.program.Margins(t.kind != never)
	}
	m.measured, m.last = m.measured+1, j.simulation.Now()
	own := t.watch.view
	if t.watch.program.ReadsMetrics { // What the verdict's view has read must not change.
		own = view{judge: j, Source: j.sources[t.spec.View], metrics: &metricReads{}}
	}
	for i, margin := range m.conditions {
		if value, ok := margin(own); ok {
			j.observer.Margin(t.result.ID, i, value)
		}
	}
}
