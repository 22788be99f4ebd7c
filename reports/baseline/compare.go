package baseline

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// DefaultThreshold is the fraction of its baseline value by which a metric may get worse.
const DefaultThreshold = .1

// Result is the comparison of runs with a baseline.
type Result struct {
	Threshold float64
	Scenarios []*Scenario
	// Problems are reasons why nothing could be compared. Each fails the comparison.
	Problems []string
	// OtherCosts has a sentence for each cost table that is not the baseline's. Every output begins with them.
	OtherCosts []string
	// Host says in a sentence how the simulation's cost on the host has changed.
	Host string
}

// Scenario is the comparison of one scenario.
type Scenario struct {
	Name string
	// Seeds are those that were compared.
	Seeds []uint64
	// Problems are failures other than regressions of a metric, such as a run that held only in the baseline.
	Problems []string
	Notes    []string
	// Changes are the metrics that differ, the worst first, and Equal are the names of those that do not.
	Changes []*Change
	Equal   []string
	// broke says that a run failed that held in the baseline.
	broke bool
	// figures are all figures that differ, whether or not a metric is derived from them.
	figures []figureChange
	// findings and notes are Problems and Notes with their codes.
	findings []*reports.Tallied
	notes    []reports.Note
}

// Change is the difference of a metric. Before and After are medians. Difference is the median change on the same seed, and Low and
// High are the limits of its 95 % confidence interval.
type Change struct {
	Metric
	Before, After         float64
	Difference, Low, High float64
	// Seeds is the number of seeds compared. If only outliers are worse, Some lists their seeds, and the values describe them.
	Seeds int
	Some  []uint64
	// Regression says that the metric is worse, according to the rules in the package's documentation. Clear says that it
	// has changed by more than the threshold and more than by chance, for better or worse.
	Regression, Clear bool
	// doubtful says that the median is worse by more than the threshold, but that too few seeds agree.
	doubtful bool
	// successRate says that the distance to 1 was compared. A share of the rate itself would say little.
	successRate bool
	// Since is the step since which the metric is worse, or "".
	Since      string
	sinceTitle string
	// bound is the value from which on the change counts.
	bound float64
}

// pair is two runs with the same seed.
type pair struct{ before, after *reports.Report }

// acceptSlowerStages accepts slower stages if pods start faster overall. For example, faster scheduling makes more
// pods pull images at the same time.
func (s *Scenario) acceptSlowerStages() {
	shorter := false
	for _, c := range s.Changes {
		if c.total == podStartup && c.Regression {
			return
		}
		shorter = shorter || c.total == podStartup && c.Clear
	}
	for _, c := range s.Changes {
		if shorter && c.part {
			c.Regression = false
		}
	}
}

// edited reports whether the scenario itself has changed.
func (p pair) edited() bool {
	return p.before.Scenario.Hash != p.after.Scenario.Hash || !slices.Equal(p.before.Cluster.Settings, p.after.Cluster.Settings)
}

// sameInputs reports whether scenario, manifests and settings are known to be unchanged. The code of a real controller is an input too,
// and nothing is known about it. So are the definitions of the figures.
func (p pair) sameInputs() bool {
	if p.before.Repeating != nil || p.after.Repeating != nil || p.before.Definitions != p.after.Definitions {
		return false
	}
	inputs := p.before.Scenario.Inputs
	return inputs != "" && inputs == p.after.Scenario.Inputs && slices.Equal(p.before.Cluster.Settings, p.after.Cluster.Settings)
}

// Compare compares runs with earlier ones. threshold is a share, such as 0.1.
func Compare(before, after []*reports.Report, threshold float64) *Result {
	result := &Result{Threshold: threshold}
	names := ambiguous(before, after)
	earlier, later := byScenario(before, names), byScenario(after, names)
	earlier.rename(later)
	var compared []pair
	for _, name := range later.names {
		s := &Scenario{Name: name}
		result.Scenarios = append(result.Scenarios, s)
		if earlier.runs[name] == nil {
			if others := earlier.unmatched(later.plain[name], later); len(others) > 0 {
				s.problem(codeNotComparable, nil, "was not compared: the baseline has the name from another file, as "+strings.Join(others, ", "))
				continue
			}
			s.note(reports.Skipped, codeScenarioNotCompared, "not in the baseline, and not compared")
			continue
		}
		result.compareCostTables(earlier.runs[name], later.runs[name])
		pairs := s.match(earlier.runs[name], later.runs[name])
		s.compare(pairs, threshold)
		compared = append(compared, pairs...)
	}
	for _, name := range earlier.names {
		if later.runs[name] == nil {
			s := &Scenario{Name: name}
			s.note(reports.Skipped, codeScenarioNotCompared, "only in the baseline, and not compared")
			result.Scenarios = append(result.Scenarios, s)
		}
	}
	if len(compared) == 0 {
		result.Problems = append(result.Problems, "nothing was compared: no run that held has a counterpart of the same scenario and seed that held")
	}
	result.Host = host(compared)
	return result
}

