package comparison

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
)

const (
	// codeFailedCheck is the code of a finding that a file of an older release records only as a FailedCheck.
	codeFailedCheck reports.Code = "failed-check"
	// CodeNoDifference is the code of a note that says that two schedulers behaved alike in every run.
	CodeNoDifference reports.Code = "no-difference"
)

// Tallies returns the findings and notes of each scheduler in each scenario. Schedulers without runs are left out.
func (d *Document) Tallies() []*reports.Tally {
	all := []*reports.Tally{}
	for _, scenario := range d.Scenarios {
		for _, s := range d.candidates() {
			t := d.tally(scenario.Name, s)
			for _, n := range d.comparisonNotes(scenario.Name, s) {
				t.AddNote(n)
			}
			if t.Runs > 0 {
				all = append(all, t)
			}
		}
	}
	return all
}

// runsOf returns the runs of a scheduler in a scenario, by seed.
func (d *Document) runsOf(scenario, scheduler string) (all []*Run) {
	for i := range d.runs {
		if r := &d.runs[i]; r.Scenario == scenario && r.Scheduler == scheduler {
			all = append(all, r)
		}
	}
	return all
}

// tally sums up the findings and notes of a scheduler's runs.
func (d *Document) tally(scenario, scheduler string) *reports.Tally {
	t := &reports.Tally{Name: scenario + ": " + scheduler, Findings: []*reports.Tallied{}}
	for _, r := range d.runsOf(scenario, scheduler) {
		t.Runs++
		for _, f := range r.Failures() {
			t.Add(reports.Tallied{Finding: f, Repeat: r.Repeat, Seeds: []uint64{r.Seed}})
		}
		for _, n := range r.Notes {
			if n.Code == reports.CodeRepeatUnchecked && slices.ContainsFunc(t.Notes, func(n reports.Note) bool { return n.Code == reports.CodeControllerRepeats }) {
				n.Message = "only the first seed had a second run of " + n.Subject + ", so the others are not known to repeat"
			}
			t.AddNote(n)
		}
	}
	return t
}

// Failures returns the run's findings, or else the checks that its measures name as failed.
func (r *Run) Failures() (all []reports.Finding) {
	if len(r.Findings) > 0 {
		return r.Findings
	}
	for _, m := range r.Measures {
		if check, failed := strings.CutPrefix(m.Metric, failedPrefix); failed {
			all = append(all, reports.Finding{Source: reports.SourceExpectation, Code: codeFailedCheck, Object: check, Message: "it did not hold"})
		}
	}
	return all
}

// comparisonNotes returns what only the comparison with the other schedulers shows about one.
func (d *Document) comparisonNotes(scenario, scheduler string) (notes []reports.Note) {
	notes = prose{d}.idleNotes(scenario)
	if e := d.exclusion(scenario, scheduler, d.Deciding(scenario)); e.Than != "" {
		notes = append(notes, reports.Note{Kind: reports.Remark, Code: e.Code, Message: scheduler + " cannot win: it " + d.whyExcluded(scenario, scheduler)})
	}
	if text := d.sameBehaviorNote(scenario, scheduler); text != "" {
		notes = append(notes, reports.Note{Kind: reports.Skipped, Code: CodeNoDifference, Message: text})
	}
	return notes
}

// sameBehaviorNote says that a scheduler behaved like one that was named before it, or returns "".
func (d *Document) sameBehaviorNote(scenario, scheduler string) string {
	measured := d.byMedian(scenario, d.Deciding(scenario))
	if !slices.Contains(measured, scheduler) {
		return ""
	}
	const advice = "their differences had no effect. Compare them on a scenario in which these matter"
	own := d.runsOf(scenario, scheduler)
	for _, other := range d.Schedulers[:slices.Index(d.Schedulers, scheduler)] {
		switch others := d.runsOf(scenario, other); {
		case !slices.Contains(measured, other), d.differInTime(scenario, scheduler, other):
		case slices.EqualFunc(own, others, func(a, b *Run) bool { return a.Seed == b.Seed && a.SameMeasures(b) }):
			return fmt.Sprintf("%s and %s have identical results in every run: %s", scheduler, other, advice)
		case d.Compared == "" && slices.EqualFunc(own, others, func(a, b *Run) bool { return a.Placements != "" && a.Placements == b.Placements }):
			return fmt.Sprintf("%s and %s put the same pods on the same nodes in every run: except for timing, %s", scheduler, other, advice)
		}
	}
	return ""
}

// SameMeasures reports whether two runs measured equal values.
func (r *Run) SameMeasures(other *Run) bool {
	return slices.EqualFunc(r.Measures, other.Measures, func(a, b catalogue.Measure) bool {
		return a.Metric == b.Metric && a.Value == b.Value && same(a.At, b.At)
	})
}

// CodeNeverActed is the code of a note of a run that names a part of a scheduler's configuration that had no effect.
const CodeNeverActed reports.Code = "never-acted"

// warnings returns the sentences that belong beside the conclusion: who cannot win, and what never acted.
func (d prose) warnings(scenario string) []string {
	lines := append(d.exclusionLines(scenario), d.noteLines(scenario, CodeNeverActed)...)
	for _, s := range d.candidates() {
		if text := d.sameBehaviorNote(scenario, s); text != "" {
			lines = append(lines, text+".")
		}
	}
	return lines
}

// noteLines returns the notes with CodeNeverActed or reports.CodeSaturated, or all others if code is empty.
func (d prose) noteLines(scenario string, code reports.Code) (lines []string) {
	for _, n := range d.runNotes(scenario) {
		if n.Code == code || code == "" && n.Code != CodeNeverActed && n.Code != reports.CodeSaturated {
			lines = append(lines, n.Message)
		}
	}
	return lines
}
