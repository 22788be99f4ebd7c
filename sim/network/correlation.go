package network

import (
	"math/bits"
	"time"

	"github.com/fauxkube/fauxkube/sim"
)

// Correlation is how much a random draw repeats the previous one of its sort, in millionths.
type Correlation struct {
	DelayPPM, LossPPM, DuplicatePPM, CorruptPPM, AheadPPM uint32
}

func (c *Correlation) add(x Correlation) {
	c.DelayPPM, c.LossPPM = max(c.DelayPPM, x.DelayPPM), max(c.LossPPM, x.LossPPM)
	c.DuplicatePPM, c.CorruptPPM = max(c.DuplicatePPM, x.DuplicatePPM), max(c.CorruptPPM, x.CorruptPPM)
	c.AheadPPM = max(c.AheadPPM, x.AheadPPM)
}

// memory holds the previous draws of a path.
type memory struct{ delay, loss, duplicate, corrupt, ahead previous }

// previous is the last of a series of correlated draws.
type previous struct {
	value uint64
	known bool
}

// next returns the draw that follows, given independent random bits. It is the weighted mean of those and the previous
// draw, like get_crandom in Linux' net/sched/sch_netem.c. As with netem, that makes extreme draws rarer: with a high
// correlation, less than 10 % of the packets are lost if 10 % are asked for.
func (p *previous) next(u uint64, correlationPPM uint32) uint64 {
	if correlationPPM == 0 {
		p.known = false
		return u
	}
	if p.known {
		u = share(u, million-uint64(correlationPPM)) + share(p.value, uint64(correlationPPM))
	}
	p.value, p.known = u, true
	return u
}

const million = 1_000_000

// share returns u*ppm/1,000,000.
func share(u, ppm uint64) uint64 {
	high, low := bits.Mul64(u, ppm)
	quotient, _ := bits.Div64(high, low, million)
	return quotient
}

// chances draws whether something happens.
type chances struct{ *sim.Stream }

func (s chances) happens(purpose sim.Purpose, ppm uint32, last *previous, correlationPPM uint32) bool {
	n, _ := bits.Mul64(last.next(s.Uint64(purpose), correlationPPM), million)
	return n < uint64(ppm)
}

// extra draws the delay that faults add to a message. Without a delay, the message goes ahead of those before it.
func (p *path) extra(draws *sim.Stream) time.Duration {
	c := &p.config
	delay := c.Extra.Sample(p.memory.delay.next(draws.Uint64(purposeDelay), c.Correlation.DelayPPM))
	if c.AheadPPM == 0 {
		return delay
	}
	if p.behind++; p.behind < c.AheadGap || !(chances{draws}).happens(purposeAhead, c.AheadPPM, &p.memory.ahead, c.Correlation.AheadPPM) {
		return delay
	}
	p.behind = 0
	return 0
}

// headerBytes are those of Ethernet, IP and TCP with time stamps, which count as part of a packet in a queue.
const headerBytes = 66

// isTooLarge reports whether a packet of a message is larger than the queue for the bandwidth, or than what may be sent
// at once.
func (p *path) isTooLarge(size int64) bool {
	c := &p.config
	if c.QueueBytes == 0 {
		return false
	}
	most := c.QueueBytes
	if c.BurstBytes > 0 {
		most = min(most, c.BurstBytes)
	}
	return min(size, packetBytes)+headerBytes > most
}

// overflows reports whether the queue for the bandwidth has no room for a datagram.
func (p *path) overflows(now sim.Time, size int64) bool {
	c := &p.config
	if c.QueueBytes == 0 {
		return false
	}
	waiting := max(p.busyUntil.Sub(now), 0).Nanoseconds() * 1000 / max(p.picosPerByte, 1)
	return p.isTooLarge(size) || waiting+size > c.QueueBytes
}