// Regressed reports whether anything is worse, or could not be compared although it should.
func (r *Result) Regressed() bool { return len(r.Regressions()) > 0 }

// of returns the comparison of a run's scenario, or nil.
func (r *Result) of(run *reports.Report) *Scenario {
	if r == nil {
		return nil
	}
	for _, s := range r.Scenarios {
		if s.Name == run.Scenario.Name || s.Name == nameWithFile(run) {
			return s
		}
	}
	return nil
}

// Worse describes the worst regression of a run's scenario, or returns "".
func (r *Result) Worse(run *reports.Report) string {
	s := r.of(run)
	if s == nil || len(s.Problems)+len(s.worse()) == 0 {
		return ""
	}
	if worse := s.worse(); len(worse) > 0 {
		return worse[0].sentence()
	}
	return s.Name + " " + s.Problems[0]
}

// Change says in a few words how a metric of a run's scenario has changed. It returns "" if the metric was not compared.
func (r *Result) Change(run *reports.Report, metric string) string {
	s := r.of(run)
	if s == nil {
		return ""
	}
	if slices.Contains(s.Equal, metric) {
		return "no change"
	}
	for _, c := range s.Changes {
		if c.Name == metric {
			return c.text()
		}
	}
	return ""
}

// uniqueSeeds keeps one run per seed, preferring a failed one, and also returns the duplicate seeds.
func uniqueSeeds(runs []*reports.Report) (kept []*reports.Report, again []uint64) {
	for _, r := range runs {
		i := slices.IndexFunc(kept, func(k *reports.Report) bool { return k.Seed == r.Seed })
		if i < 0 {
			kept = append(kept, r)
			continue
		}
		if !slices.Contains(again, r.Seed) {
			again = append(again, r.Seed)
		}
		if kept[i].Held() && !r.Held() {
			kept[i] = r
		}
	}
	return kept, again
}

// match pairs runs by seed, and reports those that cannot be compared.
func (s *Scenario) match(before, after []*reports.Report) (pairs []pair) {
	var missing, added, failed, broke, worse []uint64
	var finding, further string
	before, twiceBefore := uniqueSeeds(before)
	after, twice := uniqueSeeds(after)
	for _, r := range before {
		if find(after, r.Seed) == nil {
			missing = append(missing, r.Seed)
		}
	}
	for _, r := range after {
		b := find(before, r.Seed)
		switch {
		case b == nil:
			added = append(added, r.Seed)
		case b.Mode != r.Mode:
			s.problem(codeNotComparable, []uint64{r.Seed}, fmt.Sprintf("cannot be compared with seed %d: the mode is %s, and was %s", r.Seed, r.Mode, b.Mode))
		case !b.Held():
			failed = append(failed, r.Seed)
			if f := newFailure(b, r); f != nil {
				worse, further = append(worse, r.Seed), cmp.Or(further, describe(r.AnswerTo(f)))
			}
		case !r.Held():
			if broke = append(broke, r.Seed); len(broke) == 1 {
				finding = describe(r.Answer())
			}
		default:
			pairs = append(pairs, pair{b, r})
			s.Seeds = append(s.Seeds, r.Seed)
		}
	}
	s.broke = len(broke)+len(worse) > 0
	if len(broke) > 0 {
		s.problem(codeFailedNow, broke, fmt.Sprintf("failed with %s, but held in the baseline: %s", seedList(broke), finding))
	}
	if len(worse) > 0 {
		s.problem(codeNewFailure, worse, fmt.Sprintf("has a finding with %s that the baseline lacks: %s", seedList(worse), further))
	}
	for _, note := range []struct {
		seeds []uint64
		code  reports.Code
		text  string
	}{
		{missing, codeSeedsNotRun, "only the baseline has"},
		{added, codeSeedsNotInBaseline, "the baseline lacks"},
		{failed, codeFailedInBaseline, "failed in the baseline, and not compared:"},
		{twiceBefore, codeSeedsTwiceInBaseline, "counted once, though the baseline has several runs of"},
		{twice, codeSeedsTwice, "counted once, though there are several runs of"},
	} {
		if len(note.seeds) > 0 {
			s.note(reports.Skipped, note.code, note.text+" "+seedList(note.seeds))
		}
	}
	if len(pairs) == 0 && len(s.Problems) == 0 && len(added) > 0 { // A run that failed only in the baseline is not a problem.
		s.problem(codeNotComparable, added, "was not compared: the baseline lacks "+seedList(added))
	}
	return pairs
}

// describe returns the result of a run that failed, with its cause if that is known.
func describe(a reports.Answer) string {
	text := a.Text
	if a.Check != "" {
		text = a.Check + ": " + text
	}
	if a.Established {
		text += "; cause: " + a.Cause
	}
	return text
}

func find(runs []*reports.Report, seed uint64) *reports.Report {
	if i := slices.IndexFunc(runs, func(r *reports.Report) bool { return r.Seed == seed }); i >= 0 {
		return runs[i]
	}
	return nil
}

