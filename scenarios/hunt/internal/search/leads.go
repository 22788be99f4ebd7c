package search

import (
	"cmp"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
	"github.com/fauxkube/fauxkube/scenarios/observe/feedback"
)

// lead is a promising run, with the gauge that makes it so. The gauge is empty for a run that has reached rare states.
type lead struct {
	*parent
	gauge feedback.Gauge
}

// causes returns a copy of the moves, without those that came after the harm.
func (l *lead) causes() []plans.Move {
	return slices.DeleteFunc(slices.Clone(l.Moves), func(m plans.Move) bool {
		return l.gauge.When != (feedback.Span{}) && m.At > l.gauge.When.To
	})
}

// The weights of the reasons for building on a run.
const forMargin, forStrain, forStates = 12, 6, 2

func isMargin(g *feedback.Gauge) bool { return g.Expectation != "" }

func isStrain(g *feedback.Gauge) bool { return g.Expectation == "" }

// chooseLead returns a run that came closest to violating an expectation, strained a workload most, or reached the rarest states.
// It returns nil if there is no parent.
func (pl *planner) chooseLead(d plans.Draws) *lead {
	margins, strains := pl.closerGauges(isMargin), pl.closerGauges(isStrain)
	reasons := []option[[]option[string]]{
		{margins, "margin", forMargin * min(len(margins), 1)},
		{strains, "strain", forStrain * min(len(strains), 1)},
		{nil, "states", forStates},
	}
	if !pl.ground.IsAboutWorkloads() {
		reasons[2].weight = forMargin + forStrain
	}
	gauges, _ := takeTurn(pl.rotation, d, "reason", reasons)
	ranked := pl.byRarity()
	if name, ok := takeTurn(pl.rotation, d, "gauge", gauges); ok {
		ranked = pl.byGauge(name)
	}
	var options []option[*lead]
	for i, weight := range []int{8, 4, 2, 1}[:min(len(ranked), 4)] {
		options = append(options, option[*lead]{ranked[i], ranked[i].name, weight})
	}
	chosen, _ := takeTurn(pl.rotation, d, "parent", options)
	return chosen
}

// isCloser reports whether a gauge is worse than without faults.
func (pl *planner) isCloser(g *feedback.Gauge) bool {
	calm := pl.calm.Gauge(g.Name)
	return calm != nil && g.Value > calm.Value
}

// closerGauges returns the names of those gauges that a parent has made worse, other than of expectations that have failed.
func (pl *planner) closerGauges(wanted func(*feedback.Gauge) bool) (all []option[string]) {
	for _, p := range pl.parents {
		for i := range p.Gauges {
			g := &p.Gauges[i]
			known := slices.ContainsFunc(all, func(o option[string]) bool { return o.name == g.Name })
			if !known && wanted(g) && pl.isCloser(g) && (isStrain(g) || !slices.Contains(pl.violated, g.Expectation)) {
				all = append(all, option[string]{g.Name, g.Name, weightOf(g)})
			}
		}
	}
	return all
}

// weightOf prefers the load, which combines a workload's strain with the demand.
func weightOf(g *feedback.Gauge) int {
	if g.IsLoad {
		return 8
	}
	return 1
}

// byGauge returns the parents that have made a gauge worse: by its value, and then with few moves before many.
func (pl *planner) byGauge(name string) (all []*lead) {
	for _, p := range pl.parents {
		if g := p.Gauge(name); g != nil && pl.isCloser(g) {
			all = append(all, &lead{p, *g})
		}
	}
	slices.SortStableFunc(all, func(a, b *lead) int {
		return cmp.Or(cmp.Compare(b.gauge.Value, a.gauge.Value), len(a.causes())-len(b.causes()),
			cmp.Compare(b.gauge.Lasted, a.gauge.Lasted))
	})
	return all
}

// byRarity returns the parents, first those with most states that few others have reached.
func (pl *planner) byRarity() (all []*lead) {
	runs, score := map[trials.State]int{}, map[*parent]int{}
	for _, p := range pl.parents {
		for _, s := range p.states {
			runs[s]++
		}
	}
	for _, p := range pl.parents {
		for _, s := range p.states {
			score[p] += 1000 / (runs[s] * runs[s])
		}
		all = append(all, &lead{parent: p})
	}
	slices.SortStableFunc(all, func(a, b *lead) int { return score[b.parent] - score[a.parent] })
	return all
}

// harm returns when a lead was at its worst. If its gauge does not say that, another one does that is worse than without faults.
func (pl *planner) harm(l *lead, d plans.Draws) feedback.Span {
	if l.gauge.When != (feedback.Span{}) {
		return l.gauge.When
	}
	var options []option[feedback.Span]
	for _, g := range l.Gauges {
		o := option[feedback.Span]{value: g.When, weight: 1}
		if g.Workload == l.gauge.Workload { // For the margin of a finally, those are the gauges of requests.
			o.weight = 12
		}
		if g.When != (feedback.Span{}) && pl.isCloser(&g) {
			options = append(options, o)
		}
	}
	if when, ok := pickWeighted(d, "harm", options); ok {
		return when
	}
	m := plans.Pick(d, "move", l.Moves...)
	return feedback.Span{From: m.At, To: m.At + max(m.Lasts, time.Second)}
}
