package wording

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// mistake is equal for causes in different scenarios that are the same mistake at the same line, as in steps that they include.
type mistake struct {
	// key has no names of objects and steps, which may depend on the values of an include. The places stand for them.
	key         reports.CauseKey
	place, step reports.Place
	undecided   bool
}

// mistake returns the zero value if the cause has no place.
func (c runCause) mistake() mistake {
	f := &c.findings[0]
	if f.Place.File == "" {
		return mistake{}
	}
	m := mistake{key: c.key(), place: f.Place, undecided: f.Undecided}
	m.key.Object = reports.Ref{}
	ofCause := f.Cause != nil && f.Cause.Step != "" && m.key.Subject == f.Cause.Step
	if ofCause || f.Source == reports.SourceStep && m.key.Subject == f.Subject {
		m.key.Subject = ""
		// Place is the step if an experiment has confirmed it. Otherwise the step comes last.
		if confirmed := ofCause && f.Cause.Basis == reports.ByExperiment; !confirmed && len(f.Related) > 0 {
			m.step = f.Related[len(f.Related)-1].Place
		}
	}
	return m
}

// sharedFinding is a finding of a suite with the scenarios that have it.
type sharedFinding struct {
	sheet.Finding
	groups []*group
}

// add makes the cause of another scenario a part of the finding.
func (f *sharedFinding) add(g *group, other sheet.Finding) {
	const label = "also in"
	f.groups = append(f.groups, g)
	for _, line := range other.Details {
		f.Details = append(f.Details, g.name+", "+line)
	}
	if i := slices.IndexFunc(f.Facts, func(fact sheet.Fact) bool { return fact.Label == label }); i >= 0 {
		f.Facts[i].Text += ", " + g.name
	} else {
		f.Facts = slices.Insert(f.Facts, 0, sheet.Fact{Label: label, Text: g.name})
	}
}
