package reports

import (
	"cmp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/units"
)

const (
	// A sentence names at most namedParts parts, each with at least leastNamed of the time.
	namedParts, leastNamed = 3, .05
	// MostOf is the share of a time from which a queue or the costs decide it.
	MostOf = .5
)

// String says in a sentence where most of the time went.
func (s *Split) String() string {
	var named []string
	rest := s.Seconds
	for i := range s.Parts {
		p := &s.Parts[i]
		if len(named) == namedParts || len(named) > 0 && p.Seconds < leastNamed*s.Seconds {
			break
		}
		if p.Name == OtherWaits && len(named) > 0 {
			continue
		}
		verb := " to "
		if len(named) == 0 {
			verb = " went to "
		}
		named, rest = append(named, units.Seconds(p.Seconds)+verb+p.Title()), rest-p.Seconds
	}
	if rest >= .005*s.Seconds {
		named = append(named, units.Seconds(rest)+" to "+OtherWaits)
	}
	if queue := s.InQueue(); queue != "" {
		return s.whole() + queue + ". In all, " + enumerate(named)
	}
	return s.whole() + enumerate(named)
}

// whole begins a sentence about the parts.
func (s *Split) whole() string {
	if s.Metric == catalogue.Throughput {
		return "of the " + units.Seconds(s.Seconds) + " in which pods were bound, "
	}
	return "of " + units.Seconds(s.Seconds) + ", "
}

// Title returns the wait, and its object if it has one.
func (p *Part) Title() string {
	if p.Object == "" {
		return p.String()
	}
	return p.String() + " for " + p.Object
}

// InQueue returns a clause about the queue in which most of the time was spent, or "" if there is none. The time is a lower bound: it
// lacks small parts, and the turns before the first mark and after the last.
func (s *Split) InQueue() string {
	q, found := s.DecidingQueue()
	if !found {
		return ""
	}
	return "at least " + units.Seconds(q.Seconds) + " was a wait in " + q.String()
}

func enumerate(items []string) string {
	last := len(items) - 1
	if last < 1 {
		return strings.Join(items, "")
	}
	return strings.Join(items[:last], ", ") + ", and " + items[last]
}

// Queues returns the time that was spent in each queue, the longest first. Queues can overlap, because the work that is ahead in one
// may wait in another.
func (s *Split) Queues() (all []QueuedTime) {
	for i := range s.Parts {
		for _, q := range s.Parts[i].Queues {
			if at := slices.IndexFunc(all, func(other QueuedTime) bool { return other.Wait == q.Wait }); at >= 0 {
				all[at].Seconds += q.Seconds
			} else {
				all = append(all, q)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b QueuedTime) int { return cmp.Compare(b.Seconds, a.Seconds) })
	return all
}

// DecidingQueue returns the queue in which most of the time was spent. Of several, it prefers one that has a setting.
func (s *Split) DecidingQueue() (QueuedTime, bool) {
	long := slices.DeleteFunc(s.Queues(), func(q QueuedTime) bool { return q.Seconds < MostOf*s.Seconds })
	if len(long) == 0 {
		return QueuedTime{}, false
	}
	return long[max(slices.IndexFunc(long, func(q QueuedTime) bool { return q.Setting != "" }), 0)], true
}

// RestsOnCosts reports whether most of the time is measured, assumed or metered costs.
func (s *Split) RestsOnCosts() bool {
	return s.Share(BasisMeasured, BasisAssumed, BasisMetered) > MostOf
}
