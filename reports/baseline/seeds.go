package baseline

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/statistics"
)

// ExtraRun asks for a run of a scenario with one more seed.
type ExtraRun struct {
	// Like is the index of a run of that scenario among the later runs that Confirm was given.
	Like int
	Seed uint64
}

// Runner makes runs, and returns their reports in the same order. A run that was cut off has nil, and the error then says why.
type Runner func([]ExtraRun) ([]*reports.Report, error)

// Confirm is Compare for a command that can run the later version. Each scenario with a suspect gets one more seed at a time, until it
// has none left or has MinSeeds. Confirm also returns the later runs, with the extra ones after those of their scenario.
//
// No scenario goes on after a run of it has failed, and none after an error.
func Confirm(before, after []*reports.Report, threshold float64, run Runner) (*Result, []*reports.Report) {
	return confirmWith(func([]*reports.Report) []*reports.Report { return before }, after, threshold, run)
}

// confirmWith is Confirm with a function that returns the earlier runs for the later ones.
func confirmWith(
	before func(later []*reports.Report) []*reports.Report, after []*reports.Report, threshold float64, run Runner,
) (*Result, []*reports.Report) {
	first := Compare(before(after), after, threshold)
	result, all := first, slices.Clone(after)
	var stopped error
	for range MinSeeds - 1 {
		wanted := result.nextRuns(after)
		if len(wanted) == 0 || stopped != nil {
			break
		}
		var extra []*reports.Report
		extra, stopped = run(wanted)
		for _, r := range extra {
			if r != nil {
				r.Extra = true
				all = insertRun(all, r)
			}
		}
		result = Compare(before(all), all, threshold)
	}
	for i, s := range result.Scenarios { // Extra runs do not change the list of scenarios.
		for _, r := range s.later[len(first.Scenarios[i].later):] {
			s.extra, s.suspected = append(s.extra, r.Seed), first.Scenarios[i].suspects()
		}
		switch failed := s.firstFailed(); {
		case !s.needsSeeds():
		case failed != nil && (failed.Partial == "" || stopped == nil):
			s.unsettled = "the run with " + seedList([]uint64{failed.Seed}) + " did not hold"
		default:
			s.unsettled = cmp.Or(stopped, errNoReport).Error()
		}
	}
	return result, all
}

var errNoReport = errors.New("a run has no report")

// insertRun adds a run after the last one of its scenario.
func insertRun(all []*reports.Report, run *reports.Report) []*reports.Report {
	for i, r := range slices.Backward(all) {
		if r.Scenario.Name == run.Scenario.Name && r.Scenario.File == run.Scenario.File {
			return slices.Insert(all, i+1, run)
		}
	}
	return append(all, run)
}

// nextRuns returns a run for each scenario that needs another seed.
func (r *Result) nextRuns(asked []*reports.Report) (all []ExtraRun) {
	for _, s := range r.Scenarios {
		if s.needsSeeds() && s.firstFailed() == nil {
			all = append(all, ExtraRun{slices.Index(asked, s.later[0]), s.nextSeed()})
		}
	}
	return all
}

// needsSeeds reports whether more seeds of the later version would decide about a suspect.
func (s *Scenario) needsSeeds() bool { return len(s.tried) < MinSeeds && len(s.suspects()) > 0 }

// firstFailed returns the first later run that has not held, or nil.
func (s *Scenario) firstFailed() *reports.Report {
	if i := slices.IndexFunc(s.later, func(r *reports.Report) bool { return !r.Held() }); i >= 0 {
		return s.later[i]
	}
	return nil
}

// nextSeed prefers a seed that held in the baseline, because runs of one seed differ least. Otherwise it is the lowest unused one.
func (s *Scenario) nextSeed() uint64 {
	for _, r := range s.references() {
		if find(s.later, r.Seed) == nil {
			return r.Seed
		}
	}
	seed := uint64(1)
	for find(s.earlier, seed) != nil || find(s.later, seed) != nil {
		seed++
	}
	return seed
}

// references returns the baseline's runs with which a later one can be compared.
func (s *Scenario) references() []*reports.Report {
	runs, _ := uniqueSeeds(s.earlier)
	return slices.DeleteFunc(runs, func(r *reports.Report) bool { return !r.Held() || r.Mode != s.later[0].Mode })
}

// unpaired is a metric in a later run whose seed the baseline lacks. before is the baseline's median.
type unpaired struct{ before, after, comparable float64 }

// addUnpairedRuns fills up a table of too few pairs with the later runs whose seeds the baseline lacks.
func (s *Scenario) addUnpairedRuns(t *table) {
	s.tried = slices.Clone(s.Seeds)
	for _, run := range s.later {
		if !t.lacksSeeds() || !run.Held() || slices.Contains(s.tried, run.Seed) || find(s.earlier, run.Seed) != nil {
			continue
		}
		var pairs []pair
		for _, r := range s.references() {
			pairs = append(pairs, pair{r, run})
		}
		t.addUnpaired(valuesOf(pairs))
		s.tried = append(s.tried, run.Seed)
	}
}

// lacksSeeds reports whether there are pairs, but too few seeds for a verdict.
func (t *table) lacksSeeds() bool { return t.tried > 0 && t.tried < MinSeeds }

// addUnpaired adds a later run whose seed the baseline lacks. against pairs it with each run of the baseline.
func (t *table) addUnpaired(against *table) {
	if t.worst != nil {
		t.worst.addUnpaired(against.worst)
	}
	for _, m := range against.bounded {
		t.bounded = appendMetric(t.bounded, m)
	}
	t.tried++
	for _, v := range t.all {
		if u := against.index[v.Name]; u != nil {
			median := statistics.Median
			v.unpaired = append(v.unpaired, unpaired{median(u.before), median(u.after), median(u.comparable)})
			v.growth = cmp.Or(v.growth, u.growth)
		}
	}
}

// withUnpaired returns the values of all seeds. Its seeds list only those of the pairs.
func (v *values) withUnpaired() *values {
	all := &values{Metric: v.Metric, seeds: v.seeds, before: slices.Clone(v.before), after: slices.Clone(v.after)}
	for _, u := range v.unpaired {
		all.before, all.after = append(all.before, u.before), append(all.after, u.after)
	}
	return all
}

// mostLuck is the factor from which on a change is never put down to a lucky baseline.
const mostLuck = 10

// mayBeLuck reports whether seeds that are all worse may only be so because the baseline's few seeds were lucky. One run is the best of
// nine equal ones in one of nine cases, and a comparison has dozens of metrics. So the best later seed must be further from the baseline
// than from the median of the later seeds. Each further pair makes luck less likely, and divides that margin.
//
// Distances are factors, so that a baseline of zero is never lucky. The median keeps one very bad seed from excusing the others.
func (v *values) mayBeLuck(pairs int) bool {
	distances := make([]float64, len(v.before))
	isRate := v.isSuccessRate()
	for i, before := range v.before {
		ratio := v.after[i] / before
		if isRate {
			ratio = (1 - v.after[i]) / (1 - before)
		}
		if !(ratio >= 0) { // The sign has changed.
			return false
		}
		distances[i] = math.Abs(math.Log(ratio))
	}
	best, median := slices.Min(distances), statistics.Median(distances)
	return median < math.Log(mostLuck) && best < (median-best)/float64(pairs)
}
