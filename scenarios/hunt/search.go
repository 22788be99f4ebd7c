package hunt

import (
	"slices"
	"sync"

	"github.com/fauxkube/fauxkube/scenarios/internal/record/feedback"
)

const (
	// blockSize is how many consecutive seeds learn from each other.
	blockSize = 50
	// lag is the distance of a seed from the last one that it learns from. So many trials of a block can run side by side.
	lag = 4
	// randomEvery is the distance between random plans in a hunt that is about workloads.
	randomEvery = 5
	// warmUp is how many seeds of a block have only random plans in other hunts.
	warmUp = 20
)

// search chooses the plans of seeds from the results of earlier seeds.
type search struct {
	// ground is the hunt's, with a time of recovery after each of the scenario's own faults.
	ground *Ground
	budget Budget
	// random returns the plan of a seed that does not learn.
	random func(seed uint64) *plan
	isOff  bool
	blocks map[uint64]*block
	// kinds returns the repertoire.
	kinds func() []option[kind]
}

// block is a search of its own.
type block struct {
	first   uint64
	targets []targetWorkload
	// calm is the lesson of a run without faults, and lessons are those of the seeds. Each is nil until the run has ended.
	calm    *lesson
	lessons [blockSize]*lesson
	// outlines are those of the first seeds, and plans has their texts.
	outlines []*outline
	plans    map[uint64]bool
	// firstTurns is the rotation of what comes first in a plan, and laterTurns that of its later episodes, which may find no room.
	firstTurns, laterTurns rotation
}

// lesson is what the search keeps of a result.
type lesson struct {
	*feedback.Record
	states []State
	// failed says that the run had a finding, and expectation is the ID of the one that it violated.
	failed      bool
	expectation string
}

func newSearch(g *Ground, b Budget, isOff bool) *search {
	cautious := *g
	cautious.busy = slices.Clone(g.busy)
	for i := range cautious.busy {
		cautious.busy[i].to += recovery
	}
	random := func(seed uint64) *plan { return g.forSeed(seed).plan(seed, b) }
	kinds := sync.OnceValue(func() []option[kind] { return cautious.repertoire(b) })
	return &search{ground: &cautious, budget: b, random: random, isOff: isOff, blocks: map[uint64]*block{}, kinds: kinds}
}

// blockNumber counts from 0, and so does placeInBlock. Seed 0 is outside of all blocks.
func blockNumber(seed uint64) uint64 { return (max(seed, 1) - 1) / blockSize }
func placeInBlock(seed uint64) int   { return int((max(seed, 1) - 1) % blockSize) }

func (s *search) blockOf(seed uint64) *block {
	n := blockNumber(seed)
	if s.blocks[n] == nil {
		s.blocks[n] = &block{
			first: n*blockSize + 1, targets: s.ground.targets(n), plans: map[uint64]bool{}, firstTurns: rotation{}, laterTurns: rotation{},
		}
	}
	return s.blocks[n]
}

// learns reports whether the plan of a seed depends on earlier results.
func (s *search) learns(seed uint64) bool {
	switch g := s.ground; {
	case s.isOff, seed == 0, g.isAimedAt(seed), g.forSeed(seed).faultsInPause:
		return false
	case g.isAboutWorkloads():
		return seed%randomEvery != lag
	}
	return placeInBlock(seed) >= warmUp && seed/4%2 == 1 // Fours keep the mix of a controller's seeds.
}

// isAboutWorkloads reports whether the hunt looks for weaknesses of an application, and not for bugs of components.
func (g *Ground) isAboutWorkloads() bool {
	return len(g.workloads)+len(g.owners) > 0 && g.controllers == nil && len(g.replaced) == 0 && len(g.scenario.Spec.Bugs) == 0
}

// missing returns the trials whose results the plan of a seed needs, in an order in which they can run.
func (s *search) missing(seed uint64) (all []id) {
	if !s.learns(seed) {
		return nil
	}
	b := s.blockOf(seed)
	if b.calm == nil {
		all = append(all, id{Seed: b.first, Calm: true})
	}
	for i := range max(placeInBlock(seed)-lag+1, 0) {
		if b.lessons[i] == nil {
			all = append(all, id{Seed: b.first + uint64(i)})
		}
	}
	return all
}

// learn takes the result of a trial. Only the first result of each counts.
func (s *search) learn(which id, r *Result) {
	if which.Seed == 0 || !which.Calm && !which.original() {
		return
	}
	b := s.blockOf(which.Seed)
	slot := &b.lessons[placeInBlock(which.Seed)]
	if which.Calm {
		slot = &b.calm
	}
	if *slot != nil {
		return
	}
	l := &lesson{Record: r.Feedback, states: r.States, failed: r.Finding != nil || r.Invalid != ""}
	if l.Record == nil {
		l.Record = new(feedback.Record)
	}
	if r.Finding != nil && r.Finding.Class == Expectation {
		l.expectation = r.Finding.Object
	}
	*slot = l
}

// record returns the feedback of a seed's own plan. It is empty if there is none yet.
func (s *search) record(seed uint64) *feedback.Record {
	if l := s.blockOf(seed).lessons[placeInBlock(seed)]; l != nil && seed > 0 {
		return l.Record
	}
	return new(feedback.Record)
}

// calm returns the outline of a block's run without faults. The first block repeats the survey, which is the run that users see.
func (s *search) calm(seed uint64) *outline {
	if blockNumber(seed) == 0 {
		return &outline{luck: s.ground.surveyLuck()}
	}
	return &outline{luck: luck{seed: s.blockOf(seed).first}}
}

// plan returns the plan of a seed for which nothing is missing.
func (s *search) plan(seed uint64) *plan {
	if !s.learns(seed) {
		return s.random(seed)
	}
	b := s.blockOf(seed)
	for len(b.outlines) <= placeInBlock(seed) {
		b.outlines = append(b.outlines, s.nextOutline(b))
	}
	if o := b.outlines[placeInBlock(seed)]; o != nil {
		return s.complete(o, seed)
	}
	return s.random(seed)
}

// nextOutline returns the outline of a block's next seed. It returns nil if the plan is random, and cannot be built on.
func (s *search) nextOutline(b *block) *outline {
	seed := b.first + uint64(len(b.outlines))
	if s.learns(seed) {
		return newPlanner(s, b).choose(newDraws(seed, "search"))
	}
	p := s.random(seed)
	if o := (&outline{p.luck, p.moves}); p.beyond == "" && !s.ground.forSeed(seed).faultsInPause && s.fits(o) {
		return o
	}
	return nil
}

// fits reports whether an outline is within the budget. For workloads, its effects must be so too.
func (s *search) fits(o *outline) bool {
	p := o.build(s.ground, s.budget)
	return p != nil && (!s.ground.isAboutWorkloads() || s.ground.exceedsInEffect(p, p.items, s.budget) == "")
}

// hasLostHealthyNodes reports whether the control plane has failed in the run of an outline, which then says nothing about workloads.
func (s *search) hasLostHealthyNodes(o *outline, l *lesson) bool {
	g := s.ground
	return len(l.LostNodes) > 1 && g.isAboutWorkloads() && g.hasLostHealthyNodes(o.build(g, s.budget).items, l.LostUntil(feedback.Open))
}

// complete returns the plan of an outline that fits, with the kinds that every plan must have.
func (s *search) complete(o *outline, seed uint64) *plan {
	p := o.build(s.ground, s.budget)
	p.addNamed(s.ground, s.budget, newDraws(seed, "named"))
	return p
}
