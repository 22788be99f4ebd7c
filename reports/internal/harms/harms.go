// Package harms says what is bad about runs, for results that compare these runs with others.
package harms

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// Of returns the failure of the runs of one scenario, if any, and their worst harm of each severity.
func Of(runs []*reports.Report) (all []sheet.Harm) {
	failed := slices.DeleteFunc(slices.Clone(runs), (*reports.Report).Held)
	if len(failed) > 0 {
		all = append(all, Failure(len(failed), len(runs), failed[0].Answer().Text))
	}
	for _, h := range sheet.WorstOfEach(wording.SuiteSheet(runs).Harms) {
		h.InReason = false
		all = append(all, h)
	}
	return all
}

// Failure returns the harm of runs that did not hold.
func Failure(failed, runs int, why string) sheet.Harm {
	text := fmt.Sprintf("%d of %s did not hold (%s)", failed, units.Count(runs, "run"), why)
	return sheet.Harm{Severity: sheet.FailedRuns, Size: float64(failed) / float64(runs), Text: text}
}

// In returns harms with the place at which they have happened, such as a report.
func In(place string, harms []sheet.Harm) (all []sheet.Harm) {
	for _, h := range harms {
		h.Text = "in " + place + ", " + h.Text
		all = append(all, h)
	}
	return all
}

// Section lists harms, the worst first.
func Section(title string, harms []sheet.Harm) sheet.Section {
	s := sheet.Section{Title: title}
	for _, h := range slices.SortedStableFunc(slices.Values(harms), sheet.WorstFirst) {
		s.Lines = append(s.Lines, sheet.Line{Text: h.Text, Status: sheet.Harmed})
	}
	return s
}
