package sim

import (
	"maps"
	"time"
)

// Key says what a keyed draw is about: its kind, and then its subject, such as a disk and a node. It must not depend on the time of
// the draw, or on anything that an unrelated change would alter.
type Key uint64

// NewKey returns the key of a kind of draw. The name must not change between versions.
func NewKey(kind string) Key { return Key(HashString(kind)) }

// Text adds a name to the subject.
func (k Key) Text(name string) Key { return k.Number(HashString(name)) }

// Number adds a number to the subject, such as that of an attempt.
func (k Key) Number(n uint64) Key { return Key(Mix(uint64(k), n)) }

// Luck is the result of a keyed draw: 64 uniformly distributed bits.
type Luck uint64

// Below returns a number in [0, n). It panics if n <= 0.
func (l Luck) Below(n int64) int64 { return scaleBelow(uint64(l), n) }

// Within returns a duration in [0, d). It panics if d <= 0.
func (l Luck) Within(d time.Duration) time.Duration { return time.Duration(l.Below(int64(d))) }

// Duration returns a sample of a distribution.
func (l Luck) Duration(d Distribution) time.Duration { return d.Sample(uint64(l)) }

// Of derives an independent draw for a key. It belongs to the same epoch as l, whenever it is made.
func (l Luck) Of(k Key) Luck { return Luck(Mix(uint64(l), uint64(k))) }

// Draw returns a hash of the epoch and the key. Within an epoch, a key always has the same result.
func (s *Simulation) Draw(k Key) Luck { return Luck(s.epoch).Of(k) }

// DrawNext is like Draw, but adds the number of earlier calls with this key, so that each attempt has its own result. The simulation
// keeps a counter for each key. A caller that already knows the number of the attempt should use Draw.
func (s *Simulation) DrawNext(k Key) Luck {
	attempt := s.attempts[k]
	s.attempts[k]++
	return s.Draw(k.Number(attempt))
}

// Draw makes a keyed draw; see Simulation.Draw.
func (p *Process) Draw(k Key) Luck { return p.simulation.Draw(k) }

// DrawNext makes a keyed draw for the next attempt; see Simulation.DrawNext.
func (p *Process) DrawNext(k Key) Luck { return p.simulation.DrawNext(k) }

// Attempts are the counters of DrawNext.
type Attempts map[Key]uint64

// Attempts returns a copy of the counters, for a simulation that continues this one.
func (s *Simulation) Attempts() Attempts { return maps.Clone(s.attempts) }

// ContinueAttempts takes over the counters of another simulation, so that DrawNext does not repeat its results.
func (s *Simulation) ContinueAttempts(earlier Attempts) { maps.Copy(s.attempts, earlier) }
