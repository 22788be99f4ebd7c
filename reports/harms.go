package reports

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// Outage is the longest time for which a workload that had served had no replica that serves, although it wanted one.
type Outage struct {
	Workload Ref     `json:"workload"`
	From     float64 `json:"fromSeconds"`
	Seconds  float64 `json:"seconds"`
	// Lasts says that the run ended before the outage did.
	Lasts bool `json:"lasts,omitempty"`
}

// String returns a clause about the outage.
func (o Outage) String() string {
	if o.Lasts {
		return fmt.Sprintf("%s had no serving replica for the last %s", o.Workload, layout.Moment(o.Seconds))
	}
	return fmt.Sprintf("%s had no serving replica for %s", o.Workload, layout.Moment(o.Seconds))
}

// Harms returns the bad things that have happened in the run, whether or not they have failed it.
func (r *Report) Harms() []sheet.Harm {
	lead, all := r.Lead(), r.lostJobs()
	for _, o := range r.Outages {
		named := lead != nil && (slices.Contains(lead.Objects, o.Workload) || r.topicOf(lead) == TopicUnready && len(r.Outages) == 1)
		all = append(all, sheet.Harm{Severity: sheet.Outage, Size: o.Seconds, Text: o.String(), InReason: named})
	}
	if lost, due := r.lostRequests(); lost > 0 {
		text := fmt.Sprintf("%s of %s requests %s lost", layout.Grouped(lost), layout.Grouped(due), wasOrWere(lost))
		share := float64(lost) / float64(due)
		all = append(all, sheet.Harm{Severity: sheet.Loss, Size: share, Text: text, InReason: r.topicOf(lead) == TopicLost})
	}
	if len(r.Saturated()) > 0 {
		all = append(all, sheet.Harm{Severity: sheet.Degradation, Text: "the control plane was saturated", InReason: true})
	}
	return all
}

// topicOf returns the topic of a finding's reading, if it has one. f may be nil.
func (r *Report) topicOf(f *Finding) Topic {
	if f == nil || f.Undecided || r.ReadingOf(f) == nil {
		return ""
	}
	return r.ReadingOf(f).Topic
}

// lostRequests counts the requests of all steps that failed or could not be sent, and all that were due.
func (r *Report) lostRequests() (lost, due int64) {
	for i := range r.Traffic {
		t := &r.Traffic[i]
		lost, due = lost+t.Failed+t.Unsent, due+t.Sent+t.Unsent
	}
	return lost, max(due, lost)
}

func (r *Report) lostJobs() (all []sheet.Harm) {
	for _, j := range r.Jobs {
		if lost, jobs := j.Metrics["jobs_never_fit"]+j.Metrics["jobs_unfinished"], j.Metrics["jobs"]; lost > 0 {
			text := fmt.Sprintf("%.0f of %s did not finish", lost, layout.Count(int(jobs), "job"))
			all = append(all, sheet.Harm{Severity: sheet.Loss, Size: lost / max(jobs, lost), Text: text})
		}
	}
	return all
}

func wasOrWere(n int64) string {
	if n == 1 {
		return "was"
	}
	return "were"
}

// harms returns those of all runs. isLead says that the reason of the suite is about this scenario.
func (g *group) harms(isLead bool) (all []sheet.Harm) {
	for _, r := range g.runs {
		for _, h := range r.Harms() {
			if len(g.runs) > 1 {
				h.Text += fmt.Sprintf(" with seed %d", r.Seed)
			}
			h.InReason = h.InReason && (isLead || h.Severity == sheet.Degradation) // The reason names saturation in any scenario.
			all = append(all, h)
		}
	}
	return all
}

// addHarms adds the harms of scenarios to the sheet of their suite. If there are any, the last table, which has a row for each scenario,
// gets a column with the worst.
func (t *tables) addHarms(s *sheet.Sheet, all []*group) {
	column := []sheet.Cell{{Text: "worst harm"}}
	for i, g := range all {
		own, cell := sheet.Sheet{Harms: g.harms(i == 0)}, sheet.Cell{}
		if worst, found := own.WorstHarm(); found {
			cell = sheet.Cell{Text: worst.Text, Status: sheet.Harmed}
		}
		for _, h := range own.Harms {
			if len(all) > 1 {
				h.Text += " in " + g.name
			}
			s.Harms = append(s.Harms, h)
		}
		column = append(column, cell)
	}
	if len(s.Harms) == 0 || len(all) == 1 { // The heading has the worst of a single scenario.
		return
	}
	table := t.sections[len(t.sections)-1].Table
	for i, cell := range column {
		table[i] = append(table[i], cell)
	}
}

// outages lists those of a run, the longest first.
func (t *tables) outages(r *Report) {
	var lines []sheet.Line
	for _, o := range r.Outages {
		lines = append(lines, sheet.Line{Text: o.String() + ", from " + layout.Moment(o.From), Status: sheet.Harmed})
	}
	t.lines("Outages", lines)
}

// lines adds a section that all renderings have, unless it would be empty.
func (t *tables) lines(title string, lines []sheet.Line) {
	if len(lines) > 0 {
		t.sections = append(t.sections, sheet.Section{Title: title, Lines: lines})
	}
}

func (c *figureList) outages() {
	for _, o := range c.run.Outages {
		c.row("outages", o.Workload.String(), "duration", &o.From, o.Seconds, "s")
	}
}
