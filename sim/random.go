package sim

import (
	"math/bits"
	"time"
)

// Purpose separates the random draws of one stream: drawing for one purpose does not affect the draws for another. Each
// package numbers its purposes from 0.
type Purpose uint8

const maxPurposes = 16

// Purposes of the kernel's own stream.
const (
	purposeOrder Purpose = iota
	purposePick
	purposeWake
)

// Stream is a source of random numbers without generator state. A draw is a hash of the epoch, the stream's name, the
// purpose, the virtual time, and the number of earlier draws for that purpose at the same instant. Removing a stream,
// or a draw at another instant, therefore changes no other draw. A draw that can move a figure visibly needs a Key instead.
type Stream struct {
	simulation *Simulation
	id         uint64
	began      Time // draws depend on the time since then
	at         Time
	ordinals   [maxPurposes]uint32
}

// Stream returns the stream with the given name, which must not change between versions. Two Stream values with one
// name count draws separately and so return the same numbers: each name must have only one user.
func (s *Simulation) Stream(name string) *Stream {
	return &Stream{simulation: s, id: HashString(name), at: -1}
}

// StreamFromNow is like Stream, but its draws depend on its age instead of the time. It is for a load, which so has the same arrivals
// whenever it begins. Each call returns other numbers, also with the same name.
func (s *Simulation) StreamFromNow(name string) *Stream {
	return &Stream{simulation: s, id: uint64(s.DrawNext(NewKey(name))), began: s.now, at: -1}
}

// Uint64 returns 64 uniformly distributed bits.
func (r *Stream) Uint64(p Purpose) uint64 {
	r.advance()
	ordinal := r.ordinals[p]
	r.ordinals[p]++
	return r.draw(p, r.at, ordinal)
}

// advance begins to count the draws of the present instant.
func (r *Stream) advance() {
	if now := r.simulation.now; r.at != now {
		r.at = now
		r.ordinals = [maxPurposes]uint32{}
	}
}

func (r *Stream) draw(p Purpose, at Time, ordinal uint32) uint64 {
	return Mix(Mix(r.simulation.epoch^r.id, uint64(at-r.began)), uint64(p)<<32|uint64(ordinal))
}

// Int63n returns a number in [0, n). It panics if n <= 0.
func (r *Stream) Int63n(p Purpose, n int64) int64 { return scaleBelow(r.Uint64(p), n) }

// Int63nAgo returns what the first call of Int63n would have returned some time ago, in the current epoch. It is for code that
// works out afterwards what skipped events would have done.
func (r *Stream) Int63nAgo(p Purpose, n int64, ago time.Duration) int64 {
	return scaleBelow(r.draw(p, r.simulation.now.Add(-ago), 0), n)
}

// scaleBelow maps 64 random bits to a number in [0, n).
func scaleBelow(random uint64, n int64) int64 {
	if n <= 0 {
		panic("sim: Int63n of a number that is not positive")
	}
	high, _ := bits.Mul64(random, uint64(n))
	return int64(high)
}

// Float64 returns a number in [0, 1).
func (r *Stream) Float64(p Purpose) float64 { return float64(r.Uint64(p)>>11) / (1 << 53) }

// Chance returns true with probability partsPerMillion/1,000,000.
func (r *Stream) Chance(p Purpose, partsPerMillion uint32) bool {
	return uint64(r.Int63n(p, million)) < uint64(partsPerMillion)
}

// Duration returns a sample of a distribution.
func (r *Stream) Duration(p Purpose, d Distribution) time.Duration { return d.Sample(r.Uint64(p)) }

// Permutation returns a random permutation of the numbers 0 to n-1.
func (r *Stream) Permutation(p Purpose, n int) []int {
	order := make([]int, n)
	for i := range order {
		order[i] = i
	}
	for i := n - 1; i > 0; i-- {
		j := int(r.Int63n(p, int64(i)+1))
		order[i], order[j] = order[j], order[i]
	}
	return order
}

const seedSalt = 0x9e3779b97f4a7c15

// Mix hashes two words into one: a 128-bit multiplication whose halves are XORed, as in wyhash.
// The result is the same on every machine and in every release.
func Mix(a, b uint64) uint64 {
	high, low := bits.Mul64(a^0xa0761d6478bd642f, b^0xe7037ed1a0b428db)
	high, low = bits.Mul64(high^low^0x8ebc6af09c88c6e3, (a^bits.RotateLeft64(b, 29))|1)
	x := high ^ low
	return x ^ x>>32
}

// HashString hashes a string with FNV-1a and a final mix. The result is the same on every machine and in every release.
func HashString(name string) uint64 {
	h := uint64(14695981039346656037)
	for i := range len(name) {
		h = (h ^ uint64(name[i])) * 1099511628211
	}
	return Mix(h, uint64(len(name)))
}

// wakeDelay returns the delay before a woken task runs: 0 in Benchmark mode. In Hunt mode one wake-up in eight is
// delayed by up to 100 ms (heavy-tailed), because reordering only simultaneous events explores few interleavings.
func (s *Simulation) wakeDelay() time.Duration {
	if s.config.Mode != Hunt {
		return 0
	}
	u := s.hunt.Uint64(purposeWake)
	if u&7 != 0 {
		return 0
	}
	return HeavyTail(10*time.Microsecond, 100*time.Millisecond).Sample(u >> 3 << 3)
}
