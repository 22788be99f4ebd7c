package requests

import (
	"fmt"
	"time"

	"github.com/fauxkube/fauxkube/sim"
)

// History counts the requests of all clients over time. It doubles the width of its intervals when there are too many.
type History struct {
	Begin     sim.Time
	Width     time.Duration // 0 before the first client has started
	Intervals []Interval
	// latencies has those of the successful requests that ended in each interval.
	latencies []latencies
}

// Interval counts requests. Sent, Unsent and Failed count them when they were due, and the other fields when they were answered.
type Interval struct {
	Sent, Unsent, Failed, Succeeded int64
	LatencyNanos                    float64 // the sum over Succeeded
}

// maxIntervals leaves a few pixels of a chart for each.
const maxIntervals = 160

func (i *Interval) add(o Interval) {
	i.Sent, i.Unsent, i.Failed, i.Succeeded = i.Sent+o.Sent, i.Unsent+o.Unsent, i.Failed+o.Failed, i.Succeeded+o.Succeeded
	i.LatencyNanos += o.LatencyNanos
}

func (h *History) start(now sim.Time) {
	if h.Width == 0 {
		h.Begin, h.Width = now, time.Second
	}
}

// coarseness makes the buckets of an interval's latencies 3.2 % wide at most, so that an interval needs about 3 kB.
const coarseness = 2

// at returns the interval of a time.
func (h *History) at(t sim.Time) *Interval {
	i := h.reach(t)
	return &h.Intervals[i]
}

// latenciesAt returns the latencies of the interval that is ending at a time.
func (h *History) latenciesAt(t sim.Time) *latencies {
	i := h.reach(t - 1)
	return &h.latencies[i]
}

func (h *History) index(t sim.Time) int { return int(max(t.Sub(h.Begin), 0) / h.Width) }

// reach adds intervals up to that of a time, and returns its index.
func (h *History) reach(t sim.Time) int {
	i := h.index(t)
	for ; i >= maxIntervals; i /= 2 {
		h.halve()
	}
	for len(h.Intervals) <= i {
		h.Intervals, h.latencies = append(h.Intervals, Interval{}), append(h.latencies, latencies{coarse: coarseness})
	}
	return i
}

// halve merges each pair of adjacent intervals.
func (h *History) halve() {
	for i := range h.Intervals {
		if i%2 == 0 {
			h.Intervals[i/2], h.latencies[i/2] = h.Intervals[i], h.latencies[i]
			continue
		}
		h.Intervals[i/2].add(h.Intervals[i])
		h.latencies[i/2].add(&h.latencies[i], h.latencies[i].count)
	}
	n := (len(h.Intervals) + 1) / 2
	h.Intervals, h.latencies, h.Width = h.Intervals[:n], h.latencies[:n], 2*h.Width
}

// Answered returns the number of successful requests that ended in an interval.
func (h *History) Answered(interval int) int64 { return int64(h.latencies[interval].count) }

// AnsweredWithin returns the time within which a share of those requests was answered, or 0 without any.
func (h *History) AnsweredWithin(interval int, share float64) time.Duration {
	return h.latencies[interval].quantile(share)
}

// History returns the requests over time.
func (t *Traffic) History() *History {
	for _, c := range t.clients {
		c.record()
		c.recordEstimates()
	}
	return &t.history
}

// record adds what the client has counted since the last call, simulated or estimated, to the interval that is ending now.
func (c *Client) record() {
	t, old := c.tallies[0], c.recorded
	if c.recorded = (Interval{t.sent, t.unsent, t.failed, t.succeeded, t.latencies.sum}); c.recorded == old {
		return
	}
	c.traffic.history.at(c.traffic.simulation.Now() - 1).add(Interval{
		t.sent - old.Sent, t.unsent - old.Unsent, t.failed - old.Failed, t.succeeded - old.Succeeded, t.latencies.sum - old.LatencyNanos,
	})
}

// estimates are successful requests that were estimated in one interval, and whose latencies the history still lacks.
// Adding a sample's latencies takes too long to do it with each tick.
type estimates struct {
	count int64
	last  sim.Time
}

// noteEstimates counts requests that have succeeded like those of the sample.
func (c *Client) noteEstimates(count int64, now sim.Time) {
	if h := &c.traffic.history; h.index(now-1) != h.index(c.estimates.last-1) {
		c.recordEstimates()
	}
	c.estimates = estimates{c.estimates.count + count, now}
}

// recordEstimates must be called before the sample changes.
func (c *Client) recordEstimates() {
	if e := c.estimates; e.count > 0 {
		c.traffic.history.latenciesAt(e.last).add(&c.sample.latencies, float64(e.count))
	}
	c.estimates.count = 0
}

// logPeriod limits how often the log gets a lost request of a client.
const logPeriod = time.Second

// recordLoss adds a request that has failed to the interval in which it was sent, and to the log.
func (c *Client) recordLoss(r *request, err error) {
	s := c.traffic.simulation
	c.traffic.history.at(r.began).Failed++
	c.recorded.Failed++
	c.noteLoss(r, err)
	if log, now := s.Log(), s.Now(); log != nil && now >= c.unloggedUntil {
		c.unloggedUntil = now.Add(logPeriod)
		text := fmt.Sprintf("loses a request after %v (%d so far): %v", now.Sub(r.began).Round(time.Millisecond), c.recorded.Failed, err)
		log.Add(sim.LogEntry{Component: "step " + c.config.Name, Text: text})
	}
}
