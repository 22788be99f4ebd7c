package hunt

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/page"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/sim/marks"
)

// Page returns the outcome in the words of the hunt's page. Its links are relative to Options.Folder.
func (o *Outcome) Page() *page.Hunt {
	budget := plans.DefaultBudget
	if o.options.Budget != nil {
		budget = *o.options.Budget
	}
	p := &page.Hunt{Scenario: o.Scenario, Summary: "no trials", Budget: budget.String(), Repeat: o.options.Commands.Hunt, Again: o.options.Commands.seed("SEED")}
	if o.Survey != nil {
		p.Question = o.Survey.Scenario.Description
	}
	if o.err != nil {
		p.Idle = "the hunt did not finish: " + o.err.Error()
	} else if o.Idle != nil {
		p.Idle = o.Idle.Error()
	}
	var notes []reports.Note
	p.Saturated, notes = reports.SplitSaturation(o.Tally().Notes)
	for _, n := range notes {
		if n.Code == codeDownInDrill && !o.Failed() {
			p.Outages = append(p.Outages, n.Message)
		} else {
			p.Omissions = append(p.Omissions, n.Message)
		}
	}
	for _, f := range o.Findings {
		p.Findings = append(p.Findings, o.pageFinding(f))
	}
	if o.Hunt != nil {
		o.addFigures(p)
	}
	return p
}

func (o *Outcome) addFigures(p *page.Hunt) {
	h := o.Hunt
	simulated := units.Seconds(h.Simulated)
	if minutes := timeline.Seconds(h.Simulated).Round(time.Minute); minutes > 0 {
		simulated = units.ShortClock(minutes)
	}
	p.Summary = fmt.Sprintf("%s in %v, %s simulated", units.Count(h.Tried-o.Resumed, "run"), o.extent(), simulated)
	if o.Resumed > 0 {
		p.Summary = units.Count(o.Resumed, "earlier run") + " and " + p.Summary
	}
	if o.Drilled > 0 {
		p.Summary += ", and a drill of " + units.Count(o.Drilled, "run")
	}
	for _, k := range h.Figures() {
		if k.Settled > 0 {
			p.Kinds = append(p.Kinds, page.HuntKind{Name: k.Kind, Count: k.Count, Average: k.Sum / float64(k.Settled), Most: k.Worst, Seed: k.WorstSeed})
		}
	}
	if s := h.Scheduling; s.Runs > 0 {
		rounded := func(ms float64) time.Duration { return timeline.Seconds(ms / 1000).Round(time.Millisecond) }
		p.Scheduling = fmt.Sprintf("pods waited for the scheduler for %v (p99, average of the runs), at most %v, with seed %d", rounded(s.Sum/float64(s.Runs)), rounded(s.Worst), s.WorstSeed)
	}
	if len(h.ground.Replaced) > 0 { // Only models mark their rare states.
		return
	}
	for _, name := range slices.Concat(marks.Names(), slices.Sorted(maps.Keys(h.services.satisfied))) {
		p.Marks = append(p.Marks, page.HuntMark{Name: name, Count: h.marks[name]})
	}
}

func (o *Outcome) pageFinding(f *Found) page.HuntFinding {
	row := page.HuntFinding{
		Title: f.Title, Beyond: f.Beyond, Filtered: f.Excuse != "" && f.Excuse != reports.BeyondBudget,
		Repeat: f.Repeat, Note: strings.Join(f.Remarks, "; "), Explanation: f.Story, Whose: f.whoseText(),
	}
	if f.Excuse == reports.KnownBug {
		row.Excuse = "only a warning"
	}
	switch {
	case f.group != nil:
		row.Count = fmt.Sprintf("%d of %d runs, seed %s", f.Runs, o.Hunt.Tried, units.Numbers(f.Seeds))
	case o.Hunt != nil && o.Drilled == 0 && o.options.Split.OfOtherBuild():
		row.Count = "a run of this build without faults"
	case o.Hunt != nil:
		row.Count, row.Cause = "the drill", strings.TrimSuffix(strings.Join(f.Details, "; "), ".")
	}
	if small := f.Shrunk; small != nil && !small.Unsure {
		row.Size = small.Size()
		if kinds := small.Triggers(); len(kinds) > 0 {
			row.Size += " (" + strings.Join(kinds, ", ") + ")"
		}
		if small.Unfinished {
			row.Size += fmt.Sprintf("; shrinking stopped after %d runs", small.Runs)
		}
	}
	if f.Story != nil {
		row.Answer, row.Cause = f.Story.Answer, f.Story.Cause
		row.Story, row.File = filepath.Base(f.Path)+".html", filepath.Base(f.Path)+".yaml"
	}
	return row
}

// writePage also replaces the page of an earlier hunt if this one has failed, because that page could be taken for a success.
func (o *Outcome) writePage() error {
	if o.folder == nil {
		return nil
	}
	if err := writePage(o.folder.pagePath(), o.sheet(true).WriteHTML); err != nil {
		return err
	}
	o.PagePath = o.folder.pagePath()
	return nil
}
