package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/story"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/uses"
)

// diagnosis is the cause that a report gives a finding, together with the faults and operations of the trial.
type diagnosis struct {
	report  *reports.Report
	finding reports.Finding
	// needed are the faults and operations without which the failure is gone, and unproven the others.
	needed, unproven []story.Event
	// rare are the rare events that the hunt has turned on, and that shrinking could not leave out.
	rare []string
	// added are the names of the steps that the hunt has added.
	added []string
	// writes is the result of the run in which no write is lost. It has no text if there was none.
	writes sheet.Fact
}

// newDiagnosis looks a finding up in a report. triggers are the faults and operations, and needed the IDs of those that it needs.
func newDiagnosis(report *reports.Report, f *findings.Finding, triggers []story.Event, needed []string) *diagnosis {
	d := &diagnosis{report: report, finding: *cmp.Or(findingIn(report, f), findings.Reported(f))}
	for _, e := range triggers {
		// The experiments have controls, which the run without the step lacks.
		isRefuted := slices.Contains(d.evidence().Cleared, e.Step)
		if slices.Contains(needed, e.Step) && !isRefuted || d.isConfirmed(e) {
			d.needed = append(d.needed, e)
		} else {
			d.unproven = append(d.unproven, e)
		}
	}
	return d
}

// findingIn returns a finding as a report has it, or nil.
func findingIn(report *reports.Report, f *findings.Finding) *reports.Finding {
	want := findings.Reported(f)
	alike := slices.DeleteFunc(report.Findings(), func(other reports.Finding) bool { return other.Key() != want.Key() })
	if len(alike) == 0 {
		return nil
	}
	same := slices.IndexFunc(alike, func(other reports.Finding) bool { return other.Object == want.Object })
	return &alike[max(same, 0)]
}

// isConfirmed reports whether an experiment of the report has removed the failure by undoing the step of an event, and no other step.
func (d *diagnosis) isConfirmed(e story.Event) bool {
	return slices.ContainsFunc(d.evidence().Confirmed, func(c reports.Confirmation) bool { return slices.Equal(c.Steps, []string{e.Step}) })
}

func (d *diagnosis) evidence() reports.Evidence {
	if c := d.finding.Cause; c != nil && c.Evidence != nil {
		return *c.Evidence
	}
	return reports.Evidence{}
}

// Cause returns the report's cause with a confirmation for each needed step. It may be nil.
func (d *diagnosis) Cause() *reports.RootCause {
	if len(d.needed) == 0 {
		return d.finding.Cause
	}
	c := *cmp.Or(d.finding.Cause, &reports.RootCause{Kind: reports.CauseUntraced})
	c.Evidence = new(d.evidence())
	others := withoutEventsOf(d.needed, c.Step)
	beginsWithStep := c.Origin != nil && (c.Origin.Kind == reports.OriginStep || c.Origin.Kind == reports.OriginFault)
	if beginsWithStep && len(others) < len(d.needed) && c.Basis != reports.ByRace { // Only the step is proven, and no field on the trail.
		c.Basis = reports.ByExperiment
	}
	if !c.IsEstablished() || c.Basis == reports.ByRace {
		c = d.blameNeeded(&c)
	} else if unnamed := slices.DeleteFunc(others, d.isConfirmed); len(unnamed) > 0 {
		c.Text += "; it also needs " + listEvents(unnamed)
	}
	c.Evidence.Confirmed = d.confirmations()
	return &c
}

// blameNeeded replaces a cause without a confirmed origin by the steps that the failure needs. A race stays in the evidence.
func (d *diagnosis) blameNeeded(seen *reports.RootCause) reports.RootCause {
	first, text := d.needed[0], "it broke after "+listEvents(d.needed)
	c := reports.RootCause{
		Kind: reports.CauseStep, Step: first.Step, Fault: first.Fault, Witness: seen.Witness, Text: text,
		Origin: &reports.Origin{Kind: reports.OriginStep, Links: []string{text}}, Basis: reports.ByExperiment, Evidence: seen.Evidence,
	}
	c.Evidence.Summary, c.Evidence.Chain = text, nil
	if len(d.needed) > 1 {
		c.Evidence.Summary = fmt.Sprintf("it broke because %d faults or operations came together", len(d.needed))
		c.Evidence.Chain = describeEvents(d.needed)
	}
	if first.Fault {
		c.Kind, c.Origin.Kind = reports.CauseFault, reports.OriginFault
	}
	return c
}

// confirmations returns those of the report, and one for each needed step that they lack.
func (d *diagnosis) confirmations() []reports.Confirmation {
	all := slices.Clone(d.evidence().Confirmed)
	for _, e := range d.needed {
		if !d.isConfirmed(e) {
			all = append(all, reports.Confirmation{Steps: []string{e.Step}, Text: d.report.NameSteps("without step " + e.Step)})
		}
	}
	return all
}

