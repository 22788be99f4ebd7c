package hunt

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
)

const (
	// mostMoves is how many faults and operations a learned plan has at most.
	mostMoves = 18
	// maxProposals limits how often a plan is drawn. A draw comes to nothing if no move fits, or if the block has had the plan.
	maxProposals = 20
	// openings is how many seeds of a block begin from the run without faults. Of the later ones, a share does, which is smaller
	// once a run has come closer to a failure.
	openings, freshPercent, freshPercentWhenCloser = 8, 60, 25
)

// planner chooses the outline of a block's next seed.
type planner struct {
	*block
	search   *search
	ground   *Ground
	rotation rotation
	// prefersCommon says that kinds do not take turns, and that rare ones are even rarer.
	prefersCommon bool
	// parents are the earlier runs that held, and violated the IDs of the expectations that the others have violated.
	parents  []*parent
	violated []string
}

// parent is a run that plans can build on.
type parent struct {
	*outline
	*lesson
	name string
}

func newPlanner(s *search, b *block) *planner {
	pl := &planner{block: b, search: s, ground: s.ground, rotation: b.firstTurns}
	for i := range max(len(b.outlines)-lag+1, 0) {
		switch o, l := b.outlines[i], b.lessons[i]; {
		case o == nil, s.hasLostHealthyNodes(o, l):
		case l.failed:
			pl.violated = append(pl.violated, l.expectation)
		case len(o.moves) > 0:
			pl.parents = append(pl.parents, &parent{o, l, fmt.Sprint(i)})
		}
	}
	return pl
}

// choose returns an outline that fits the budget and is new in the block, or nil.
func (pl *planner) choose(d draws) *outline {
	if calm := pl.search.calm(pl.first); pl.calm.failed && pl.isNew(calm) { // That run has no seed that could report its finding.
		return calm
	}
	for n := range maxProposals {
		own := d.of(fmt.Sprint(n))
		if o := pl.fit(pl.propose(own)); len(o.moves) > 0 && pl.isNew(o) {
			return pl.withLaterEpisodes(o, own)
		}
	}
	return nil
}

// propose returns an outline that need not fit.
func (pl *planner) propose(d draws) *outline {
	if pl.ground.isAboutWorkloads() && pl.beginsAnew(d) {
		return pl.fresh(d)
	}
	if from := pl.chooseLead(d); from != nil {
		return pl.mutate(from, d)
	}
	return &outline{}
}

func (pl *planner) beginsAnew(d draws) bool {
	if len(pl.outlines) < openings || len(pl.parents) == 0 {
		return true
	}
	percent := freshPercent
	if len(pl.closerGauges(isMargin)) > 0 {
		percent = freshPercentWhenCloser
	}
	isFresh, _ := takeTurn(pl.rotation, d, fmt.Sprint("fresh ", percent), []option[bool]{
		{value: true, name: "yes", weight: percent},
		{value: false, name: "no", weight: 100 - percent},
	})
	return isFresh
}

// fit leaves out the moves for which the earlier ones leave no room.
func (pl *planner) fit(o *outline) *outline {
	moves := slices.DeleteFunc(slices.Clone(o.moves), func(m move) bool { return !pl.allows(m) })
	if all := (&outline{o.luck, moves}); len(moves) <= mostMoves && pl.search.fits(all) {
		return all
	}
	kept := &outline{luck: o.luck}
	for _, m := range moves {
		if more := (&outline{o.luck, append(kept.moves, m)}); len(more.moves) <= mostMoves && pl.search.fits(more) {
			kept = more
		}
	}
	return kept
}

// allows reports whether the victim of a move exists at its time.
func (pl *planner) allows(m move) bool {
	g := pl.ground
	switch o := m.operation; {
	case m.at < 0 || m.at > g.window()+longestWindow:
		return false
	case o != nil && o.onNode:
		return len(g.nodes) > 1 && slices.Contains(g.nodes, m.who)
	case o != nil:
		return m.workload != nil && o.appliesTo(m.workload) && m.at >= o.earliest(m.workload)
	}
	return m.site != nil || !m.hitsNode() || slices.Contains(g.nodesAt(m.at), m.who)
}

// isNew reports whether the block has not had the plan of an outline, and remembers it.
func (pl *planner) isNew(o *outline) bool {
	steps := format.Encode(&format.Scenario{Spec: format.Spec{Steps: o.build(pl.ground, pl.search.budget).steps}})
	key := sim.Mix(o.seed, sim.HashString(string(steps)))
	known := pl.plans[key]
	pl.plans[key] = true
	return !known
}
