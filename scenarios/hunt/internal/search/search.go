package search

import (
	"slices"
	"sync"

	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
	"github.com/fauxkube/fauxkube/scenarios/observe/feedback"
)

const (
	// BlockSize is how many consecutive seeds learn from each other.
	BlockSize = 50
	// lag is the distance of a seed from the last one that it learns from. So many trials of a block can run side by side.
	lag = 4
	// randomEvery is the distance between random plans in a hunt that is about workloads.
	randomEvery = 5
	// warmUp is how many seeds of a block have only random plans in other hunts.
	warmUp = 20
)

// Search chooses the plans of seeds from the results of earlier seeds.
type Search struct {
	// ground is the hunt's, with a time of recovery after each of the scenario's own faults.
	ground *plans.Ground
	budget plans.Budget
	// random returns the plan of a seed that does not learn.
	random func(seed uint64) *plans.Plan
	isOff  bool
	blocks map[uint64]*block
	// kinds returns the repertoire.
	kinds func() []option[plans.Kind]
}

// block is a search of its own.
type block struct {
	first   uint64
	targets []targetWorkload
	// dependencies are what the targets use.
	dependencies []option[dependency]
	// calm is the lesson of a run without faults, and lessons are those of the seeds. Each is nil until the run has ended.
	calm    *lesson
	lessons [BlockSize]*lesson
	// outlines are those of the first seeds, and plans has their texts.
	outlines []*plans.Outline
	plans    map[uint64]bool
	// firstTurns is the rotation of what comes first in a plan, and laterTurns that of its later episodes, which may find no room.
	firstTurns, laterTurns rotation
}

// lesson is what the search keeps of a result.
type lesson struct {
	*feedback.Record
	states []trials.State
	// satisfied names the Sometimes assertions that were true.
	satisfied []string
	// failed says that the run had a finding, and expectation is the ID of the one that it violated.
	failed      bool
	expectation string
}

// New begins a search. If isOff is set, all plans are random.
func New(g *plans.Ground, b plans.Budget, isOff bool) *Search {
	cautious := *g
	cautious.Busy = slices.Clone(g.Busy)
	for i := range cautious.Busy {
		cautious.Busy[i].To += plans.Recovery
	}
	random := func(seed uint64) *plans.Plan { return g.ForSeed(seed).RandomPlan(seed, b) }
	kinds := sync.OnceValue(func() []option[plans.Kind] { return repertoireOf(&cautious, b) })
	return &Search{ground: &cautious, budget: b, random: random, isOff: isOff, blocks: map[uint64]*block{}, kinds: kinds}
}

// BlockNumber counts from 0, and so does placeInBlock. Seed 0 is outside of all blocks.
func BlockNumber(seed uint64) uint64 { return (max(seed, 1) - 1) / BlockSize }

func placeInBlock(seed uint64) int { return int((max(seed, 1) - 1) % BlockSize) }

func (s *Search) BlockOf(seed uint64) *block {
	n := BlockNumber(seed)
	if s.blocks[n] == nil {
		s.blocks[n] = &block{
			first: n*BlockSize + 1, targets: targetsOf(s.ground, n), plans: map[uint64]bool{}, firstTurns: rotation{},
			laterTurns: rotation{},
		}
		s.blocks[n].dependencies = dependenciesOf(s.ground, s.blocks[n])
	}
	return s.blocks[n]
}

// learns reports whether the plan of a seed depends on earlier results.
func (s *Search) learns(seed uint64) bool {
	switch g := s.ground; {
	case !s.isOff && g.AimsAtServices(seed):
		return s.continuesRarest(seed)
	case s.isOff, seed == 0, g.IsAboutServices(), g.IsAimedAt(seed), g.ForSeed(seed).FaultsInPause:
		return false
	case g.IsAboutWorkloads():
		return seed%randomEvery != lag
	}
	return placeInBlock(seed) >= warmUp && seed/4%2 == 1 // Fours keep the mix of a controller's seeds.
}

