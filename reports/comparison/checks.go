package comparison

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
)

// failedPrefix begins the metric of a row that names a check that has failed.
const failedPrefix = "failed: "

// FailedCheck returns the measure that records that a step, an expectation or a measure of the scenario did not hold in a run.
func FailedCheck(name string) catalogue.Measure {
	return catalogue.Measure{Metric: failedPrefix + name, Value: 1}
}

// failure is a check and the number of seeds with which it failed.
type failure struct {
	check string
	seeds int
}

// failures returns the checks that failed with a scheduler, the most frequent first.
func (d *Document) failures(scenario, scheduler string) (all []failure) {
	for _, r := range d.runsOf(scenario, scheduler) {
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

// fails continues a sentence about a scheduler with the checks that failed.
func (d *Document) fails(scenario, scheduler string) string {
	all, seeds := d.failures(scenario, scheduler), units.Count(len(d.runsOf(scenario, scheduler)), "seed")
	if len(all) == 0 {
		return fmt.Sprintf("fails on %d of %s", len(d.failingSeeds(scenario, scheduler)), seeds)
	}
	text := fmt.Sprintf("fails \"%s\" on %d of %s", layout.Shorten(all[0].check, longestCheck), all[0].seeds, seeds)
	if len(all) > 1 {
		text += ", and " + units.Count(len(all)-1, "other check")
	}
	return text
}

// failingSeeds returns the seeds with which a scheduler's run has a finding, whether or not the others have run with them.
func (d *Document) failingSeeds(scenario, scheduler string) (seeds []uint64) {
	for _, r := range d.runsOf(scenario, scheduler) {
		if len(r.Failures()) > 0 {
			seeds = append(seeds, r.Seed)
		}
	}
	return seeds
}
