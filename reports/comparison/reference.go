package comparison

import (
	"fmt"
	"math"
	"slices"
)

// named returns the schedulers without the reference.
func (h *Header) named() []string {
	return slices.DeleteFunc(slices.Clone(h.Schedulers), func(s string) bool { return s == h.Reference })
}

// againstReference returns a sentence that compares the best scheduler that can win with the reference, if there are both.
func (d prose) againstReference(scenario string) []string {
	m, eligible := d.Deciding(scenario), d.eligible(scenario)
	before := d.Summary(scenario, d.Reference, m.Name, m.JudgedAt)
	if before == nil || len(eligible) == 0 || d.Reference == Recording {
		return nil
	}
	after := d.Summary(scenario, eligible[0], m.Name, m.JudgedAt).Median
	change := "the same"
	if difference := after - before.Median; !m.nothing(math.Abs(difference)) {
		direction := " more"
		if difference < 0 {
			direction = " less"
		}
		change = m.margin(&Verdict{Difference: difference, MedianB: before.Median}) + direction
	}
	return []string{fmt.Sprintf("%s: %s in the cluster as it was imported, and %s with %s: %s.",
		capital(m.Title), m.Amount(before.Median), m.Amount(after), eligible[0], change)}
}
