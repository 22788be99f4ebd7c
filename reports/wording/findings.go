package wording

import (
	"cmp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// SheetFindings returns an entry for each cause of some of the run's findings, the most harmful first.
func SheetFindings(r *reports.Report, findings []reports.Finding) (all []sheet.Finding) {
	for i, c := range rankedCauses(r, findings) {
		f := c.describe()
		if i == 0 {
			f.Facts = append(f.Facts, c.commands()...)
		}
		all = append(all, f)
	}
	return all
}

// runCause is the findings of a run that have one cause. The first speaks for all.
type runCause struct {
	run      *reports.Report
	findings []reports.Finding
}

// rankedCauses groups findings by cause. That of the run's Lead comes first, and the others follow by harm and by number of findings.
// Steps, expectations and measures that the run did not reach go with what has ended it.
func rankedCauses(r *reports.Report, findings []reports.Finding) (all []runCause) {
	lead := r.Lead()
	order := func(f reports.Finding) int {
		if lead != nil && f.Source == lead.Source && f.Object == lead.Object && f.Code == lead.Code {
			return -1
		}
		return harmRank(&f)
	}
	findings = slices.SortedStableFunc(slices.Values(findings), func(a, b reports.Finding) int { return cmp.Compare(order(a), order(b)) })
	if reports.OnlyCutOff(findings) >= 0 {
		return []runCause{{r, findings}}
	}
	hasEnded := func(f reports.Finding) bool {
		return f.ShowsEarlyEnd() || f.Source == reports.SourceExpectation && !f.Undecided
	}
	endedEarly, failedEarly := slices.ContainsFunc(findings, reports.Finding.ShowsEarlyEnd), slices.ContainsFunc(findings, hasEnded)
	var unmeasured []reports.Finding
	for _, g := range reports.GroupByCause(findings) {
		f := &g.Findings[0]
		if f.Code == reports.CodeMeasureMissing && (endedEarly || failedEarly && f.Undecided) {
			unmeasured = append(unmeasured, g.Findings...)
			continue
		}
		wasCutOff := f.Code == reports.CodeStepUnfinished && r.Partial != ""
		if wasCutOff || f.Code == reports.CodeStepNotStarted || f.Code == reports.CodeExpectationUndecided {
			if i := slices.IndexFunc(all, runCause.isAboutTheEnd); i >= 0 {
				all[i].findings = append(all[i].findings, g.Findings...)
				continue
			}
		}
		all = append(all, runCause{r, g.Findings})
	}
	if i := slices.IndexFunc(all, func(c runCause) bool { return slices.ContainsFunc(c.findings, hasEnded) }); i >= 0 {
		all[i].findings = append(all[i].findings, unmeasured...)
	}
	slices.SortStableFunc(all, func(a, b runCause) int {
		return cmp.Or(cmp.Compare(order(a.findings[0]), order(b.findings[0])), cmp.Compare(len(b.findings), len(a.findings)))
	})
	showMissingEarly(all)
	return all
}

// harmRank is lowest for the worst findings. Unlike in Report.Findings, all that the scenario asks for comes before objects.
func harmRank(f *reports.Finding) int {
	n := slices.Index([]reports.Source{
		reports.SourcePromise, reports.SourceController, reports.SourceStep, reports.SourceExpectation, reports.SourceMeasure,
		reports.SourceObject, reports.SourceRun,
	}, f.Source)
	if f.Undecided && f.Source != reports.SourceRun {
		return n + 10
	}
	return n
}

// harm is that of the worst finding.
func (c runCause) harm() int {
	worst := slices.MinFunc(c.findings, func(a, b reports.Finding) int { return harmRank(&a) - harmRank(&b) })
	return harmRank(&worst)
}

// isAboutTheEnd reports whether the cause says that the run ended too early.
func (c runCause) isAboutTheEnd() bool {
	f := &c.findings[0]
	return f.ShowsEarlyEnd() || f.Code == reports.CodeExpectationUndecided
}

// key is equal for the same cause with other seeds.
func (c runCause) key() reports.CauseKey {
	f := &c.findings[0]
	if f.Cause != nil {
		return f.Cause.Key()
	}
	return reports.CauseKey{Kind: reports.CauseKind(f.Source), Code: f.Code, Reason: f.Reason, Subject: f.Object}
}

// inWords returns a finding as its reading has it, or else with its message.
func inWords(r *reports.Report, f *reports.Finding) string {
	name := layout.OneLine(r.NameSteps(f.Name()))
	if layout.Width(name) > reports.LongestName {
		name = layout.Shorten(name, shortName)
	}
	worded := *f
	if reading := r.ReadingOf(f); reading != nil && reading.Seen != "" && !f.Undecided {
		worded.Message = reading.String()
		if reading.When != "" {
			worded.Message += " (" + reading.When + ")"
		}
	} else if f.Source == reports.SourceStep { // The error of a step without a name may begin with the same command.
		worded.Message = strings.TrimPrefix(f.Message, f.Object+": ") //wording:allow It only avoids saying the same twice.
		worded.Message = joinErrors(worded.Message)
	}
	return r.NameSteps(worded.Called(name))
}

// joinErrors puts the errors of a command, one in each line, into one line. It leaves out repeated ones. The first line may begin with
// the command.
func joinErrors(lines string) (joined string) {
	var seen []string
	for line := range strings.Lines(lines) {
		line = strings.TrimSpace(line)
		isFirst := len(seen) > 0 && strings.HasSuffix(seen[0], ": "+line) //wording:allow It only avoids saying the same twice.
		switch {
		case line == "", isFirst, slices.Contains(seen, line):
			continue
		case joined == "" || strings.HasSuffix(joined, ":"):
			joined = strings.TrimSpace(joined + " " + line)
		default:
			joined += "; " + line
		}
		seen = append(seen, line)
	}
	return joined
}

// describe returns the cause without commands.
func (c runCause) describe() sheet.Finding {
	if at := slices.IndexFunc(c.findings, listsMissing); at >= 0 {
		return c.describeMissing(at)
	}
	r, f := c.run, &c.findings[0]
	seen, out := inWords(r, f), SheetCause(r, f)
	out.Text, out.Place = cmp.Or(out.Text, seen), c.place()
	fact := func(label, text string) {
		if text != "" {
			out.Facts = append(out.Facts, sheet.Fact{Label: label, Text: text})
		}
	}
	if out.Text != seen {
		fact("seen", seen)
	}
	if last := c.lastObject(); last != nil && !slices.Contains(last.Objects, last.Cause.Witness) {
		fact("at the end", inWords(r, last))
	}
	const shown = 3 // A stack or a history can be long.
	if f.Code == reports.CodeProgramFailed {
		if len(f.Details) > 1 { // The message has the very last line.
			fact("last lines", strings.Join(f.Details[max(len(f.Details)-shown, 0):], "; "))
		}
	} else if f.Source != reports.SourceExpectation {
		fact("", strings.Join(f.Details[:min(len(f.Details), shown)], "; "))
	} else if reading := r.ReadingOf(f); reading == nil || reading.Subject == "" || f.Undecided { // Only the expression says what was read.
		fact("", strings.Join(f.Details, "; "))
	}
	if failed, waiting := c.units(); len(failed) > 0 {
		out.Affects = slices.Concat(failed, c.decided().affected())
		fact("waiting for it", strings.Join(waiting, ", "))
	} else if len(c.findings) > 1 {
		out.Affects = c.affected()
	}
	if len(c.findings) > 1 || len(f.Details) > 0 || seen != f.String() {
		out.Details = c.details("")
	}
	return out
}

// lastObject returns the last further finding about an object, or nil. Workloads come after their pods.
func (c runCause) lastObject() *reports.Finding {
	for i := len(c.findings) - 1; i > 0; i-- {
		if c.findings[i].Source == reports.SourceObject && c.findings[i].Cause != nil {
			return &c.findings[i]
		}
	}
	return nil
}

// units returns the units whose steps have failed, and the other ones that were held back.
func (c runCause) units() (failed, waiting []string) {
	for i := range c.findings {
		f := &c.findings[i]
		switch unit := unitOf(c.run, f); {
		case unit == "", slices.Contains(failed, unit), slices.Contains(waiting, unit):
		case f.Undecided:
			waiting = append(waiting, unit)
		default:
			failed = append(failed, unit)
		}
	}
	return failed, waiting
}

// unitOf returns the unit of a finding about a step, or "".
func unitOf(r *reports.Report, f *reports.Finding) string {
	if i := slices.IndexFunc(r.Timeline, func(s reports.Step) bool { return f.Source == reports.SourceStep && s.ID == f.Subject }); i >= 0 {
		return r.Timeline[i].Unit
	}
	return ""
}

// decided returns the cause without the findings about steps and without what was not decided.
func (c runCause) decided() runCause {
	isLeftOut := func(f reports.Finding) bool { return f.Undecided || f.Source == reports.SourceStep }
	return runCause{c.run, slices.DeleteFunc(slices.Clone(c.findings), isLeftOut)}
}

// affected names what the findings are about.
func (c runCause) affected() (names []string) {
	for i := range c.findings {
		f := &c.findings[i]
		name := c.run.NameSteps(f.Name())
		if f.Source == reports.SourceExpectation {
			name = "“" + name + "”"
		}
		m := slices.IndexFunc(c.run.Measures, func(m reports.Measure) bool { return m.ID == f.Subject })
		if m >= 0 && f.Source == reports.SourceMeasure {
			name = c.run.NameSteps(c.run.Measures[m].Title())
		}
		if f.Undecided {
			name += " (not decided)"
		}
		if f.Source != reports.SourceRun {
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
	if f.Cause != nil && f.Cause.Witness != (reports.Ref{}) {
		objects = append([]reports.Ref{f.Cause.Witness}, objects...)
	}
	if f.Source == reports.SourceExpectation {
		moment = f.Subject
	}
	for _, ref := range objects {
		i := slices.IndexFunc(c.run.Objects, func(o reports.Object) bool {
			return o.Step == "" && o.Expectation == moment && strings.EqualFold(strings.Replace(o.Name, " ", "/", 1), ref.String())
		})
		if i >= 0 {
			facts = append(facts, sheet.Fact{Label: "see", Text: c.run.Objects[i].Look, Command: true})
			break
		}
	}
	return append(facts, sheet.Repeat(c.run.Repeat))
}

// place returns that of the first finding that has one.
func (c runCause) place() string {
	for i := range c.findings {
		if place := c.findings[i].Place.String(); place != "" {
			return place
		}
	}
	return ""
}
