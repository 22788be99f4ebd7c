package wording

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// SheetCause returns the cause of a finding with its chain, its evidence and advice. The text is empty if no cause is established, or
// if the finding says the cause itself.
func SheetCause(r *reports.Report, f *reports.Finding) sheet.Finding {
	out := causeInWords(r, f)
	hasOtherCause := f.Cause != nil && f.Cause.Kind != reports.CauseWait
	if s := r.SplitOfFinding(f); s != nil && s.Metric == reports.MissedDeadline && s.IsNamed() && hasOtherCause {
		out.Facts = append(out.Facts, sheet.Fact{Label: "time", Text: r.NameSteps(s.String()), Whole: true})
	}
	for i := range r.Measures {
		if m := &r.Measures[i]; f.Source == reports.SourceMeasure && m.ID == f.Subject {
			out.Facts = append(out.Facts, sheet.Fact{Label: "slowest", Text: r.NameSteps(m.SlowestText())})
		}
	}
	for _, loss := range f.PowerLosses[:min(len(f.PowerLosses), shownPowerLosses)] {
		out.Facts = append(out.Facts, sheet.Fact{Label: "before", Text: loss, Whole: true})
	}
	for _, fact := range CauseFacts(f.Cause) {
		fact.Text = r.NameSteps(fact.Text)
		out.Facts = append(out.Facts, fact)
	}
	if advice := UntriedAdvice(f.Cause); advice != "" {
		out.Facts = append(out.Facts, sheet.Fact{Label: sheet.NotTried, Text: advice})
	} else if len(f.Cause.EvidenceOrZero().Fixes) == 0 {
		out.Facts = append(out.Facts, sheet.Fact{Label: sheet.Hint, Text: hint(r, f)})
	}
	out.Facts = slices.DeleteFunc(out.Facts, func(fact sheet.Fact) bool { return fact.Text == "" })
	return out
}

func causeInWords(r *reports.Report, f *reports.Finding) sheet.Finding {
	c, answer := f.Cause, r.AnswerTo(f)
	switch established := c.IsEstablished(); {
	case established && c.Kind == reports.CauseWait && c.Basis != reports.ByExperiment:
		return sheet.Finding{Facts: splitFacts(r, f)}
	case saysItsCause(f), isStatedByProgram(f), f.Code == reports.CodeMeasureIncomplete && !established:
		return sheet.Finding{}
	case established && (c.Origin != nil || c.Evidence != nil || !answer.Established):
		return chainOf(r, f)
	case answer.Established:
		return sheet.Finding{Text: answer.Cause}
	case c != nil && c.Basis == reports.OnlySeen:
		return recordedCause(r, c)
	case answer.Timing:
		return sheet.Finding{Facts: []sheet.Fact{{Label: "time", Text: answer.Cause}}}
	}
	return sheet.Finding{Facts: []sheet.Fact{{Label: "cause", Text: answer.Cause}}}
}

// saysItsCause reports whether nothing is known beyond the state of the finding's own object.
func saysItsCause(f *reports.Finding) bool {
	c := f.Cause
	if c == nil || c.Origin != nil || c.Basis == reports.ByRace || c.Kind == reports.CauseUntraced || c.Kind == reports.CauseNode {
		return false
	}
	return f.Source == reports.SourceObject && slices.Contains(f.Objects, c.Witness)
}

// chainOf returns an established cause.
func chainOf(r *reports.Report, f *reports.Finding) sheet.Finding {
	summary, chain := CauseLines(f.Cause)
	out := sheet.Finding{Text: r.NameSteps(summary)}
	for _, link := range chain {
		out.Chain = append(out.Chain, r.NameSteps(link))
	}
	if sequel := r.ExplanationOf(f).Sequel; sequel != "" {
		out.Chain = append(out.Chain, sequel)
	}
	if f.Cause.Kind == reports.CauseWait {
		out.Facts = splitFacts(r, f)
	}
	return out
}

// recordedCause returns links that nothing has confirmed.
func recordedCause(r *reports.Report, c *reports.RootCause) sheet.Finding {
	return sheet.Finding{Facts: []sheet.Fact{
		{Label: "cause", Text: c.NotEstablished()},
		{Label: "recorded", Text: r.NameSteps(c.Text)},
	}}
}

// hint says how to find out more about a finding. It is empty where the messages say enough.
func hint(r *reports.Report, f *reports.Finding) string {
	controllerLog := "log --controller-output for the errors that the " + nounFor(r.Controllers) + " prints"
	var c reports.RootCause
	if f.Cause != nil {
		c = *f.Cause
	}
	switch {
	case c.Kind == reports.CauseWait:
		return splitAdvice(r, f)
	case c.Kind == reports.CauseScheduling:
		return "run --explain POD, which shows why each node was refused"
	case c.Origin != nil && c.IsEstablished():
		return ""
	case f.Code == reports.CodeStepUnfinished && f.Reason == reports.ReasonTimedOut && len(r.Controllers) > 0:
		return controllerLog + ", or run --duration if the step only needs more time"
	case f.Code == reports.CodeStepUnfinished && f.Reason == reports.ReasonTimedOut:
		return "if the step only needs more time, allow it with run --duration or the scenario's timeout"
	case f.Code == reports.CodeMeasureOutOfBounds:
		return "--verbose for all latencies, or --html FILE for charts"
	case c.Kind == reports.CauseState, f.Code == reports.CodeExpectationViolated, f.Code == reports.CodeExpectationOverdue:
		if len(r.Controllers) > 0 {
			return controllerLog + ", or run --html FILE for a timeline"
		}
		return "run --html FILE, whose timeline shows what led to it"
	case (f.Code == reports.CodeStepFailed || f.Code == reports.CodeStepUnfinished) && len(r.Controllers) > 0:
		return controllerLog
	}
	return ""
}

// CauseLabel is the heading of the cause.
func CauseLabel(a reports.Answer) string {
	if a.Timing {
		return "Where the time went"
	}
	return "Why"
}
