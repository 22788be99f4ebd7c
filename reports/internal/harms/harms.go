// Package harms says what is bad about runs, for results that compare these runs with others.
package harms

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// Of returns the harms of the runs of one scenario, the worst first. Their texts do not name the scenario.
func Of(runs []*reports.Report) (all []sheet.Harm) {
	failed := slices.DeleteFunc(slices.Clone(runs), (*reports.Report).Held)
	if len(failed) > 0 {
		all = append(all, Failure(len(failed), len(runs), failed[0].Answer().Text))
	}
	all = append(all, lostRequests(runs)...)
	for _, h := range reports.SuiteSheet(runs).Harms {
		if h.InReason = false; h.Severity != sheet.Loss || !slices.ContainsFunc(all, isLoss) {
			all = append(all, h)
		}
	}
	slices.SortStableFunc(all, WorstFirst)
	return all
}

func isLoss(h sheet.Harm) bool { return h.Severity == sheet.Loss }

// Failure returns the harm of runs that did not hold. Only an outage of the control plane is worse.
func Failure(failed, runs int, why string) sheet.Harm {
	text := fmt.Sprintf("%d of %s did not hold (%s)", failed, layout.Count(runs, "run"), why)
	return sheet.Harm{Severity: sheet.Outage, Size: math.MaxFloat64, Text: text}
}

// IsFailure reports whether Failure has made a harm.
func IsFailure(h sheet.Harm) bool { return h.Severity == sheet.Outage && h.Size == math.MaxFloat64 }

func lostRequests(runs []*reports.Report) []sheet.Harm {
	var lost, due int64
	for _, r := range runs {
		for i := range r.Traffic {
			t := &r.Traffic[i]
			lost += t.Failed + t.Unsent
			due += t.Failed + t.Unsent + t.Succeeded
		}
	}
	if lost <= 0 {
		return nil
	}
	share := float64(lost) / float64(max(due, lost))
	text := fmt.Sprintf("%s of %s requests (%s) were lost", layout.Grouped(lost), layout.Grouped(due), layout.Percent(share))
	return []sheet.Harm{{Severity: sheet.Loss, Size: share, Text: text}}
}

// WorstFirst orders harms as sheet.Sheet.WorstHarm does.
func WorstFirst(a, b sheet.Harm) int {
	return cmp.Or(cmp.Compare(b.Severity, a.Severity), cmp.Compare(b.Size, a.Size))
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
	for _, h := range slices.SortedStableFunc(slices.Values(harms), WorstFirst) {
		s.Lines = append(s.Lines, sheet.Line{Text: h.Text, Status: sheet.Harmed})
	}
	return s
}
