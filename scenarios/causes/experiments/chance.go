package experiments

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/suspects"
)

// controls has what became of the unchanged scenario in other worlds.
type controls struct{ failing, passing []world }

// worlds are those of the controls, in the order in which they are tried. Other seeds also give faults other victims, as a change of
// a manifest can.
var worlds = []world{
	{seedOffset: 1}, {nudge: 1}, {seedOffset: 2}, {nudge: 2},
	{seedOffset: 3}, {seedOffset: 4}, {seedOffset: 5}, {seedOffset: 6}, {seedOffset: 7},
}

// The numbers of controls for a suspect that the record blames, and for another one.
const (
	controlsIfBlamed = 2
	controlsIfNot    = 3
)

func (w world) isNudged() bool { return w.nudge > 0 }

// race returns nil unless a small delay has removed the failure.
func (c controls) race() *reports.Race {
	if !slices.ContainsFunc(c.passing, world.isNudged) {
		return nil
	}
	seeds := func(all []world) int { return len(slices.DeleteFunc(slices.Clone(all), world.isNudged)) }
	failed := 1 + seeds(c.failing)
	return &reports.Race{Failed: failed, Seeds: failed + seeds(c.passing)}
}

// repetitions returns in how many further worlds a change must have its effect. What the record blames needs fewer.
func (c controls) repetitions(isBlamed bool) int {
	usual := min(len(c.failing), 2)
	switch {
	case isBlamed && len(c.passing) == 0:
		return 0
	case isBlamed && c.race() == nil:
		return min(usual, 1)
	case isBlamed, len(c.passing) == 0:
		return max(usual, 1)
	}
	const mostChance = 0.005                                                       // that a harmless change passes each time
	passes := float64(len(c.passing)+1) / float64(len(c.failing)+len(c.passing)+2) // Laplace's estimate
	needed := 0
	for chance := passes; chance > mostChance; chance *= passes {
		needed++
	}
	return max(needed, usual)
}

// control runs the unchanged scenario in a number of worlds, and in all if it passes in one. It takes at most half of the budget.
func (t *trial) control(n int) {
	t.controlIn(worlds[:n])
	if len(t.controls.passing) > 0 {
		t.controlIn(worlds)
	}
}

func (t *trial) controlIn(some []world) {
	var open []experiment
	for _, w := range some {
		if e := (experiment{world: w}); !t.seen[e.key()] && (t.lab.has(e) || 2*len(open) < t.lab.affordable()) {
			open = append(open, e)
		}
	}
	for i, effect := range t.run(open...) {
		switch effect {
		case remains, better:
			t.controls.failing = append(t.controls.failing, open[i].world)
		case gone:
			t.controls.passing = append(t.controls.passing, open[i].world)
		}
	}
}

// confirms reports whether taking a group away has an effect, and not only by chance.
func (t *trial) confirms(g group, least effect) bool {
	if t.try(g)[0] < least {
		return false
	}
	isBlamed := !slices.ContainsFunc(g, func(s *suspects.Suspect) bool { return s.Rank != suspects.Blamed })
	if isBlamed {
		t.control(controlsIfBlamed)
	} else {
		t.control(controlsIfNot)
	}
	needed := t.controls.repetitions(isBlamed)
	if max(needed, 1) > len(t.controls.failing) { // Without a control that fails, any change might have had the effect.
		return false
	}
	var again []experiment
	for _, w := range t.controls.failing[:needed] {
		again = append(again, experiment{g, w})
	}
	return !slices.ContainsFunc(t.run(again...), func(e effect) bool { return e < least })
}