// compare compares every metric.
func (s *Scenario) compare(pairs []pair, threshold float64) {
	edited := slices.ContainsFunc(pairs, pair.edited)
	t := valuesOf(pairs)
	s.reportMissing(t.lost, edited)
	s.noteRedefined(pairs)
	s.noteUnknown(t, s.compareFigures(pairs), pairs)
	for _, v := range t.all {
		if slices.Equal(v.before, v.after) {
			s.Equal = append(s.Equal, v.Name)
			continue
		}
		s.Changes = append(s.Changes, v.change(threshold))
	}
	s.acceptSlowerStages()
	for _, c := range s.Changes {
		if c.Regression {
			c.Since = c.since(pairs, threshold)
			c.sinceTitle = titlesAfter(pairs).of(c.Since)
		}
	}
	slices.SortStableFunc(s.Changes, func(a, b *Change) int { return cmp.Compare(b.rank(), a.rank()) })
	s.requireEqual(pairs)
	s.noteChance(pairs)
	if text := s.doubt(); text != "" {
		s.note(reports.Remark, codePossibleRegression, text)
	}
}

// noteUnknown names what could not be compared. lacking are the tables of figures that the baseline lacks.
func (s *Scenario) noteUnknown(t *table, lacking []string, pairs []pair) {
	titles := titlesAfter(pairs)
	for i := range t.added {
		lacking = appendNew(lacking, titles.in(cmp.Or(t.added[i].total, t.added[i].shownName())))
	}
	if len(lacking) > 0 {
		s.note(reports.Skipped, codeFiguresNotCompared, "not compared, because the baseline lacks them: "+nameList(lacking))
	}
	if len(t.cutShort) > 0 {
		s.note(reports.Skipped, codeConvergenceNotCompared, fmt.Sprintf("the convergence after %s was not compared in seeds in which the next step began first",
			layout.Count(len(t.cutShort), "step")))
	}
}

// requireEqual fails the comparison if metrics differ although the inputs are the same.
func (s *Scenario) requireEqual(pairs []pair) {
	if len(s.Changes)+len(s.figures) == 0 || slices.ContainsFunc(pairs, func(p pair) bool { return !p.sameInputs() }) {
		return
	}
	var changed int
	var name, change string
	if len(s.Changes) > 0 {
		changed, name, change = len(s.Changes), s.Changes[0].shownName(), s.Changes[0].text()
	} else {
		changed, name, change = len(s.figures), s.figures[0].name, s.figures[0].after+", was "+s.figures[0].before
	}
	s.problem(codeNotRepeated, nil, fmt.Sprintf("has the same scenario and manifests as the baseline, so its metrics must be equal, "+
		"but %d changed, such as %s (%s); if you changed Fauxkube or a plugin on purpose, write a new baseline with --json", changed, name, change))
}

// noteChance says that figures can differ without any change, if a real controller may not repeat.
func (s *Scenario) noteChance(pairs []pair) {
	if len(s.Changes) == 0 || !slices.ContainsFunc(pairs, func(p pair) bool { return p.before.Repeating.MayDiffer() || p.after.Repeating.MayDiffer() }) {
		return
	}
	text := "a real controller is not known to repeat, so runs of one seed can differ by chance"
	if len(pairs) < MinSeeds {
		text += fmt.Sprintf("; it takes %d seeds to tell a change from that", MinSeeds)
	}
	s.note(reports.Remark, reports.CodeMayNotRepeat, text)
}

// reportMissing reports metrics that only the baseline has. They fail the comparison even if the scenario was edited:
// otherwise renaming a step would hide its regression.
func (s *Scenario) reportMissing(lost []Metric, edited bool) {
	var removed, gone []string
	for i := range lost {
		if m := &lost[i]; m.declared && edited {
			removed = append(removed, m.shownName())
		} else {
			gone = append(gone, m.shownName())
		}
	}
	if len(removed) > 0 {
		s.problem(codeOutdated, nil, "needs a new baseline (--json); no longer in the scenario, and not compared: "+strings.Join(removed, ", "))
	}
	if len(gone) > 0 {
		s.problem(codeMetricGone, nil, "no longer has what the baseline measured: "+strings.Join(gone, ", "))
	}
}

// rank puts regressions first, then other clear changes, and the largest of each kind before the others. CPU time comes last among
// regressions, because it usually follows from them.
func (c *Change) rank() float64 {
	const first, last, second = 3e9, 2e9, 1e9
	rank := min(math.Abs(c.share(c.Difference)), second/2)
	switch {
	case c.Regression && c.grows && c.Unit == unitSeconds:
		rank += last
	case c.Regression:
		rank += first
	case c.Clear:
		rank += second
	}
	return rank
}

// share returns a difference as a fraction of the baseline value, or infinity if a fraction would be meaningless.
func (c *Change) share(difference float64) float64 {
	switch {
	case difference == 0:
		return 0
	case c.successRate:
		return math.Copysign(math.Inf(1), difference)
	}
	return difference / math.Abs(c.Before)
}
