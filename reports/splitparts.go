package reports

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/sim"
)

// smallestPart is the share of the whole below which parts are put together, one for each basis.
const smallestPart = .01

var basesOfWaits = map[sim.Basis]Basis{
	sim.BasisTimer: BasisTimer, sim.BasisGiven: BasisScenario,
	sim.BasisMeasured: BasisMeasured, sim.BasisAssumed: BasisAssumed,
}

// NewSplit divides the interval of an example. The result has only its time and its parts.
func NewSplit(x metrics.Example) Split {
	x.Interval.FromArrival = x.Without != "" // The waits that the figure leaves out must be on the path.
	var all partSums
	turns := countTurns(x.Interval)
	x.Interval.Walk(func(p sim.Piece) {
		switch {
		case p.Wait != nil && p.Wait.Class == sim.OfTurns:
			turns.pass(p)
		case !isOfClass(p, x.Without):
			all.add(p, turns.between)
		}
	})
	return Split{Seconds: all.total.Seconds(), Parts: all.parts()}
}

func isOfClass(p sim.Piece, class sim.WaitClass) bool {
	matches := func(w *sim.Wait) bool { return w != nil && w.Class == class }
	if class == "" {
		return false
	}
	if slices.ContainsFunc(p.Queues, isQueue) { // What other work did is not this work's wait for images or webhooks.
		return slices.ContainsFunc(p.Queues, matches)
	}
	return matches(p.Wait)
}

// isQueue is false for an entry of sim.Piece.Queues that only names an object.
func isQueue(w *sim.Wait) bool { return w.Name != "" }

// partSums adds up pieces by their names, because several waits may have the same one.
type partSums struct {
	total time.Duration
	all   []*partSum
}

type partSum struct {
	wait   Wait
	basis  Basis
	class  sim.WaitClass
	time   time.Duration
	queues []queuedSum
	// objects has the time for each object.
	objects map[string]time.Duration
}

type queuedSum struct {
	wait Wait
	time time.Duration
}

func waitOf(w *sim.Wait) Wait { return Wait{Name: w.Name, Setting: w.Setting} }

// add counts a piece. It lies between two turns in each of some queues.
func (s *partSums) add(p sim.Piece, turns []sim.Wait) {
	part := partSum{wait: Wait{Name: UnnamedWaits}, basis: BasisUnnamed}
	if w := p.Wait; w != nil {
		part = partSum{wait: waitOf(w), basis: basesOfWaits[w.Basis], class: w.Class}
		if isMeteredRow(w.Setting) {
			part.basis = BasisMetered
		}
	}
	found := s.find(part)
	s.total += p.Length
	found.time += p.Length
	for i := range turns {
		found.addQueued(queuedSum{waitOf(&turns[i]), p.Length})
	}
	if p.Wait != nil && p.Wait.Class == sim.OfRateLimits {
		return
	}
	object := ""
	for _, w := range append(slices.Clip(p.Queues), cmp.Or(p.Wait, &sim.Wait{})) {
		object = cmp.Or(w.Object, object)
	}
	found.objects[object] += p.Length
	for _, queue := range p.Queues {
		if isQueue(queue) {
			found.addQueued(queuedSum{waitOf(queue), p.Length})
		}
	}
}

// mainObject returns the object with over half of the time, or "". Of errors, it returns the one with most time, because the same
// error can name another object with each attempt.
func (s *partSum) mainObject() (main string) {
	for _, object := range slices.Sorted(maps.Keys(s.objects)) {
		if s.objects[object] > s.objects[main] {
			main = object
		}
	}
	if 2*s.objects[main] > s.time || s.class == sim.OfRetries {
		return main
	}
	return ""
}

// find returns the sum for a wait, and adds an empty one if there is none.
func (s *partSums) find(like partSum) *partSum {
	i := slices.IndexFunc(s.all, func(other *partSum) bool { return other.wait == like.wait && other.basis == like.basis })
	if i >= 0 {
		return s.all[i]
	}
	added := &partSum{wait: like.wait, basis: like.basis, class: like.class, objects: map[string]time.Duration{}}
	s.all = append(s.all, added)
	return added
}

func (s *partSum) addQueued(q queuedSum) {
	if i := slices.IndexFunc(s.queues, func(other queuedSum) bool { return other.wait == q.wait }); i >= 0 {
		s.queues[i].time += q.time
	} else {
		s.queues = append(s.queues, q)
	}
}

// withoutSmallParts puts the small parts of each basis together.
func (s *partSums) withoutSmallParts() []*partSum {
	var kept partSums
	for _, part := range s.all {
		like := *part
		if part.time.Seconds() < smallestPart*s.total.Seconds() && part.basis != BasisUnnamed {
			like = partSum{wait: Wait{Name: OtherWaits}, basis: part.basis}
		}
		found := kept.find(like)
		found.time += part.time
		if like.wait == part.wait {
			found.objects = part.objects
		}
		for _, q := range part.queues {
			found.addQueued(q)
		}
	}
	return kept.all
}

func (s *partSums) parts() []Part {
	parts := []Part{}
	for _, one := range s.withoutSmallParts() {
		part := Part{Wait: one.wait, Basis: one.basis, Fault: one.class == sim.OfFaults, Seconds: one.time.Seconds()}
		if part.Seconds > MostOf*s.total.Seconds() || len(one.queues) > 0 {
			part.Object = one.mainObject()
		}
		for _, q := range one.queues {
			if q.time.Seconds() >= smallestPart*s.total.Seconds() {
				part.Queues = append(part.Queues, QueuedTime{Wait: q.wait, Seconds: q.time.Seconds()})
			}
		}
		slices.SortStableFunc(part.Queues, func(a, b QueuedTime) int { return cmp.Compare(b.Seconds, a.Seconds) })
		parts = append(parts, part)
	}
	slices.SortStableFunc(parts, func(a, b Part) int { return cmp.Compare(b.Seconds, a.Seconds) })
	return parts
}
