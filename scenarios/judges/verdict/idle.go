package verdict

import (
	"cmp"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/disk"
)

// mostSamples is how many latencies of one kind are kept.
const mostSamples = 1000

// answerTime is how soon after a flush the requests that waited for it are answered: twice the usual time of a renewal.
const answerTime = 8 * time.Millisecond

const fsyncRow = "etcd.fsync"

// idleLatencies samples the latencies of heartbeats, by reading the growth of their histograms at each renewal. Only the calm time before a
// steady period counts: a fault or a burst says nothing about the heartbeats that are left out later.
type idleLatencies struct {
	reads, renewals sampler
	// slowFlush is the slowest of the recent flushes, which was seen at flushSeen.
	flushes   sampler
	slowFlush int64
	flushSeen sim.Time
	// busy says that another object than a Lease has changed since the last renewal, which was at renewed.
	busy    bool
	renewed sim.Time
	// nextSearch is when to look for new series.
	nextSearch sim.Time
}

func (l *idleLatencies) samplers() [2]*sampler { return [2]*sampler{&l.reads, &l.renewals} }

func (l *idleLatencies) follow(s *sim.Simulation, c *cluster.Cluster) {
	begin := s.Now()
	c.Store().OnCommit(func(commit cluster.Commit) {
		if len(commit.Changes) == 0 || commit.Changes[0].Resource != api.Leases {
			l.busy = l.busy || len(commit.Changes) > 0
			return
		}
		now := s.Now()
		if now >= l.nextSearch { // The series appear early, so the searches become rarer.
			l.nextSearch = now.Add(max(time.Second, now.Sub(begin)/2))
			l.reads.find(c.Metrics(), APICalls, "resource", "leases", "verb", read)
			l.renewals.find(c.Metrics(), APICalls, "resource", "leases", "verb", renewal)
			l.flushes.find(c.Metrics(), Fsyncs)
		}
		flush := l.flushes.slowest()
		disturbed := s.Undisturbed() < now.Sub(l.renewed)
		for _, x := range l.samplers() {
			if x.read(l.busy, max(flush, l.slowFlush)); disturbed {
				x.recent = x.recent[:0]
			}
		}
		if flush > l.slowFlush || now.Sub(l.flushSeen) > answerTime {
			l.slowFlush, l.flushSeen = flush, now
		}
		l.busy, l.renewed = false, now
	})
}

// confirm keeps the recent samples, because a steady period has followed them.
func (l *idleLatencies) confirm() {
	for _, x := range l.samplers() {
		if len(x.recent) > 0 {
			x.kept, x.recent, x.sorted = newest(append(x.kept, x.recent...)), x.recent[:0], nil
		}
	}
}

type sampler struct {
	series       []progress
	recent, kept []sample
	sorted       []sample // the result of samples, or nil
}

// progress is how much of a histogram has been read.
type progress struct {
	of         *metrics.Series
	count, sum int64
}

type sample struct {
	of    *metrics.Series
	nanos int64
	busy  bool
	// flush is the slowest flush at about the same time.
	flush int64
}

func newest(all []sample) []sample { return all[max(0, len(all)-mostSamples):] }

func (x *sampler) find(r *metrics.Registry, name string, labelPairs ...string) {
	r.EachOf(name, func(s *metrics.Series) {
		if hasLabels(s, labelPairs) && !slices.ContainsFunc(x.series, func(p progress) bool { return p.of == s }) {
			x.series = append(x.series, progress{s, s.Histogram.Count(), s.Histogram.Sum()})
		}
	})
}

func (x *sampler) read(busy bool, flush int64) {
	for i := range x.series {
		p := &x.series[i]
		h := p.of.Histogram
		if n := h.Count() - p.count; n > 0 {
			x.recent = newest(append(x.recent, sample{p.of, (h.Sum() - p.sum) / n, busy, flush}))
		}
		p.count, p.sum = h.Count(), h.Sum()
	}
}

// slowest returns the largest of the series' means since the last call.
func (x *sampler) slowest() (nanos int64) {
	x.read(false, 0)
	for _, s := range x.recent {
		nanos = max(nanos, s.nanos)
	}
	x.recent = x.recent[:0]
	return nanos
}

// samples returns those without other traffic or a flush longer than stall, if there are any. stall is the same in all calls.
func (x *sampler) samples(stall int64) []sample {
	if x.sorted != nil {
		return x.sorted
	}
	all := slices.DeleteFunc(slices.Clone(x.kept), func(s sample) bool { return s.busy || s.flush > stall })
	if len(all) == 0 {
		all = slices.Clone(x.kept)
	}
	slices.SortStableFunc(all, func(a, b sample) int { return cmp.Compare(a.nanos, b.nanos) })
	// Among fewer than 100 samples, one rare delay would decide the 99th percentile. It still counts once, as it was simulated.
	if n := len(all); n > 1 && n < 100 {
		all[n-1].nanos = min(all[n-1].nanos, all[n-2].nanos*3/2)
	}
	x.sorted = all
	return all
}

// idleFlushes returns samples from the distribution of a healthy disk, which a steady period requires.
func (l *Ledger) idleFlushes() []sample {
	if l.flushes != nil || l.Skipping().Time == 0 {
		return l.flushes
	}
	var members []*metrics.Series
	l.cluster.Metrics().EachOf(Fsyncs, func(s *metrics.Series) { members = append(members, s) })
	latency := flushLatency(l.cluster)
	const bits, stride = 13, 8 // The 99th percentile needs more draws than are worth keeping.
	draws := make([]time.Duration, 1<<bits)
	for i := range draws {
		draws[i] = latency.Sample(uint64(i)<<(64-bits) | sim.Mix(uint64(i), 0)>>bits) // one from each of equal parts
	}
	slices.Sort(draws)
	for i := stride / 2; i < len(draws) && len(members) > 0; i += stride {
		l.flushes = append(l.flushes, sample{of: members[i/stride%len(members)], nanos: int64(draws[i])})
	}
	return l.flushes
}

func flushLatency(c *cluster.Cluster) sim.Distribution {
	topology := c.Topology()
	cost, set := topology.Costs[fsyncRow]
	switch {
	case set && cost.Dist == nil:
		return sim.Fixed(cost.Fixed)
	case set:
		return cost.Dist
	case topology.Disk.SyncLatency != nil:
		return topology.Disk.SyncLatency
	}
	return disk.CloudSSD()
}

// MostLightNodes returns the number of nodes up to which the renewals of their Leases keep etcd's disks busy for less than a twentieth
// of the time, so that few other requests wait for them.
func MostLightNodes(c *cluster.Cluster) int {
	const renewalPeriod, busyPart, most = 10 * time.Second, 20, 500
	return int(min(renewalPeriod/busyPart/max(mean(flushLatency(c)), 1), most))
}

// spread divides count values evenly among samples, and returns those of the series with the labels.
func spread(samples []sample, count int64, labelPairs []string) (all []repeated) {
	n := int64(len(samples))
	for i, s := range samples {
		if times := (count*int64(i+1)+n/2)/n - (count*int64(i)+n/2)/n; times > 0 && hasLabels(s.of, labelPairs) {
			all = append(all, repeated{s.nanos, times})
		}
	}
	return all
}
