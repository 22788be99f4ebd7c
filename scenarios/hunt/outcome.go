package hunt

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/story"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/shrink"
)

// Outcome is the result of Run.
type Outcome struct {
	// Scenario is the name of the scenario.
	Scenario string
	// Survey is the report of the run without faults. If that failed, nothing else was tried, and Hunt is nil unless it has the
	// parts of another build.
	Survey *reports.Report
	// Hunt has the figures of the trials.
	Hunt *Hunt
	// Resumed is how many of the trials come from the journal, and Took is the host's time for the others.
	Resumed int
	Took    time.Duration
	// Earlier is the journal that this hunt has replaced, or nil.
	Earlier *Earlier
	// Drilled is the number of the drill's trials; see Options.Application.
	Drilled int
	// Outage says which workload with a single replica was down the longest in these trials, or is empty. That fails no hunt.
	Outage string

	// Findings are all findings. Those that fail the hunt come first.
	Findings []*Found
	// Notes say what was assumed, accepted, not checked or not tried.
	Notes []reports.Note
	// Idle is the reason why the trials show nothing, or nil.
	Idle error

	// These are paths in Options.Folder, or empty: the page of the hunt, the scenario of its seed if it has only one, and the folder
	// with findings of earlier hunts that this one did not have.
	PagePath, PlanPath, EarlierFolder string

	file    string
	options Options
	folder  *folder
	err     error

	announced announced
	// drillCauses are the findings of the drill that fail the hunt, by cause.
	drillCauses []sheet.Finding
	drillHarms  []sheet.Harm
	// drillReason is the effect of the first of drillCauses.
	drillReason string
}

// Found is a finding with everything that the hunt knows about it.
type Found struct {
	reports.Tallied
	// Title says what broke.
	Title string
	// Beyond says how the faults exceed the budget, if they do.
	Beyond string
	// Runs is the number of trials that had the finding. It is 0 for findings of the drill and of the run without faults.
	Runs int
	// Shrunk and Story are nil unless the finding was shrunk and explained. An excused finding has no story.
	Shrunk *shrink.Shrunk
	Story  *story.Story
	// Path is that of the finding's files without their extensions, or empty.
	Path string
	// Remarks are what else a reader must know about the finding.
	Remarks []string

	group *Group
	// drilled is true for the findings of the drill.
	drilled bool
}

// Tally returns the findings and notes in the form that all commands share.
func (o *Outcome) Tally() *reports.Tally {
	t := &reports.Tally{Name: o.Scenario, File: o.file, Runs: o.Drilled, Findings: []*reports.Tallied{}}
	if o.Hunt != nil {
		t.Runs += o.Hunt.Tried
	} else if o.Survey != nil {
		t.Runs = 1
	}
	for _, f := range o.Findings {
		own := f.Tallied
		t.Findings = append(t.Findings, &own) // Tally.Add would merge findings that have the same key and different reasons.
	}
	if o.Idle != nil {
		idle := reports.Finding{Source: reports.SourceRun, Code: findings.CodeNothingShown, Object: o.Scenario, Message: o.Idle.Error(),
			Undecided: true}
		t.Add(reports.Tallied{Finding: idle, Repeat: o.options.Commands.Hunt})
	}
	for _, n := range o.Notes {
		t.AddNote(n)
	}
	return t
}

// Failed reports whether there is a finding without an excuse, or the hunt shows nothing, or it ended with an error.
func (o *Outcome) Failed() bool {
	return o.err != nil || (&reports.Summary{Tallies: []*reports.Tally{o.Tally()}}).Verdict() != reports.Held
}

func (o *Outcome) addSurveyFindings(s *scenarios.Scenario) {
	added := findings.ChecksIn(s, nil) // It may be the file of a finding.
	for _, f := range o.Survey.NamedFindings() {
		o.Findings = append(o.Findings, &Found{
			Tallied: reports.Tallied{
				Finding: f, Repeat: o.Survey.Repeat, Seeds: []uint64{o.Survey.Seed}, Whose: findings.Whose(added.FindingOf(&f), false),
			},
			Title: "without any fault: " + f.String(),
		})
	}
}

// collect adds the findings and notes of the trials.
func (o *Outcome) collect() {
	for _, g := range o.Hunt.Groups() {
		o.Findings = append(o.Findings, o.foundOf(g))
	}
	for _, g := range sorted(o.Hunt.filtered) {
		f := o.foundOf(g)
		o.excuse(f)
		o.Findings = append(o.Findings, f)
	}
	o.sortFindings()
	o.Notes = slices.Concat(o.Hunt.exploration.correct(o.Notes), o.Hunt.notes(), o.Hunt.worstNotes(), o.timeNotes())
	if o.options.Split.OfOtherBuild() {
		o.noteOtherBuild()
	}
}

func (o *Outcome) sortFindings() {
	order := []reports.Excuse{"", reports.BeyondBudget, reports.KnownBug, reports.Filtered, reports.AcceptedByUser}
	slices.SortStableFunc(o.Findings, func(a, b *Found) int { return slices.Index(order, a.Excuse) - slices.Index(order, b.Excuse) })
}

func (o *Outcome) foundOf(g *Group) *Found {
	f := &Found{Title: g.String(), Beyond: g.Beyond, Runs: g.Runs, group: g}
	f.Tallied = reports.Tallied{
		Finding: *findings.Reported(&g.Finding), Repeat: o.options.Commands.seed(strconv.FormatUint(g.Seed, 10)), Seeds: g.Seeds,
	}
	if g.Beyond != "" {
		f.Excuse = reports.BeyondBudget
	}
	if f.Whose = findings.Whose(&g.Finding, len(o.Hunt.ground.Scenario.Spec.Bugs) > 0); g.Class == findings.Outage {
		f.Remarks = slices.Clone(f.Details)
	}
	if f.Whose == reports.OfApplication && g.Best.Origin.BlamesControlPlane {
		f.Whose = reports.OfControlPlane
	}
	if crashing := g.Best.Origin.Services.Crashing; crashing != "" && g.Class != findings.Unsettled {
		f.Remarks = append(f.Remarks, crashing)
	}
	if g.Upstream != "" {
		f.Title += " (a known bug of Kubernetes)"
		f.Remarks = []string{fmt.Sprintf("see fauxkube show %s; --ignore %[1]s accepts it", g.Upstream)}
	}
	return f
}