// Missing returns the trials whose results the plan of a seed needs, in an order in which they can run.
func (s *Search) Missing(seed uint64) (all []trials.ID) {
	if !s.learns(seed) {
		return nil
	}
	b := s.BlockOf(seed)
	if b.calm == nil {
		all = append(all, trials.ID{Seed: b.first, Calm: true})
	}
	for i := range max(placeInBlock(seed)-lag+1, 0) {
		if b.lessons[i] == nil {
			all = append(all, trials.ID{Seed: b.first + uint64(i)})
		}
	}
	return all
}

// Learn takes the result of a trial. Only the first result of each counts.
func (s *Search) Learn(which trials.ID, r *trials.Result) {
	if which.Seed == 0 || !which.Calm && !which.Original() {
		return
	}
	b := s.BlockOf(which.Seed)
	slot := &b.lessons[placeInBlock(which.Seed)]
	if which.Calm {
		slot = &b.calm
	}
	if *slot != nil {
		return
	}
	l := &lesson{Record: r.Feedback, states: r.States, satisfied: r.Services.Satisfied, failed: r.Finding != nil || r.Invalid != ""}
	if l.Record == nil {
		l.Record = new(feedback.Record)
	}
	if r.Finding != nil && r.Finding.Class == findings.Expectation {
		l.expectation = r.Finding.Object
	}
	*slot = l
}

// Record returns the feedback of a seed's own plan. It is empty if there is none yet.
func (s *Search) Record(seed uint64) *feedback.Record {
	if l := s.BlockOf(seed).lessons[placeInBlock(seed)]; l != nil && seed > 0 {
		return l.Record
	}
	return new(feedback.Record)
}

// Calm returns the outline of a block's run without faults. The first block repeats the survey, which is the run that users see.
func (s *Search) Calm(seed uint64) *plans.Outline {
	if BlockNumber(seed) == 0 {
		return &plans.Outline{Luck: s.ground.SurveyLuck()}
	}
	return &plans.Outline{Luck: plans.Luck{Seed: s.BlockOf(seed).first}}
}

// Plan returns the plan of a seed for which nothing is missing.
func (s *Search) Plan(seed uint64) *plans.Plan {
	if !s.learns(seed) {
		return s.random(seed)
	}
	if s.ground.AimsAtServices(seed) {
		return s.continueRarest(seed)
	}
	b := s.BlockOf(seed)
	for len(b.outlines) <= placeInBlock(seed) {
		b.outlines = append(b.outlines, s.nextOutline(b))
	}
	if o := b.outlines[placeInBlock(seed)]; o != nil {
		return s.complete(o, seed)
	}
	return s.random(seed)
}

// nextOutline returns the outline of a block's next seed. It returns nil if the plan is random, and cannot be built on.
func (s *Search) nextOutline(b *block) *plans.Outline {
	seed := b.first + uint64(len(b.outlines))
	if s.ground.AimsAtServices(seed) {
		return nil
	}
	if s.learns(seed) {
		return newPlanner(s, b).choose(plans.NewDraws(seed, "search"))
	}
	p := s.random(seed)
	if o := (&plans.Outline{Luck: p.Luck, Moves: p.Moves}); p.Beyond == "" && !s.ground.ForSeed(seed).FaultsInPause && s.fits(o) {
		return o
	}
	return nil
}

// fits reports whether an outline is within the budget. For workloads, its effects must be so too.
func (s *Search) fits(o *plans.Outline) bool {
	p := o.Build(s.ground, s.budget)
	return p != nil && (!s.ground.IsAboutWorkloads() || s.ground.ExceedsInEffect(p, p.Items, s.budget) == "")
}

// hasLostHealthyNodes reports whether the control plane has failed in the run of an outline, which then says nothing about workloads.
func (s *Search) hasLostHealthyNodes(o *plans.Outline, l *lesson) bool {
	g := s.ground
	return len(l.LostNodes) > 1 && g.IsAboutWorkloads() && g.HasLostHealthyNodes(o.Build(g, s.budget).Items, l.LostUntil(feedback.Open))
}

// complete returns the plan of an outline that fits, with the kinds that every plan must have.
func (s *Search) complete(o *plans.Outline, seed uint64) *plans.Plan {
	p := o.Build(s.ground, s.budget)
	p.AddNamed(s.ground, s.budget, plans.NewDraws(seed, "named"))
	return p
}
