package baseline

import (
	"math"
	"slices"
	"strconv"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
)

// Codes of findings.
const (
	codeRegression      reports.Code = "regression"
	codeFailedNow       reports.Code = "held-in-baseline"
	codeNewFailure      reports.Code = "new-failure"
	codeNotRepeated     reports.Code = "baseline-not-repeated"
	codeMetricGone      reports.Code = "metric-gone"
	codeOutdated        reports.Code = "baseline-outdated"
	codeNotComparable   reports.Code = "not-comparable"
	codeNothingCompared reports.Code = "nothing-compared"
	codeUndecided       reports.Code = "regression-undecided"
)

// Codes of notes.
const (
	codeScenarioNotCompared    reports.Code = "scenario-not-compared"
	codeSeedsNotRun            reports.Code = "seeds-not-run"
	codeSeedsNotInBaseline     reports.Code = "seeds-not-in-baseline"
	codeFailedInBaseline       reports.Code = "failed-in-baseline"
	codeSeedsTwiceInBaseline   reports.Code = "seeds-twice-in-baseline"
	codeSeedsTwice             reports.Code = "seeds-twice"
	codeFiguresNotCompared     reports.Code = "figures-not-compared"
	codeConvergenceNotCompared reports.Code = "convergence-not-compared"
	codePossibleRegression     reports.Code = "possible-regression"
	codeExtraSeeds             reports.Code = "extra-seeds"
)

// problem adds a failure other than the regression of a metric. text follows the scenario's name.
func (s *Scenario) problem(code reports.Code, seeds []uint64, text string) {
	s.Problems = append(s.Problems, text)
	s.findings = append(s.findings, &reports.Tallied{Finding: finding(code, s.Name, s.Name+" "+text), Seeds: slices.Sorted(slices.Values(seeds))})
}

func (s *Scenario) note(kind reports.NoteKind, code reports.Code, text string) {
	s.Notes = append(s.Notes, text)
	s.notes = append(s.notes, reports.Note{Kind: kind, Code: code, Subject: s.Name, Message: s.Name + ": " + text})
}

func finding(code reports.Code, subject, message string) reports.Finding {
	return reports.Finding{Source: reports.SourceMeasure, Code: code, Subject: subject, Object: subject, Message: message}
}

// Tally returns the findings and notes of Compare for a command's summary. The subject of a regression is "SCENARIO: METRIC", and
// its value has the median and the limit that it exceeded.
func (r *Result) Tally() *reports.Tally {
	t := &reports.Tally{Name: "baseline", Findings: []*reports.Tallied{}}
	for _, text := range r.OtherCosts {
		t.Notes = append(t.Notes, reports.Note{Kind: reports.Remark, Code: codeOtherCosts, Subject: text, Message: text})
	}
	t.Notes = slices.Concat(t.Notes, r.settingNotes(), r.winnerNotes())
	for _, text := range r.Problems {
		t.Findings = append(t.Findings, &reports.Tallied{Finding: finding(codeNothingCompared, t.Name, text)})
	}
	for _, s := range r.Scenarios {
		t.Runs += len(s.Seeds)
		t.Findings, t.Notes = append(t.Findings, s.findings...), append(t.Notes, s.notes...)
		for _, c := range s.worse() {
			f, seeds := finding(codeRegression, s.Name+": "+c.Name, s.Name+": "+c.sentence()), s.tried
			if c.Parts != nil {
				f.Details = []string{c.Parts.String()}
			}
			f.Object = s.Name + ": " + c.ShownName()
			f.Value = &reports.Value{Seen: literal(c.After), Operator: "<=", Bound: literal(c.bound)}
			if c.Better == catalogue.Higher {
				f.Value.Operator = ">="
			}
			if c.Some != nil {
				seeds = c.Some
			}
			t.Findings = append(t.Findings, &reports.Tallied{Finding: f, Seeds: slices.Sorted(slices.Values(seeds))})
		}
	}
	t.Findings = append(r.mergeBlamed(t.Findings), r.undecided()...)
	for _, text := range r.extraSeeds() {
		t.Notes = append(t.Notes, reports.Note{Kind: reports.Remark, Code: codeExtraSeeds, Message: text})
	}
	return t
}

// literal formats a number for CEL.
func literal(value float64) string {
	if math.IsInf(value, 1) {
		return `double("Infinity")`
	}
	return strconv.FormatFloat(value, 'g', 9, 64)
}

// newFailure returns the first failure of a run whose key the failed run of the baseline lacks. It returns nil if that run ended early,
// or if its findings have no codes, as in older releases.
func newFailure(before, after *reports.Report) *reports.Finding {
	known := map[reports.Key]bool{}
	for _, f := range before.Findings() {
		if f.Code == "" || f.Source == reports.SourceRun {
			return nil
		}
		known[f.Key()] = true
	}
	for _, f := range after.Findings() {
		if f.Code != "" && !f.Undecided && !known[f.Key()] {
			return &f
		}
	}
	return nil
}
