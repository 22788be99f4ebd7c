package tune

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/statistics"
)

// The numbers of seeds of the search, of the finalists including those, and of the confirmation.
const searchSeeds, finalSeeds, confirmationSeeds = 3, 8, 12

// finalists is the number of candidates that run on finalSeeds.
const finalists = 4

// reserved are the runs of the stages after the search: those of the finalists and today's, and those of the winner, today's and the cluster as
// it was imported.
const reserved = (finalists+1)*(finalSeeds-searchSeeds) + 3*confirmationSeeds

// maxGenerations ends a search that keeps finding points that it has tried.
const maxGenerations = 200

// candidate is a scoring with its runs, in the order of their seeds.
type candidate struct {
	scoring Scoring
	point   []float64
	runs    []comparison.Run
	// The fields below follow from the runs. cost is the mean of the goal, negated if higher values are better.
	failed int
	checks []Check
	excess float64
	cost   float64
}

func (c *candidate) feasible() bool { return c.failed == 0 && c.excess == 0 }

// judge computes what follows from a candidate's runs.
func (s *search) judge(c *candidate) {
	c.failed, c.checks, c.excess, c.cost = 0, nil, 0, math.Inf(1)
	for i := range c.runs {
		if len(c.runs[i].Findings) > 0 || valuesOf(c.runs[i:i+1], &s.goal) == nil {
			c.failed++
		}
	}
	for i := range s.constraints {
		check := s.constraints[i].check(c.runs, s.today.runs[:len(c.runs)])
		c.checks, c.excess = append(c.checks, check), c.excess+check.Excess
	}
	for _, check := range s.falseGains(c.runs, s.today.runs[:len(c.runs)]) {
		c.checks, c.excess = append(c.checks, check), c.excess+check.Excess
	}
	if values := valuesOf(c.runs, &s.goal); values != nil {
		precision := math.Pow10(s.goal.Digits + 2)
		if c.cost = math.Round(statistics.Mean(values)*precision) / precision; s.goal.Better == catalogue.Higher {
			c.cost = -c.cost
		}
	}
}

// falseGains returns a failed check if runs leave more work undone than today's, and one if they are ahead only because they take longer.
func (s *search) falseGains(runs, today []comparison.Run) (failed []Check) {
	guard := constraint{text: s.goal.Guard + "<=today", metric: comparison.Metric{Name: s.goal.Guard}, factor: 1}
	if check := guard.check(runs, today); !check.Held && valuesOf(today, &guard.metric) != nil {
		failed = append(failed, check)
	}
	length := &comparison.Metric{Name: s.goal.Over}
	own, ownTime, other, otherTime := valuesOf(runs, &s.goal), valuesOf(runs, length), valuesOf(today, &s.goal), valuesOf(today, length)
	check := Check{Constraint: "the rule that a longer run is no gain", Seeds: len(runs), Within: len(runs), Excess: 1}
	for i := range min(len(own), len(ownTime), len(other), len(otherTime)) {
		if s.goal.Diluted(own[i], ownTime[i], other[i], otherTime[i]) {
			check.Within--
		}
	}
	if 2*check.Within < check.Seeds {
		failed = append(failed, check)
	}
	return failed
}

// ranked returns candidates with equally many runs, best first. Of equal ones, the one that was tried first comes first, so that a usual
// configuration is preferred to an unusual one that is no better.
func ranked(all []*candidate) []*candidate {
	return slices.SortedStableFunc(slices.Values(all), func(a, b *candidate) int {
		return cmp.Or(cmp.Compare(a.failed, b.failed), cmp.Compare(a.excess, b.excess), cmp.Compare(a.cost, b.cost))
	})
}

// explore tries the usual configurations, and then those of the optimiser until the budget is used up.
func (s *search) explore(ctx context.Context) error {
	if err := s.try(ctx, s.space.usual()); err != nil {
		return err
	}
	start := ranked(s.tried[1:])[0].point
	for generation := 0; generation < maxGenerations && s.room() > 0; generation++ {
		order := ranked(s.tried)
		points := nextGeneration(start, s.Seed, generation, func(x []float64) float64 {
			return float64(slices.Index(order, s.byScoring[s.space.scoring(x).String()]))
		})
		if len(points) == 0 {
			break
		}
		if err := s.try(ctx, points); err != nil {
			return err
		}
	}
	return nil
}

// room is the number of further candidates that the budget allows.
func (s *search) room() int { return (s.Budget-reserved)/searchSeeds - len(s.tried) }

// try runs the scorings of points that were not tried before.
func (s *search) try(ctx context.Context, points [][]float64) error {
	first := len(s.tried)
	for _, x := range points {
		c := &candidate{scoring: s.space.scoring(x), point: x}
		if key := c.scoring.String(); s.byScoring[key] == nil && s.room() > 0 {
			s.byScoring[key], s.tried = c, append(s.tried, c)
		}
	}
	return s.measure(ctx, s.tried[first:], 0, searchSeeds)
}

// promising returns the candidates that keep the constraints and are ahead of today's, best first.
func (s *search) promising(all []*candidate) []*candidate {
	return slices.DeleteFunc(ranked(all), func(c *candidate) bool { return !c.feasible() || c.cost >= s.today.cost })
}

// choose returns the winner, or nil.
func (s *search) choose(ctx context.Context) (*candidate, error) {
	best := s.promising(s.tried)
	if best = best[:min(len(best), finalists)]; len(best) == 0 {
		return nil, nil
	}
	if err := s.measure(ctx, append([]*candidate{s.today}, best...), searchSeeds, finalSeeds); err != nil {
		return nil, err
	}
	if best = s.promising(best); len(best) == 0 {
		return nil, nil
	}
	return best[0], nil
}
