package baseline

import (
	"fmt"

	"github.com/fauxkube/fauxkube/reports/statistics"
	"github.com/fauxkube/fauxkube/reports/units"
)

// host says how the time that the simulation took on the host has changed, over all scenarios.
func host(pairs []pair) string {
	var changes []float64
	for _, p := range pairs {
		if before, after := p.before.Host.Seconds, p.after.Host.Seconds; before > 0 && after > 0 {
			changes = append(changes, after/before-1)
		}
	}
	switch {
	case len(changes) == 0:
		return ""
	case len(changes) < MinSeeds:
		return fmt.Sprintf("host time: %s, too few to compare it", units.Count(len(changes), "run"))
	}
	low, high := statistics.Interval(changes)
	if low <= 0 && high >= 0 || byChance(changes) {
		return fmt.Sprintf("host time: no difference beyond chance in %d runs", len(changes))
	}
	median, word := statistics.Median(changes), "more"
	if median < 0 {
		median, low, high, word = -median, -high, -low, "less"
	}
	return fmt.Sprintf("host time: %s %s (%d runs, from %s to %s); it depends on the machine and never fails the comparison",
		units.RoundedPercent(median), word, len(changes), units.RoundedPercent(low), units.RoundedPercent(high))
}