// answer returns the value and the bound of the finding, or "".
func (d *diagnosis) answer() string {
	if d.report.ReadingOf(&d.finding) == nil {
		return ""
	}
	return d.report.AnswerTo(&d.finding).Text
}

// trail returns the links that lead to the finding. A report has them only for the cause of its leading finding.
func (d *diagnosis) trail() []reports.Cause {
	lead, c := d.report.Lead(), d.finding.Cause
	if lead == nil || lead.Cause == nil || c == nil || lead.Cause.Key() != c.Key() {
		return nil
	}
	return d.report.Causes
}

// Sentence returns the value of story.Story.Cause.
func (d *diagnosis) Sentence() string {
	var parts []string
	if c := d.Cause(); c.IsEstablished() {
		parts = append(parts, d.report.NameSteps(c.Text))
	}
	if text := d.circumstances(); text != "" {
		parts = append(parts, text)
	}
	return strings.Join(parts, "; ")
}

// circumstances names the rare events, faults and operations that no run has confirmed, or says that the trial has none at all.
func (d *diagnosis) circumstances() string {
	rare := "the hunt had turned on rare events of Kubernetes: " + strings.Join(d.rare, ", ")
	switch {
	case len(d.rare) > 0 && len(d.unproven) > 0:
		return "it broke after " + listEvents(d.unproven) + "; " + rare
	case len(d.rare) > 0:
		return rare
	case len(d.unproven) > 0:
		return "it broke after " + listEvents(d.unproven)
	case len(d.needed) > 0:
		return ""
	case len(d.report.Planted) > 0:
		return "it broke without any fault, in a run with a planted bug"
	}
	return "it broke without any fault or added operation"
}

// Sheet returns the cause as the command run shows it, without the hints about that command's flags.
func (d *diagnosis) Sheet() sheet.Finding {
	f := d.finding
	f.Cause = d.Cause()
	out := wording.SheetCause(d.report, &f)
	out.Facts = slices.DeleteFunc(out.Facts, func(fact sheet.Fact) bool { return fact.Label == sheet.Hint })
	if f.Source == reports.SourceController && out.Text == "" && len(d.needed) > 0 { // A program's own words name no fault.
		out.Text = "it broke after " + listEvents(d.needed)
	}
	evidence := wording.CauseFacts(f.Cause)
	for i, fact := range out.Facts { // A terminal must not cut the list of needed steps.
		out.Facts[i].Whole = fact.Label != sheet.Try && slices.Contains(evidence, fact)
	}
	out.Facts = append(out.Facts, d.writes, sheet.Fact{Label: "when", Text: d.circumstances()})
	out.Facts = append(out.Facts, sheet.Fact{Label: "just before", Text: d.recentStep()})
	return out
}

// recentStep names the scenario's last step if that began shortly before the failure, and no experiment has confirmed or cleared it.
func (d *diagnosis) recentStep() string {
	const shortly = 30 // seconds
	known := slices.Clone(d.evidence().Cleared)
	for _, c := range d.evidence().Confirmed {
		known = append(known, c.Steps...)
	}
	at := api.Deref(d.finding.At, 0)
	for _, s := range slices.Backward(d.report.Timeline) {
		began := api.Deref(s.Started, 0)
		isOwn := !s.Waits && !slices.Contains(d.added, s.ID) && began >= uses.LateStart.Seconds()
		if isOwn && began < at && at-began <= shortly && !slices.Contains(known, s.ID) {
			return fmt.Sprintf("step %s began %s before the failure", d.report.NameSteps(s.ID), units.Moment(at-began))
		}
	}
	return ""
}

// belowTitle turns the sentence and the chain of a cause into facts, so that the title of the finding stays the headline.
func belowTitle(cause sheet.Finding) sheet.Finding {
	facts := []sheet.Fact{{Label: "cause", Text: cause.Text}, {Label: "events", Text: strings.Join(cause.Chain, "; ")}}
	return sheet.Finding{Facts: slices.Concat(facts, cause.Facts)}
}

func withoutEventsOf(events []story.Event, step string) []story.Event {
	return slices.DeleteFunc(slices.Clone(events), func(e story.Event) bool { return e.Step == step })
}

// longestEvent is the width at which a cause shortens the description of a fault.
const longestEvent = 160

func listEvents(events []story.Event) string { return strings.Join(describeEvents(events), " and ") }

func describeEvents(events []story.Event) (texts []string) {
	for _, e := range events {
		texts = append(texts, fmt.Sprintf("“%s” at %s", layout.Cut(layout.OneLine(e.Text), longestEvent), units.Moment(e.At.Seconds())))
	}
	return texts
}
