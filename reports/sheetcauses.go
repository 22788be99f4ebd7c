package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/sheet"
)

// SheetFindings returns an entry for each cause of some of the run's findings, the most harmful first.
func (r *Report) SheetFindings(findings []Finding) (all []sheet.Finding) {
	for i, c := range r.rankedCauses(findings) {
		f := c.describe(i == 0)
		if i == 0 {
			f.Facts = append(f.Facts, c.commands()...)
		}
		all = append(all, f)
	}
	return all
}

// runCause is the findings of a run that have one cause. The first speaks for all.
type runCause struct {
	run      *Report
	findings []Finding
}

// rankedCauses groups findings by cause. That of the run's Lead comes first, and the others follow by harm and by number of findings.
// Steps and expectations that the run did not reach go with what has ended it.
func (r *Report) rankedCauses(findings []Finding) (all []runCause) {
	lead := r.Lead()
	order := func(f Finding) int {
		if lead != nil && f.Source == lead.Source && f.Object == lead.Object && f.Code == lead.Code {
			return -1
		}
		return f.harm()
	}
	findings = slices.SortedStableFunc(slices.Values(findings), func(a, b Finding) int { return cmp.Compare(order(a), order(b)) })
	for _, g := range GroupByCause(findings) {
		if code := g.Findings[0].Code; code == CodeStepNotStarted || code == CodeExpectationUndecided {
			if i := slices.IndexFunc(all, runCause.isAboutTheEnd); i >= 0 {
				all[i].findings = append(all[i].findings, g.Findings...)
				continue
			}
		}
		all = append(all, runCause{r, g.Findings})
	}
	slices.SortStableFunc(all, func(a, b runCause) int {
		return cmp.Or(cmp.Compare(order(a.findings[0]), order(b.findings[0])), cmp.Compare(len(b.findings), len(a.findings)))
	})
	return all
}

// harm is lowest for the worst findings. Unlike in rank, all that the scenario asks for comes before objects.
func (f *Finding) harm() int {
	n := slices.Index([]Source{SourcePromise, SourceController, SourceStep, SourceExpectation, SourceMeasure, SourceObject, SourceRun}, f.Source)
	if f.Undecided && f.Source != SourceRun {
		return n + 10
	}
	return n
}

// isAboutTheEnd reports whether the cause says that the run ended too early.
func (c runCause) isAboutTheEnd() bool {
	f := &c.findings[0]
	return f.Source == SourceRun || slices.Contains([]Code{CodeBootFailed, CodeStepUnfinished, CodeStepNotStarted, CodeExpectationUndecided}, f.Code)
}

// key is equal for the same cause with other seeds.
func (c runCause) key() CauseKey {
	f := &c.findings[0]
	if f.Cause != nil {
		return f.Cause.Key()
	}
	return CauseKey{Kind: CauseKind(f.Source), Code: f.Code, Reason: f.Reason, Subject: f.Object}
}

// describe returns the cause without commands. inHeadline says that the sheet's first line has the value that was seen.
func (c runCause) describe(inHeadline bool) sheet.Finding {
	r, f := c.run, &c.findings[0]
	answer, seen := r.AnswerTo(f), r.NameSteps(f.String())
	out := sheet.Finding{Text: seen}
	fact := func(label, text string) {
		if text != "" {
			out.Facts = append(out.Facts, sheet.Fact{Label: label, Text: text})
		}
	}
	switch traced := f.Cause != nil && f.Cause.Kind != CauseUntraced; {
	case traced && answer.Established:
		out.Text = answer.Cause
	case traced:
		out.Text = r.NameSteps(f.Cause.Text)
	case answer.Timing:
		fact("time", answer.Cause)
	default:
		fact("cause", answer.Cause)
	}
	fact("try", f.remedy())
	if out.Text != seen {
		fact("seen", seen)
	}
	if reading := r.ReadingOf(f); reading != nil && !inHeadline && !f.Undecided && f.Source != SourceMeasure {
		fact("result", r.NameSteps(reading.String()))
	}
	if f.Source == SourceExpectation {
		fact("", strings.Join(f.Details, "; "))
	} else {
		const shown = 3 // A stack or a history can be long.
		fact("", strings.Join(f.Details[:min(len(f.Details), shown)], "; "))
	}
	if len(c.findings) > 1 {
		out.Affects = c.affected()
	}
	if len(c.findings) > 1 || len(f.Details) > 0 {
		out.Details = c.details("")
	}
	return out
}

