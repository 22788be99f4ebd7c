package baseline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// headline is the result in a few words.
func (r *Result) headline() string { return strings.Join(r.overall(), "; ") }

// overall counts the regressions, or says in one or two sentences that there are none.
func (r *Result) overall() []string {
	if len(r.Problems) > 0 && !r.broke() {
		return []string{"nothing could be compared"}
	}
	if n := r.count(); n > 0 {
		return []string{units.Count(n, "regression")}
	}
	if all := r.collect((*Scenario).suspects, worstFirst); len(all) > 0 {
		return []string{r.suspicion(all), r.describe(all)}
	}
	if i := slices.IndexFunc(r.Scenarios, func(s *Scenario) bool { return len(s.unknown) > 0 }); i >= 0 {
		return []string{"a lower bound cannot tell whether " + r.Scenarios[i].unknown[0] + " is worse"}
	}
	if slices.ContainsFunc(r.Scenarios, func(s *Scenario) bool { return s.unknownInput != "" }) {
		return []string{"the change depends on an input that is not simulated"}
	}
	changed, equal, figures := 0, 0, 0
	for _, s := range r.Scenarios {
		changed, equal = changed+len(s.Changes), equal+len(s.Equal)
		figures += len(s.figures)
	}
	runs := units.Count(r.runs(), "run")
	switch work := r.moreWork(); {
	case slices.ContainsFunc(r.Scenarios, (*Scenario).hasRedefined):
		return []string{"some figures were not compared, because their definitions differ", "no other is worse in " + runs}
	case r.from != "" && r.runs() == 0:
		return []string{"nothing is known to be worse, because no run has held in both versions"}
	case changed == 0 && figures > 0:
		return []string{"nothing is worse in " + runs, units.Count(figures, "figure") + " changed, which " + r.howToSeeAll() + " shows"}
	case changed == 0:
		return []string{"all simulated metrics of " + runs + " are equal"}
	case len(r.collect((*Scenario).cleared, largestFirst)) > 0:
		return []string{fmt.Sprintf("no metric is worse by more than %s with every seed", units.RoundedPercent(r.Threshold))}
	case work != "":
		return []string{"there is no regression in " + runs, "some metrics grew, because the new input asks for " + work}
	}
	return []string{
		fmt.Sprintf("nothing is worse by more than %s in %s", units.RoundedPercent(r.Threshold), runs),
		fmt.Sprintf("%d of %d metrics changed, %d of them for the better", changed, changed+equal, r.improvements()),
	}
}

func (r *Result) howToSeeAll() string {
	if r.from != "" {
		return "--verbose"
	}
	return "`fauxkube report diff --verbose`"
}

func (r *Result) improvements() (n int) {
	for _, s := range r.Scenarios {
		for _, c := range s.Changes {
			if c.isWorse(-c.Difference) {
				n++
			}
		}
	}
	return n
}

// moreWork names the additional work that explains the largest worsening, or returns "".
func (r *Result) moreWork() string {
	for _, c := range r.collect((*Scenario).excused, largestFirst) {
		if c.moreWork != "" {
			return c.moreWork
		}
	}
	return ""
}

// count returns the number of regressions and of the scenarios' problems.
func (r *Result) count() (n int) {
	for _, s := range r.Scenarios {
		n += len(s.Problems) + len(s.worse())
	}
	return n
}

// broke reports whether a run fails in a way in which it did not in the baseline.
func (r *Result) broke() bool {
	return slices.ContainsFunc(r.Scenarios, func(s *Scenario) bool { return s.broke != "" })
}

// remarks are what was not compared, and the cost on the host.
func (r *Result) remarks() []string {
	all := r.notes()
	if r.Host != "" {
		all = append(all, r.Host)
	}
	return all
}

// shownRegressions is how many of them Lines has.
const shownRegressions = 10

// Lines are the result in sentences, the most important first.
func (r *Result) Lines() []string {
	return slices.Concat(r.OtherCosts, []string{"Baseline: " + r.headline()}, r.extraSeeds(), r.shown(), r.remarks())
}

// shown returns the regressions to print.
func (r *Result) shown() []string {
	all := r.Regressions()
	if more := len(all) - shownRegressions; more > 0 {
		return append(all[:shownRegressions], fmt.Sprintf("and %d more; %s shows all", more, r.howToSeeAll()))
	}
	return all
}

// Checks returns a test case for each scenario of the later runs, and one more if nothing could be compared. There are none without a
// baseline.
func (r *Result) Checks() (all []wording.Check) {
	if r == nil {
		return nil
	}
	const name = "nothing is worse than in the baseline"
	for _, s := range r.Scenarios {
		if s.source == nil {
			if r.from != "" { // A baseline of a whole suite also has the scenarios that were not asked for.
				all = append(all, wording.Check{Suite: "baseline", Name: s.Name, Skipped: strings.Join(s.Notes, "; ")})
			}
			continue
		}
		alone := *r
		alone.Scenarios, alone.Problems = []*Scenario{s}, nil
		check := wording.Check{Scenario: s.source, Name: name, Failures: r.withOtherCosts(alone.Regressions())}
		if len(s.Seeds) == 0 {
			check.Skipped = cmp.Or(strings.Join(s.Notes, "; "), "no seed was compared")
		}
		all = append(all, check)
	}
	if len(r.Problems) > 0 {
		all = append(all, wording.Check{Suite: "baseline", Name: name, Failures: r.withOtherCosts(r.Problems)})
	}
	return all
}
