package audit

import (
	"maps"
	"slices"
	"time"
)

const (
	// busySilence is the longest time without an entry in a log that has the renewals of Leases. Kubelets and API servers renew theirs
	// every 10 seconds.
	busySilence = 30 * time.Second
	// quietSilence is that in any other log. Kubelets report their nodes' status every 5 minutes.
	quietSilence = 10 * time.Minute
)

// coverage knows at which times a log has entries of any sort.
type coverage struct {
	// parts has the first and the last entry in each period of busySilence.
	parts       map[int64]span
	hasRenewals bool
}

type span struct{ from, to time.Time }

func (s span) length() time.Duration { return s.to.Sub(s.from) }

func (c *coverage) add(at time.Time, isRenewal bool) {
	if c.parts == nil {
		c.parts = map[int64]span{}
	}
	period := at.Unix() / int64(busySilence/time.Second)
	part, known := c.parts[period]
	if !known || at.Before(part.from) {
		part.from = at
	}
	if !known || at.After(part.to) {
		part.to = at
	}
	c.parts[period], c.hasRenewals = part, c.hasRenewals || isRenewal
}

// silence returns the longest time without an entry that does not show a hole.
func (c *coverage) silence() time.Duration {
	if c.hasRenewals {
		return busySilence
	}
	return quietSilence
}

// spans returns the times between the holes, in order.
func (c *coverage) spans() (spans []span) {
	for _, period := range slices.Sorted(maps.Keys(c.parts)) {
		part := c.parts[period]
		if last := len(spans) - 1; last >= 0 && part.from.Sub(spans[last].to) <= c.silence() {
			spans[last].to = part.to
		} else {
			spans = append(spans, part)
		}
	}
	return spans
}
