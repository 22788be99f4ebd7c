package jobs

import (
	"cmp"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/sim"
)

// JitterPercent is the most by which a seed changes a duration. It must be enough to change the order in which jobs end, because that
// order decides the placements that follow.
const JitterPercent = 10

const (
	purposeOrder sim.Purpose = iota
	purposeWindow
	purposeDuration
	purposeDelay
)

// Variation says how seeds change a table.
type Variation struct {
	// Window is the number of consecutive jobs that are drawn.
	Window int
	// Pace divides the submit times, and Delay is the most that is then added to them.
	Pace  float64
	Delay time.Duration
}

// Delay returns Variation.Delay for jobs that come within a span. It reorders neighbours, but stays short beside a typical job, so that
// bursts remain bursts.
func Delay(all []Job, span time.Duration) time.Duration {
	return min(span/time.Duration(len(all)), medianDuration(all)*JitterPercent/100).Round(time.Millisecond)
}

func medianDuration(all []Job) time.Duration {
	durations := make([]time.Duration, len(all))
	for i := range all {
		durations[i] = all[i].Duration
	}
	slices.Sort(durations)
	return durations[len(all)/2]
}

// Draw returns a varied copy of jobs.
func (v Variation) Draw(table []Job, draws *sim.Stream) []Job {
	from := table[draws.Int63n(purposeWindow, int64(len(table)-v.Window+1)):][:v.Window]
	submits, order := make([]time.Duration, len(from)), draws.Permutation(purposeOrder, len(from))
	for i := range from {
		submits[i] = time.Duration(float64(from[i].Submit)/v.Pace) + time.Duration(draws.Int63n(purposeDelay, int64(v.Delay)+1))
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(submits[a], submits[b]) })
	all := make([]Job, len(from))
	for i, k := range order {
		const whole, most = 1_000_000, JitterPercent * 10_000
		factor := float64(whole-most+draws.Int63n(purposeDuration, 2*most+1)) / whole
		scaled := func(d time.Duration) time.Duration { return time.Duration(float64(d) * factor).Round(time.Millisecond) }
		j := from[k]
		// An estimate stays as good or bad as it was.
		j.Submit, j.Duration, j.Estimate = (submits[k] - submits[order[0]]).Round(time.Millisecond), scaled(j.Duration), scaled(j.Estimate)
		all[i] = j
	}
	return all
}
