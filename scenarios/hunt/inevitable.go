package hunt

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports/story"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
)

const (
	// moments is at how many moments luck is changed, and luckDraws how many runs each gets.
	moments, luckDraws = 8, 30
	// Runs with real controllers take longer, and get fewer of both.
	controllerMoments, controllerLuckDraws = 4, 10
	// leastGap is the shortest time between two moments.
	leastGap = time.Second
)

// inevitability finds out when a failure became inevitable. It repeats the trial up to some moments, gives it other luck from there on,
// and counts how often it fails all the same. The moments lie where the chance changes most. end is when the trial failed; it counts,
// like the moments, from when the steps began, which is boot after the simulation's start.
func inevitability(
	ctx context.Context, r trials.Runner, t *trials.Trial, want *findings.Finding, boot, end time.Duration,
) ([]story.Chance, error) {
	var all []story.Chance
	look := func(at time.Duration) error {
		c, err := chance(ctx, r, t, want, boot+at)
		c.At = at
		all = append(all, c)
		slices.SortFunc(all, func(a, b story.Chance) int { return int(a.At - b.At) })
		return err
	}
	first := []time.Duration{0}
	if end > 2*leastGap {
		first = append(first, end/2, end-leastGap)
	}
	for _, at := range first {
		if err := look(at); err != nil {
			return nil, err
		}
	}
	for len(all) < moments && (!t.Controllers || len(all) < controllerMoments) {
		at, found := steepest(all)
		if !found {
			break
		}
		if err := look(at); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// steepest is the middle of the interval over which the chance changes most.
func steepest(all []story.Chance) (at time.Duration, found bool) {
	most := 0
	for i := 1; i < len(all); i++ {
		a, b := &all[i-1], &all[i]
		if change := max(a.Failed-b.Failed, b.Failed-a.Failed); b.At-a.At > 2*leastGap && change > most {
			most, at, found = change, (a.At+b.At)/2, true
		}
	}
	return at.Round(100 * time.Millisecond), found
}

// chance runs a trial with other luck from a moment on.
func chance(ctx context.Context, r trials.Runner, t *trials.Trial, want *findings.Finding, from time.Duration) (story.Chance, error) {
	c := story.Chance{}
	next := uint64(0)
	err := r.Run(ctx, func() *trials.Trial {
		if next == luckDraws || t.Controllers && next == controllerLuckDraws {
			return nil
		}
		next++
		forked := *t
		forked.From, forked.Luck = from, next
		return &forked
	}, func(_ *trials.Trial, result *trials.Result) {
		c.Of++
		if result.Finding.Same(want) {
			c.Failed++
		}
	})
	c.Low, c.High = interval(c.Failed, c.Of)
	return c, err
}

// interval is Wilson's score interval of a share with 95 % confidence.
func interval(k, n int) (low, high float64) {
	if n == 0 {
		return 0, 1
	}
	const z = 1.96
	p, m := float64(k)/float64(n), float64(n)
	center := (p + z*z/(2*m)) / (1 + z*z/m)
	half := z / (1 + z*z/m) * math.Sqrt(p*(1-p)/m+z*z/(4*m*m))
	return max(center-half, 0), min(center+half, 1)
}
