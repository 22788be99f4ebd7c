package eviction

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/sim"
)

// Manager remembers what earlier checks of the node have found. The zero value has no thresholds.
type Manager struct {
	thresholds []Threshold
	states     []state
	transition time.Duration
	observed   [conditions]sighting
	at         sim.Monotonic // the last check
}

// state is what is known of a threshold. The zero value means that it is not met.
type state struct {
	first  sighting // when it was first met
	active bool     // whether its grace period has passed
}

// sighting is a moment at which something was observed, if ever.
type sighting struct {
	at   sim.Monotonic
	seen bool
}

// NewManager returns a manager that has not observed anything.
func NewManager(c *Config) Manager {
	all := c.Thresholds()
	return Manager{thresholds: all, states: make([]state, len(all)), transition: c.PressureTransitionPeriod}
}

// Check records an observation. It returns the thresholds because of which something must be reclaimed, those of memory
// first.
func (m *Manager) Check(now sim.Monotonic, seen *Observations) []*Threshold {
	m.at = now
	var active []*Threshold
	for i := range m.thresholds {
		t, s := &m.thresholds[i], &m.states[i]
		if !t.met(seen[t.Signal], s.active) {
			*s = state{}
			continue
		}
		if !s.first.seen {
			s.first = sighting{now, true}
		}
		m.observed[signals[t.Signal].condition] = sighting{now, true}
		if s.active = now.Sub(s.first.at) >= t.GracePeriod; s.active {
			active = append(active, t)
		}
	}
	slices.SortStableFunc(active, func(a, b *Threshold) int { return afterMemory(a) - afterMemory(b) })
	return active
}

func afterMemory(t *Threshold) int {
	if t.Signal == MemoryAvailable {
		return 0
	}
	return 1
}

// Resolved reports whether enough is available again after something was reclaimed, so that no pod has to be evicted.
func (m *Manager) Resolved(seen *Observations) bool {
	return !slices.ContainsFunc(m.thresholds, func(t Threshold) bool { return t.met(seen[t.Signal], true) })
}

// Has reports whether the node had a condition at the last check. A condition stays for the transition period after the
// pressure was last observed.
func (m *Manager) Has(c Condition) bool {
	return m.observed[c].seen && m.at.Sub(m.observed[c].at) < m.transition
}

// Conditions returns the node's conditions of pressure at the last check.
func (m *Manager) Conditions() []corev1.NodeConditionType {
	var all []corev1.NodeConditionType
	for c := range conditions {
		if m.Has(c) {
			all = append(all, conditionTypes[c])
		}
	}
	return all
}

// Next returns from when on the next check can have another result than the last one, although usage does not change. The
// result is false if there is no such time. While a threshold is met, every check counts.
func (m *Manager) Next() (sim.Monotonic, bool) {
	var next sighting
	for i := range m.states {
		if m.states[i].first.seen {
			return m.at, true
		}
	}
	for c := range conditions {
		if end := m.observed[c].at.Add(m.transition); m.Has(c) && (!next.seen || end < next.at) {
			next = sighting{end, true}
		}
	}
	return next.at, next.seen
}

// GraceEnds returns when the last of the thresholds that are met will have been so for its grace period. The result is false if none waits.
func (m *Manager) GraceEnds() (at sim.Monotonic, waits bool) {
	for i, s := range m.states {
		if s.first.seen && !s.active {
			at, waits = max(at, s.first.at.Add(m.thresholds[i].GracePeriod)), true
		}
	}
	return at, waits
}

// Least returns how much of a signal must be available so that none of its thresholds, soft or hard, is met.
func (m *Manager) Least(s Signal, capacity int64) (least int64) {
	for i := range m.thresholds {
		if t := &m.thresholds[i]; t.Signal == s {
			least = max(least, t.Least(capacity))
		}
	}
	return least
}

// Safe reports whether no threshold can be met as long as at least this much is available.
func (m *Manager) Safe(seen *Observations) bool {
	return !slices.ContainsFunc(m.thresholds, func(t Threshold) bool { return t.met(seen[t.Signal], false) })
}
