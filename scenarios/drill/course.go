package drill

import (
	"math"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/drill/internal/transition"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
	"github.com/fauxkube/fauxkube/sim"
)

// course is what happened to a workload in a trial, over time.
type course struct {
	// Serving has the number of replicas that serve, from each time on.
	Serving []sample `json:"serving"`
	// Lost has the number of requests that were lost until each time. It grows evenly in between.
	Lost []sample `json:"lost,omitempty"`
}

// sample is a count at a time since the beginning of a trial.
type sample struct {
	Seconds float64 `json:"t"`
	Count   float64 `json:"n"`
}

// courseID names the course of a workload in a trial.
type courseID struct {
	trialID
	workload string
}

func courseOf(o *Outcome, workload string) courseID {
	return courseID{trialID{o.Trial, o.Target}, workload}
}

// mostSamples limits each list of a course.
const mostSamples = 120

func newSample(at time.Duration, count float64) sample {
	return sample{Seconds: at.Round(time.Millisecond).Seconds(), Count: count}
}

// course returns the course of a workload in the trial. lost is the total of its lost requests.
func (a *attempt) course(workload, lost int) *course {
	t := a.tracker
	stretches := a.meter.Stretches(t.inventory.workloads[workload].ref)
	return &course{Serving: thinned(t.standings[workload].serving), Lost: lostOverTime(stretches, t.began, lost)}
}

// thinned returns at most mostSamples of the samples. It keeps the first, the last, and the extremes of those in between.
func thinned(all []sample) []sample {
	if len(all) <= mostSamples {
		return slices.Clone(all)
	}
	const groups = mostSamples/2 - 1
	kept, inner := []sample{all[0]}, all[1:len(all)-1]
	for group := range slices.Chunk(inner, (len(inner)+groups-1)/groups) {
		low, high := 0, 0
		for i, s := range group {
			if s.Count < group[low].Count {
				low = i
			}
			if s.Count > group[high].Count {
				high = i
			}
		}
		kept = append(kept, group[min(low, high)], group[max(low, high)])
	}
	return append(kept, all[len(all)-1])
}

// lostOverTime adds up the stretches at each of their ends. The sum is scaled to the total, in which each loss is rounded up.
func lostOverTime(stretches []clients.Stretch, began time.Duration, total int) (all []sample) {
	if total == 0 || len(stretches) == 0 {
		return nil
	}
	lostUntil := func(t sim.Time) (sum float64) {
		for _, s := range stretches {
			sum += s.LostUntil(t)
		}
		return sum
	}
	times := endsOf(stretches)
	scale := float64(total) / lostUntil(times[len(times)-1])
	for _, t := range times {
		all = append(all, newSample(t.Duration()-began, math.Round(10*scale*lostUntil(t))/10))
	}
	return all
}

// endsOf returns the times at which stretches begin or end, in order. Of too many, it returns evenly chosen ones, with the first and last.
func endsOf(stretches []clients.Stretch) (times []sim.Time) {
	for _, s := range stretches {
		times = append(times, s.From, s.To)
	}
	slices.Sort(times)
	times = slices.Compact(times)
	if len(times) <= mostSamples {
		return times
	}
	chosen := make([]sim.Time, mostSamples)
	for i := range chosen {
		chosen[i] = times[i*(len(times)-1)/(mostSamples-1)]
	}
	return chosen
}

// courseOfGap returns a course whose Serving counts the endpoints of a Service.
func courseOfGap(gap transition.Gap) *course {
	var all []sample
	for _, e := range gap.Endpoints {
		all = append(all, newSample(e.At, float64(e.Count)))
	}
	return &course{Serving: thinned(all)}
}
