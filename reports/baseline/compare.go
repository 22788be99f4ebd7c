package baseline

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/internal/harms"
	"github.com/fauxkube/fauxkube/reports/internal/setup"
	"github.com/fauxkube/fauxkube/reports/sheet"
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

	// sides are the earlier and the later report.
	sides [2]side
	// harms are those of the later runs, whether or not the earlier ones had them too.
	harms   []sheet.Harm
	winners []winners
	// from is the name of an OldVersion, or empty.
	from string
	// culprits are the results of Blame.
	culprits []*culprit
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
	// source is the scenario of the later runs, or nil if there are none.
	source *reports.Scenario
	// candidate and group are set for comparisons. They name the candidate and the scenario in which it ran.
	candidate, group string
	// unchanged has the values of Equal. ofFailed are the clear changes in the seeds of which a run failed.
	unchanged, ofFailed []*Change
	// tried are Seeds, and the seeds that the baseline lacks and that were compared with its median.
	tried []uint64
	// earlier and later are the runs of the two sides.
	earlier, later []*reports.Report
	// extra are the seeds that were run for suspects, and suspected are the suspects before that.
	extra     []uint64
	suspected []*Change
	// unsettled says why no more seeds were run for the suspects, although the command can run them.
	unsettled string
	// unknown names the metrics whose lower bounds leave open whether they are worse.
	unknown []string
	// removed names the metrics that an edit of the scenario has removed.
	removed []string
	// unknownInput describes a new input that is not simulated.
	unknownInput string
	// broke describes a run that fails in a way in which it did not in the baseline. It is empty if there is none.
	broke string
	// moreWork names the additional work that the input asks for, if there is any.
	moreWork string
	// settings are those that differ. versions are those of Kubernetes, if they differ.
	settings []setup.Difference
	versions []string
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
	// has changed by more than the threshold and, as far as the seeds can tell, more than by chance, for better or worse.
	Regression, Clear bool
	// Suspect says that the metric would be a Regression, but that there are too few seeds to tell it from chance.
	Suspect bool
	// fewSeeds says that there are too few seeds for a verdict. worseSeeds counts those that are worse by more than the threshold.
	fewSeeds   bool
	worseSeeds int
	// doubtful says that the median is worse by more than the threshold, but that too few seeds agree.
	doubtful bool
	// successRate says that the distance to 1 was compared. A share of the rate itself would say little.
	successRate bool
	// Since is the step since which the metric is worse, or "".
	Since      string
	sinceTitle string
	// Parts is nil unless the change is clear, and both reports split the metric.
	Parts *PartChanges
	// least and most are the extreme changes of a seed, each as a share of that seed's earlier value. They are positive in the direction
	// of Difference, and zero if the baseline lacks a seed.
	least, most float64
	// bound is the value from which on the change counts.
	bound float64
	// excuse says why a clear worsening is no regression. moreWork names the additional work that explains some or all of it.
	excuse, moreWork string
	// overall describes all seeds, if Some is set.
	overall *Change
}

// pair is two runs with the same seed.
type pair struct{ before, after *reports.Report }

