package experiments

import (
	"context"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/explain"
	"github.com/fauxkube/fauxkube/scenarios/causes/suspects"
)

// Known has the causes that experiments have found for the seeds of one scenario.
type Known struct {
	conclusions map[symptom]telling
	// investigated counts the seeds that have had experiments.
	investigated int
}

// mostSeeds limits the work for a scenario whose seeds all fail in other ways.
const mostSeeds = 5

// symptom is equal for findings of different seeds that the record cannot tell apart.
type symptom struct {
	finding reports.Key
	chain   reports.CauseKey
}

func symptomOf(f *reports.Finding) symptom {
	if f.Cause == nil {
		return symptom{finding: f.Key()}
	}
	return symptom{f.Key(), f.Cause.Key()}
}

// add keeps a conclusion. k may be nil.
func (k *Known) add(f *reports.Finding, t telling) {
	if k == nil {
		return
	}
	if k.conclusions == nil {
		k.conclusions = map[symptom]telling{}
	}
	k.conclusions[symptomOf(f)] = t
}

// Decide gives a report the causes of earlier seeds, as far as one run with its own seed confirms each. If that leaves a finding, it
// calls investigate instead.
func (k *Known) Decide(ctx context.Context, report *reports.Report, run Runner, investigate func()) {
	decided, settled := k.recall(newLab(ctx, &Case{Scene: suspects.Scene{Report: report}, Run: run}), report)
	switch {
	case ctx.Err() != nil:
	case !settled && k.investigated < mostSeeds:
		k.investigated++
		investigate()
	case len(decided) > 0:
		decided.Apply(report)
	}
}

// recall returns the known causes that hold for a report. settled is false if a finding is new, or has another cause.
func (k *Known) recall(l *lab, report *reports.Report) (decided explain.Decided, settled bool) {
	decided, settled = explain.Decided{}, true
	for _, f := range report.Findings() {
		told, isKnown := k.conclusions[symptomOf(&f)]
		own := &trial{lab: l, seen: map[experimentKey]bool{}}
		if isKnown {
			own.check = check{&f, report, told.trial.inquiry}
		}
		switch {
		case isKnown && len(told.causes) == 0: // The same experiments would be made in vain.
		case isKnown && (f.Undecided || own.try(told.causes[0])[0] == gone):
			decided.Set(&f, told.sharedWith(&f))
		case isOpen(&f):
			settled = false
		}
	}
	return decided, settled
}

// sharedWith returns the confirmed cause without what belongs to its own seed, such as the victims of faults.
func (t telling) sharedWith(f *reports.Finding) reports.RootCause {
	cause := t.cause()
	e := cause.Evidence
	e.Shared, e.Confirmed, e.Summary, e.Chain = true, e.Confirmed[:1], t.trial.inquiry.Redact(t.causes[0].facts()), nil
	if first := t.causes[0][0]; !first.IsStanding() && (first.Role != suspects.Change || len(t.causes[0]) > 1) {
		e.Summary = "the origin is " + first.Step.Title
	}
	if own := f.Cause.Origin; own != nil && t.followsChain() {
		e.Chain = slices.DeleteFunc(slices.Clone(own.Links), func(link string) bool { return link == e.Summary })
	}
	cause.Origin.Links = append([]string{e.Summary}, e.Chain...)
	cause.Text = strings.Join(cause.Origin.Links, "; ")
	if cause.Kind == f.Cause.Kind {
		cause.Object = f.Cause.Object
	}
	if cause.Kind == reports.CauseWait {
		cause.Text = f.Cause.Text
	}
	return cause
}
