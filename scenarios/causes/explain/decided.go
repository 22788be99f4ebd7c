package explain

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
)

// Decided has the causes that further runs have given to some findings of a report.
type Decided map[findingID]reports.RootCause

// Has reports whether a finding has such a cause.
func (d Decided) Has(f *reports.Finding) bool {
	_, has := d[idOf(f)]
	return has
}

// Set gives a finding a cause. The finding keeps its own witness.
func (d Decided) Set(f *reports.Finding, cause reports.RootCause) {
	if f.Cause != nil {
		cause.Witness = f.Cause.Witness
	}
	d[idOf(f)] = cause
}

// Apply puts the causes into a report, together with the explanations that follow from them.
func (d Decided) Apply(report *reports.Report) {
	report.SetCauses(func(f *reports.Finding) reports.RootCause {
		switch {
		case d.Has(f):
			return d[idOf(f)]
		case f.Cause != nil:
			return *f.Cause
		}
		return reports.RootCause{Kind: reports.CauseUntraced}
	})
	for _, f := range report.Findings() {
		isNewWait := f.Cause.Basis == reports.ByCriticalPath && d.Has(&f)
		if basis := f.Cause.Basis; !f.Undecided && (basis == reports.ByExperiment || basis == reports.ByRace || isNewWait) {
			establish(report, &f)
		}
	}
}

// establish makes the cause of a finding its explanation.
func establish(report *reports.Report, f *reports.Finding) {
	x := reports.Explanation{Source: f.Source, Object: f.Object, Text: f.Cause.Text, Established: true}
	x.Focus = report.ExplanationOf(f).Focus
	isSame := func(old reports.Explanation) bool { return old.Source == x.Source && old.Object == x.Object }
	i := slices.IndexFunc(report.Explanations, isSame)
	if i >= 0 {
		report.Explanations[i] = x
	} else if len(report.Explanations) < 2*maxExplained {
		report.Explanations = append(report.Explanations, x)
	}
}
