package comparison

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/statistics"
)

// MetricDeciding is the simulated time that all attempts of a scheduler's model took in a run. A real program does not spend that time.
const MetricDeciding = "scheduling_seconds"

// leastDuration is the fewest seconds by which bounded slowdown divides.
const leastDuration = 10

// freeComputation is the reason why the lead of a real program does not count.
const freeComputation = "its computation takes no simulated time"

func (d *Document) isReal(scheduler string) bool {
	return slices.ContainsFunc(d.Details, func(x Detail) bool { return x.Name == scheduler && x.Real })
}

// leadMayBeFree reports whether a real program may lead a model only because its computation takes no simulated time.
func (d *Document) leadMayBeFree(v *Verdict, m *Metric) bool {
	if !d.isReal(v.A) || d.isReal(v.B) {
		return false
	}
	var spent float64
	if values := d.values(v.Scenario, v.B, MetricDeciding, nil); len(values) > 0 {
		spent = statistics.Median(values)
	}
	switch lead := math.Abs(v.Difference); {
	case m.Simulated:
		return true
	case m.Unit == "s":
		return lead <= spent
	case strings.HasPrefix(m.Name, "bounded_slowdown"):
		return lead*leastDuration <= spent
	}
	return false
}

// freeLeads has a sentence for each real program with leads that do not count.
func (d prose) freeLeads(scenario string) (lines []string) {
	for _, s := range d.candidates() {
		var titles []string
		for _, m := range d.judged(scenario) {
			if slices.ContainsFunc(d.Verdicts, func(v Verdict) bool {
				return v.Scenario == scenario && v.A == s && v.Metric == m.Name && v.Excluded == reports.CodeRealProgram
			}) {
				titles = append(titles, m.Title+m.point())
			}
		}
		if len(titles) > 0 {
			leads := strings.Join(titles, "; ")
			lines = append(lines, fmt.Sprintf("These leads of %s do not count, because %s: %s.", s, freeComputation, leads))
		}
	}
	return lines
}
