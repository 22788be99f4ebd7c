package verdict

import (
	"math"
	"slices"
)

// A stall is one of the slowest flushes of a healthy disk. Stalls decide the 99th percentile of heartbeats, but the few heartbeats that are
// simulated meet none or too many. So they are taken out of the samples, and added from the disk's distribution.
const stallPercent = 2

// delay is an extra latency of a share of the requests.
type delay struct {
	nanos int64
	share float64
}

// stalls is the effect of stalls on heartbeats.
type stalls struct {
	// shortest is the duration of the shortest stall.
	shortest        int64
	reads, renewals []delay
}

// stallsOf takes ascending samples of a disk, the number of etcd's members, and the writes in each nanosecond.
func stallsOf(flushes []sample, members int, writeRate float64) (s stalls) {
	n := len(flushes)
	usual, slow := flushes[n/2].nanos, flushes[n-n*stallPercent/100:]
	s.shortest = slow[0].nanos
	// A member handles nothing while it flushes. A request needs the leader, and the member that serves it, which may be the same.
	// The quorum forms without a stalled follower.
	share := (2 - 1/float64(members)) / float64(n)
	flushRate := writeRate / (1 + float64(writeRate*float64(usual))) // Writes that arrive during a flush share the next one.
	for _, f := range slices.Backward(slow) {
		extra := f.nanos - usual
		s.renewals = append(s.renewals, delay{extra, share})
		const parts = 4 // A request that arrives during a stall waits for the rest of it.
		for i := range int64(parts) {
			d := delay{extra * (2*i + 1) / (2 * parts), share * flushRate * float64(extra) / parts}
			s.reads, s.renewals = append(s.reads, d), append(s.renewals, d)
		}
	}
	return s
}

// delayed adds delays to their shares of ascending values. It changes the values in place, and keeps their number.
func delayed(values []repeated, delays []delay) []repeated {
	var count, moved, seen, median int64
	for _, v := range values {
		count += v.times
	}
	for _, v := range values {
		if seen += v.times; 2*seen >= count {
			median = v.value
			break
		}
	}
	var late []repeated
	var share float64
	for _, d := range delays {
		share = min(1, share+d.share)
		if times := int64(math.Round(share*float64(count))) - moved; times > 0 {
			late, moved = append(late, repeated{median + d.nanos, times}), moved+times
		}
	}
	seen = 0
	for i, v := range values {
		values[i].times -= moved*(seen+v.times)/count - moved*seen/count
		seen += v.times
	}
	return append(values, late...)
}

// skippedCalls estimates the latencies of the requests that were left out.
func (l *Ledger) skippedCalls(labelPairs []string) []repeated {
	flushes, members := l.idleFlushes(), len(l.cluster.EtcdProcesses())
	if len(flushes) == 0 {
		return nil
	}
	s := stallsOf(flushes, members, float64(l.skippedEntries())/float64(members)/float64(l.Skipping().Time))
	return append(delayed(spread(l.idle.reads.samples(s.shortest), l.skipped.reads.total(), labelPairs), s.reads),
		delayed(spread(l.idle.renewals.samples(s.shortest), l.skipped.renewals.total(), labelPairs), s.renewals)...)
}
