package fit

import (
	"cmp"
	"slices"
	"sort"
)

// choice is the nodes of a pool. With today's type, they are the first count of today's nodes.
type choice struct {
	// offer is nil for today's type.
	offer *offer
	count int
}

// sizing has a choice for each pool of a model.
type sizing []choice

func (l sizing) with(pool int, c choice) sizing {
	l = slices.Clone(l)
	l[pool] = c
	return l
}

// search looks for the cheapest sizing that passes. Bounds propose sizings, and passes decides about them.
type search struct {
	*model
	// passes simulates a sizing. It gives the same answer again without a simulation, and false when no try is left.
	passes func(sizing) bool
	// best is the cheapest sizing that has passed.
	best sizing
}

// slacks are the percentages by which sizings exceed the bounds. The scheduler spreads pods, so it needs some slack to place large ones.
var slacks = []int64{0, 5, 10, 20, 35, 60, 100}

// typesPerPool is the number of other types that are simulated for a pool, the most promising first.
const typesPerPool = 3

// run first changes all pools at once, which takes few simulations, and then improves the result pool by pool.
func (s *search) run() {
	s.tryInOrder(s.ladder(false))
	s.tryInOrder(s.ladder(true))
	for before := sizing(nil); !slices.Equal(before, s.best); {
		before = s.best
		for _, i := range s.byCost(s.best) {
			s.improve(i)
		}
	}
}

// tryInOrder finds the first sizing that passes by bisection. It assumes that later sizings have more room.
func (s *search) tryInOrder(sizings []sizing) {
	sort.Search(len(sizings), func(i int) bool { return s.try(sizings[i]) })
}

func (s *search) try(l sizing) bool {
	passed := s.passes(l)
	if passed && s.score(l) < s.score(s.best) {
		s.best = l
	}
	return passed
}

// ladder returns the cheapest sizing for each slack, as far as they differ and are cheaper than the best so far.
func (s *search) ladder(otherTypes bool) (sizings []sizing) {
	for _, slack := range slacks {
		l := s.cheapest(slack, otherTypes)
		if s.score(l) < s.score(s.best) && !slices.ContainsFunc(sizings, func(known sizing) bool { return slices.Equal(known, l) }) {
			sizings = append(sizings, l)
		}
	}
	return sizings
}

// cheapest makes one pool after another as cheap as the bounds allow, until none changes. Types change only after the counts are known, so
// that a pool does not get small nodes for pods that another pool has room for.
func (s *search) cheapest(slack int64, otherTypes bool) sizing {
	l := s.today()
	if otherTypes {
		l = s.cheapest(slack, false)
	}
	for before := sizing(nil); !slices.Equal(before, l); {
		before = l
		for _, i := range s.byCost(l) {
			if choices := s.cheaper(l, i, slack, otherTypes); len(choices) > 0 {
				l = l.with(i, choices[0])
			}
		}
	}
	return l
}

// byCost returns the indices of the pools that may change, the most expensive first.
func (s *search) byCost(l sizing) (indices []int) {
	for i, p := range s.pools {
		if p.fixed == "" {
			indices = append(indices, i)
		}
	}
	slices.SortStableFunc(indices, func(a, b int) int { return cmp.Compare(s.pools[b].score(l[b]), s.pools[a].score(l[a])) })
	return indices
}

// cheaper returns for each type the fewest nodes that satisfy the bounds, if they make a pool cheaper. The cheapest is first.
func (s *search) cheaper(l sizing, i int, slack int64, otherTypes bool) (choices []choice) {
	p := s.pools[i]
	offers := []*offer{nil}
	if otherTypes {
		offers = append(offers, p.offers...)
	}
	for _, o := range offers {
		suffices := func(count int) bool {
			return count >= p.fewest(o) && s.violated(l.with(i, choice{o, count}), slack) == nil
		}
		if most := p.affordable(o, l[i]); suffices(most) {
			choices = append(choices, choice{o, sort.Search(most, suffices)})
		}
	}
	slices.SortStableFunc(choices, func(a, b choice) int { return cmp.Compare(p.score(a), p.score(b)) })
	return choices
}

// improve looks for a cheaper choice for one pool of the best sizing: with today's type, with its present one, and with a few others.
func (s *search) improve(i int) {
	p := s.pools[i]
	for rank, fewest := range s.cheaper(s.best, i, 0, true) {
		base := s.best
		most := p.affordable(fewest.offer, base[i])
		if rank >= typesPerPool && fewest.offer != nil && fewest.offer != base[i].offer || most < fewest.count || !s.try(base.with(i, choice{fewest.offer, most})) {
			continue
		}
		var sizings []sizing
		for count := fewest.count; count < most; count++ {
			sizings = append(sizings, base.with(i, choice{fewest.offer, count}))
		}
		s.tryInOrder(sizings)
	}
}