// acceptSlowerStages accepts slower stages if pods start faster overall. For example, faster scheduling makes more
// pods pull images at the same time.
func (s *Scenario) acceptSlowerStages() {
	shorter := false
	for _, c := range s.Changes {
		if c.Total == catalogue.PodStartup && c.Regression {
			return
		}
		shorter = shorter || c.Total == catalogue.PodStartup && c.Clear
	}
	for _, c := range s.Changes {
		if shorter && c.Part && c.Regression {
			c.Regression, c.excuse = false, "pods start faster"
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
	result := &Result{Threshold: threshold, sides: [2]side{runSide(before), runSide(after)}}
	names := ambiguous(before, after)
	earlier, later := byScenario(before, names), byScenario(after, names)
	earlier.rename(later)
	var compared []pair
	for _, name := range later.names {
		s := &Scenario{Name: name, source: &later.runs[name][0].Scenario}
		result.Scenarios = append(result.Scenarios, s)
		result.addHarms(name, later)
		if earlier.runs[name] == nil {
			if others := earlier.unmatched(later.plain[name], later); len(others) > 0 {
				s.problem(codeNotComparable, nil, "was not compared: the baseline has the name from another file, as "+strings.Join(others, ", "))
				continue
			}
			s.note(reports.Skipped, codeScenarioNotCompared, "not in the baseline, and not compared")
			continue
		}
		result.compareCostTables(earlier.runs[name], later.runs[name])
		s.earlier, s.later = earlier.runs[name], later.runs[name]
		pairs, failed := s.match(s.earlier, s.later)
		s.compareSettings(slices.Concat(pairs, failed))
		s.compare(pairs, threshold)
		s.describeFailed(failed, threshold)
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

// addHarms adds those of the later runs of a scenario.
func (r *Result) addHarms(name string, later scenarioRuns) {
	place := "the new report"
	if len(later.names) > 1 {
		place += " of " + name
	}
	r.harms = append(r.harms, harms.In(place, harms.Of(later.runs[name]))...)
}

// runs counts the pairs of runs that were compared.
func (r *Result) runs() (n int) {
	for _, s := range r.Scenarios {
		n += len(s.Seeds)
	}
	return n
}

// Regressed reports whether anything is worse or may be, or could not be compared although it should.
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

// compare compares every metric.
func (s *Scenario) compare(pairs []pair, threshold float64) {
	edited := slices.ContainsFunc(pairs, pair.edited)
	t := valuesOf(pairs)
	s.addUnpairedRuns(t)
	s.moreWork = t.moreWork
	s.reportMissing(t.lost, edited)
	s.noteChangedChecks(slices.DeleteFunc(slices.Clone(pairs), pair.sameInputs))
	s.noteRedefined(t.redefined)
	s.noteUnknown(t, s.compareFigures(pairs), pairs, threshold)
	s.Changes, s.unchanged, s.Equal = t.changes(threshold)
	s.acceptSlowerStages()
	for _, c := range s.Changes {
		if c.Regression {
			c.Since = c.since(pairs, threshold)
			c.sinceTitle = titlesAfter(pairs).of(c.Since)
		}
	}
	findParts(s.Changes, pairs)
	s.rank()
	s.requireEqual(pairs)
	s.noteChance(pairs)
	s.noteNewMeters(pairs)
}

// describeFailed finds the clear changes in the seeds of which a run failed. They are only shown, because a run may stop when it fails.
func (s *Scenario) describeFailed(failed []pair, threshold float64) {
	failed = slices.DeleteFunc(failed, func(p pair) bool { return p.before.Partial != "" || p.after.Partial != "" })
	changes, _, _ := valuesOf(failed).changes(threshold)
	slices.SortStableFunc(changes, worstFirst)
	for _, c := range changes {
		if c.Regression = false; c.Clear && (!c.fewSeeds || !c.isJitter()) {
			s.ofFailed = append(s.ofFailed, c)
		}
	}
	findParts(s.ofFailed, failed)
}

// noteUnknown names what could not be compared. lacking are the tables of figures that the baseline lacks.
func (s *Scenario) noteUnknown(t *table, lacking []string, pairs []pair, threshold float64) {
	titles := titlesAfter(pairs)
	unknown := t.unknown(threshold)
	if slices.ContainsFunc(pairs, pair.hasOtherInputs) {
		unknown = append(unknown, t.equalBounds...)
	}
	s.unknownInput = cmp.Or(s.unknownInput, newUnknownTime(pairs))
	for _, m := range unknown {
		s.unknown = appendNew(s.unknown, titles.in(m.ShownName()))
		t.cutShort = slices.DeleteFunc(t.cutShort, func(other Metric) bool { return other.Name == m.Name })
	}
	for i := range t.added {
		lacking = appendNew(lacking, titles.in(cmp.Or(t.added[i].Total, t.added[i].ShownName())))
	}
	if len(lacking) > 0 {
		s.note(reports.Skipped, codeFiguresNotCompared, "not compared, because the baseline lacks them: "+nameList(lacking))
	}
	if len(t.cutShort) > 0 {
		var names []string
		for i := range t.cutShort {
			names = appendNew(names, titles.in(t.cutShort[i].ShownName()))
		}
		s.note(reports.Skipped, codeConvergenceNotCompared,
			"not compared in the seeds in which only a lower bound is known: "+nameList(names))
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
		changed, name, change = len(s.Changes), s.Changes[0].ShownName(), s.Changes[0].text()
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
	if len(s.tried) < MinSeeds && slices.ContainsFunc(s.Changes, (*Change).matters) {
		text += fmt.Sprintf("; it takes %d seeds to tell a change from that", MinSeeds)
	}
	s.note(reports.Remark, reports.CodeMayNotRepeat, text)
}

// reportMissing reports metrics that only the baseline has. They fail the comparison even if the scenario was edited:
// otherwise renaming a step would hide its regression.
func (s *Scenario) reportMissing(lost []Metric, edited bool) {
	var removed, gone []string
	for i := range lost {
		if m := &lost[i]; m.Declared && edited {
			removed = append(removed, m.ShownName())
		} else {
			gone = append(gone, m.ShownName())
		}
	}
	if s.removed = removed; len(removed) > 0 {
		s.problem(codeOutdated, nil, "needs a new baseline (--json); no longer in the scenario, and not compared: "+strings.Join(removed, ", "))
	}
	if len(gone) > 0 {
		s.problem(codeMetricGone, nil, "no longer has what the baseline measured: "+strings.Join(gone, ", "))
	}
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
