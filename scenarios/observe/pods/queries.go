package pods

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/sim"
)

// Query is a part of the table as it is at one time.
type Query struct {
	Table *Table
	Now   sim.Time
	// Selects is nil for all pods.
	Selects func(*Pod) bool
}

// Waits yields the values of a latency, in the order of the pods' creation.
func (q Query) Waits(l *Latency) iter.Seq[Wait] {
	return func(yield func(Wait) bool) {
		for _, p := range q.Table.all {
			w, applies := l.wait(p, q.Table.origin, q.Now)
			if applies && q.Table.origin != Never && (q.Selects == nil || q.Selects(p)) && !yield(w) {
				return
			}
		}
	}
}

// Sample is the distribution of a latency. A pod that never got there counts with the time that it waited.
type Sample struct {
	Latency *Latency
	// Unfinished counts the pods that never got there.
	Unfinished int
	query      Query
	// times is sorted. open has those of the pods that still wait.
	times, open []time.Duration
}

// Sample returns the distribution of a latency.
func (q Query) Sample(l *Latency) *Sample {
	s := &Sample{Latency: l, query: q}
	for w := range q.Waits(l) {
		if s.times = append(s.times, w.Time); w.Unfinished {
			s.Unfinished++
		}
		if w.isOpen() {
			s.open = append(s.open, w.Time)
		}
	}
	slices.Sort(s.times)
	slices.Sort(s.open)
	return s
}

// Count returns the number of pods.
func (s *Sample) Count() int64 { return int64(len(s.times)) }

// Quantile returns the quantile q in [0, 1] by nearest rank, in nanoseconds. The sample must not be empty.
func (s *Sample) Quantile(q float64) int64 {
	return int64(s.times[metrics.NearestRank(s.Count(), q)-1])
}

// Mean returns the mean. The sample must not be empty.
func (s *Sample) Mean() time.Duration {
	var whole, rest time.Duration // The sum could overflow.
	n := time.Duration(len(s.times))
	for _, d := range s.times {
		whole, rest = whole+d/n, rest+d%n
	}
	return whole + rest/n
}

// Midpoint returns the quantile of the wait at which the sum of the waits up to it reaches half of the whole.
// That wait is typical of the mean.
func (s *Sample) Midpoint() float64 {
	rest := s.Mean().Seconds() * float64(len(s.times)) / 2
	for i, d := range s.times {
		if rest -= d.Seconds(); rest <= 0 {
			return (float64(i) + .5) / float64(len(s.times))
		}
	}
	return 1
}

// Most returns the seconds that a quantile would have if the pods that still wait, and some absent ones, waited for ever.
func (s *Sample) Most(q float64, absent int64) float64 {
	rank, open := metrics.NearestRank(s.Count()+absent, q), s.open
	for _, d := range s.times {
		if len(open) > 0 && open[0] == d {
			open = open[1:]
		} else if rank--; rank == 0 {
			return d.Seconds()
		}
	}
	return math.Inf(1)
}

// Slowest returns up to n of the longest waits, the longest first.
func (s *Sample) Slowest(n int) (all []Wait) {
	for w := range s.query.Waits(s.Latency) {
		if w.Time >= s.times[max(len(s.times)-n, 0)] {
			all = append(all, w)
		}
	}
	return longest(all, n)
}

func longest(all []Wait, n int) []Wait {
	slices.SortStableFunc(all, func(a, b Wait) int { return cmp.Compare(b.Time, a.Time) })
	return all[:min(len(all), n)]
}

// Example returns the critical path of the pod at a quantile.
func (s *Sample) Example(q float64) metrics.Example {
	value := time.Duration(s.Quantile(q))
	for w := range s.query.Waits(s.Latency) {
		if w.Time == value {
			return s.Latency.example(&w)
		}
	}
	return metrics.Example{}
}

// LastReady returns up to n pods that became ready between two times, or were still not ready at the second one. Their waits count
// from the first time, and the longest comes first.
func (q Query) LastReady(from, to sim.Time, n int) (all []Wait) {
	for _, p := range q.Table.all {
		at := min(p.Ready, to)
		if p.Created <= to && at > from && p.Ended > at && (q.Selects == nil || q.Selects(p)) {
			all = append(all, Wait{Pod: p, From: from, To: at, Time: at.Sub(from), Unfinished: p.Ready > to})
		}
	}
	return longest(all, n)
}

// Throughput returns scheduler_perf's SchedulingThroughput, and the interval from the first binding to the last. It returns false if
// all pods were bound within a second.
func (q Query) Throughput() (metrics.ThroughputSummary, sim.Interval, bool) {
	var bound []sim.Time
	var during sim.Interval
	for w := range q.Waits(Scheduling) {
		if w.Unfinished {
			continue
		}
		if bound = append(bound, w.To); w.To >= during.To {
			during.To, during.Path = w.To, w.Pod.bindingPath
		}
	}
	slices.Sort(bound)
	var t metrics.Throughput
	for passed, scheduled := time.Duration(0), 0; scheduled < len(bound); passed += metrics.ThroughputInterval {
		for during.From = bound[0]; scheduled < len(bound) && bound[scheduled] <= during.From.Add(passed); {
			scheduled++
		}
		t.Sample(passed, scheduled)
	}
	summary, ok := t.Summary()
	return summary, during, ok
}
