package comparison

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// failedPrefix begins the metric of a row that names a check that has failed.
const failedPrefix = "failed: "

// FailedCheck returns the measure that records that a step, an expectation or a measure of the scenario did not hold in a run.
func FailedCheck(name string) Measure { return Measure{Metric: failedPrefix + name, Value: 1} }

// failure is a check and the number of seeds with which it failed.
type failure struct {
	check string
	seeds int
}

// failures returns the checks that failed with a scheduler, the most frequent first.
func (d *Document) failures(scenario, scheduler string) (all []failure) {
	seeds := d.complete(scenario)
	for i := range d.runs {
		r := &d.runs[i]
		if r.Scenario != scenario || r.Scheduler != scheduler || !slices.Contains(seeds, r.Seed) {
			continue
		}
		for _, m := range r.Measures {
			check, failed := strings.CutPrefix(m.Metric, failedPrefix)
			switch j := slices.IndexFunc(all, func(f failure) bool { return f.check == check }); {
			case !failed:
			case j < 0:
				all = append(all, failure{check, 1})
			default:
				all[j].seeds++
			}
		}
	}
	slices.SortStableFunc(all, func(a, b failure) int { return b.seeds - a.seeds })
	return all
}

// longestCheck is the number of columns to which names of checks are shortened in sentences.
const longestCheck = 80

// fails continues a sentence about a scheduler with the checks that failed. It returns "" if none did.
func (d *Document) fails(scenario, scheduler string) string {
	all := d.failures(scenario, scheduler)
	if len(all) == 0 {
		return ""
	}
	text := fmt.Sprintf("fails \"%s\" on %d of %s", layout.Shorten(all[0].check, longestCheck), all[0].seeds, layout.Count(len(d.complete(scenario)), "seed"))
	if len(all) > 1 {
		text += ", and " + layout.Count(len(all)-1, "other check")
	}
	return text
}

// leaderFails reports whether a check failed with the scheduler that has the best median.
func (d *Document) leaderFails(scenario string) bool {
	order := d.Ranked(scenario)
	return len(order) > 0 && len(d.failures(scenario, order[0])) > 0
}

// failedConclusion is the conclusion if leaderFails. It begins with those that do what the scenario expects.
func (d *Document) failedConclusion(scenario string) string {
	order, m := d.Ranked(scenario), d.first(scenario)
	passing := slices.DeleteFunc(slices.Clone(order), func(s string) bool { return len(d.failures(scenario, s)) > 0 })
	first := "No " + d.noun() + " passes every check of the scenario."
	switch {
	case len(passing) == 1:
		first = "Only " + passing[0] + " passes every check of the scenario."
	case len(passing) > 1:
		first = fmt.Sprintf("Of the %d that pass every check of the scenario, %s has the best median in %s.", len(passing), passing[0], m.Title)
	}
	return fmt.Sprintf("%s %s has the best median of all in %s, but %s.", first, order[0], m.Title, d.fails(scenario, order[0]))
}