// affected names what the findings are about.
func (c runCause) affected() (names []string) {
	for i := range c.findings {
		f := &c.findings[i]
		name := c.run.NameSteps(f.name())
		if f.Source == SourceExpectation {
			name = "“" + name + "”"
		}
		if f.Undecided {
			name += " (not decided)"
		}
		if f.Source != SourceRun {
			names = append(names, name)
		}
	}
	return slices.Compact(names)
}

// details has all findings in full, each after a prefix.
func (c runCause) details(prefix string) (lines []string) {
	for _, f := range c.findings {
		lines = append(lines, prefix+c.run.NameSteps(f.String()))
		for _, detail := range f.Details {
			lines = append(lines, "  "+detail)
		}
	}
	return lines
}

// commands returns those that show the object behind the cause, and that repeat the run.
func (c runCause) commands() (facts []sheet.Fact) {
	f := &c.findings[0]
	objects, moment := f.Objects, ""
	if f.Cause != nil && f.Cause.Witness != (Ref{}) {
		objects = append([]Ref{f.Cause.Witness}, objects...)
	}
	if f.Source == SourceExpectation {
		moment = f.Subject
	}
	for _, ref := range objects {
		i := slices.IndexFunc(c.run.Objects, func(o Object) bool {
			return o.Step == "" && o.Expectation == moment && strings.EqualFold(strings.Replace(o.Name, " ", "/", 1), ref.String())
		})
		if i >= 0 {
			facts = append(facts, sheet.Fact{Label: "see", Text: c.run.Objects[i].Look, Command: true})
			break
		}
	}
	return append(facts, sheet.Repeat(c.run.Repeat))
}

// remedy says what to do about a finding. It is empty where the messages say so themselves.
func (f *Finding) remedy() string {
	c := cmp.Or(f.Cause, &RootCause{})
	switch {
	case c.Kind == CauseMissing:
		return fmt.Sprintf("add %s to the manifests, or correct its name in the pods' spec", c.Object)
	case c.Kind == CauseImage:
		return fmt.Sprintf("check the name %s, and what the scenario says about its pulls", c.Subject)
	case c.Kind == CauseScheduling && c.Field == "schedulerName":
		return "correct the pods' schedulerName, or add that scheduler to the cluster"
	case c.Kind == CauseScheduling && c.Field != "":
		return fmt.Sprintf("check the pods' %s, or add nodes that suit them", c.Field)
	case c.Kind == CauseScheduling:
		return "run with --explain POD, which shows why each node was refused"
	case c.Kind == CauseNode:
		return "spread replicas over more nodes, or allow the time that it takes to replace pods"
	case c.Kind == CauseQuota:
		return fmt.Sprintf("compare what the pods request with spec.hard of %s", c.Object)
	case c.Kind == CauseBudget:
		return fmt.Sprintf("have more ready replicas than %s requires", c.Object)
	case c.Kind == CauseWebhook:
		return fmt.Sprintf("check that the webhook %s has ready pods, and that it allows this object", c.Subject)
	case c.Field != "":
		return fmt.Sprintf("check the pods' %s", c.Field)
	case f.Code == CodeMeasureOutOfBounds:
		return "run with --verbose for all latencies, or with --html FILE for charts"
	case c.Kind == CauseState, f.Code == CodeExpectationViolated, f.Code == CodeExpectationOverdue:
		return "run with --html FILE for a timeline of what led to it"
	}
	return ""
}
