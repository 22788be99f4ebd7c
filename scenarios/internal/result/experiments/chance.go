package experiments

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/result/suspects"
)

// trial runs the experiments for one finding, and tells their effects from chance.
type trial struct {
	check
	lab *lab
	// seen has the experiments that were looked at.
	seen map[experimentKey]bool
	// failing are the further worlds in which the unchanged scenario fails, and passing counts those in which it does not.
	failing    []world
	passing    int
	controlled bool
	race       *reports.Race
}

// nudges is how often the unchanged scenario is repeated with delays, and raceSeeds with how many seeds a race is run.
const (
	nudges    = 2
	raceSeeds = 8
)

// run returns the effects of experiments.
func (t *trial) run(all ...experiment) (effects []effect) {
	t.lab.run(all...)
	for _, e := range all {
		result := t.lab.results[e.key()]
		if result != nil {
			t.seen[e.key()] = true
		}
		effects = append(effects, t.effectIn(result))
	}
	return effects
}

// try returns the effect of taking away each of some groups.
func (t *trial) try(all ...group) []effect {
	var experiments []experiment
	for _, g := range all {
		experiments = append(experiments, experiment{group: g})
	}
	return t.run(experiments...)
}

// resultOf returns the run without a group, or nil if it was not made.
func (t *trial) resultOf(g group) *reports.Report { return t.lab.results[experiment{group: g}.key()] }

// control finds out, once, whether the failure is a race.
func (t *trial) control() {
	if t.controlled {
		return
	}
	t.controlled = true
	var delayed, otherSeeds []experiment
	for i := range min(nudges, (t.lab.affordable()+1)/2) {
		delayed = append(delayed, experiment{world: world{nudge: i + 1}})
	}
	if _, passed := t.count(delayed); passed == 0 {
		return
	}
	for i := range uint64(raceSeeds - 1) {
		otherSeeds = append(otherSeeds, experiment{world: world{seedOffset: i + 1}})
	}
	failed, passed := t.count(otherSeeds)
	t.race = &reports.Race{Failed: 1 + failed, Seeds: 1 + failed + passed}
}

// count runs the unchanged scenario in other worlds.
func (t *trial) count(all []experiment) (failed, passed int) {
	for i, effect := range t.run(all...) {
		switch effect {
		case remains, better:
			failed++
			t.failing = append(t.failing, all[i].world)
		case gone:
			passed++
		}
	}
	t.passing += passed
	return failed, passed
}

// confirms reports whether taking a group away has an effect, and not only by chance.
func (t *trial) confirms(g group, least effect) bool {
	if t.try(g)[0] < least {
		return false
	}
	isBlamed := !slices.ContainsFunc(g, func(s *suspects.Suspect) bool { return s.Rank != suspects.Blamed })
	t.control()
	needed := t.repetitions(isBlamed)
	if needed > len(t.failing) {
		return false
	}
	var again []experiment
	for _, w := range t.failing[:needed] {
		again = append(again, experiment{g, w})
	}
	return !slices.ContainsFunc(t.run(again...), func(e effect) bool { return e < least })
}

// repetitions returns in how many further worlds a change must have its effect. The record is a second witness for what it blames.
func (t *trial) repetitions(isBlamed bool) int {
	switch {
	case t.race == nil && isBlamed:
		return 0
	case t.race == nil:
		return 1
	case isBlamed:
		return max(min(len(t.failing), 2), 1)
	}
	const mostChance = 0.02 // that a harmless change passes each time
	passes := float64(t.passing) / float64(1+len(t.failing)+t.passing)
	needed := 0
	for chance := passes; chance > mostChance; chance *= passes {
		needed++
	}
	return needed
}
