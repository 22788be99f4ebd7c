package fit

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// Sheet returns the answer, the pools, and why they are not smaller.
func (p *Plan) Sheet() *sheet.Sheet {
	if len(p.Findings) > 0 {
		return p.refusal()
	}
	s := &sheet.Sheet{Status: sheet.Done, Reason: p.headline(), Next: p.next(), Extent: p.effort()}
	s.Sections = []sheet.Section{{Table: p.table()}, p.limits(), p.candidates()}
	if p.PendingPods > 0 {
		wording.AddNotes(s, reports.Note{
			Code: codeOthersPending, Message: "no room is provided for " + units.Count(p.PendingPods, "pending pod"),
		})
	}
	wording.AddNotes(s, p.Notes...)
	s.Notes = append(s.Notes, sheet.Note{Text: p.requirement()})
	return s
}

// refusal says why nothing was searched, with one finding for each kind of problem.
func (p *Plan) refusal() *sheet.Sheet {
	s := &sheet.Sheet{Status: sheet.Undecided, Reason: "today's cluster is not ready in the simulation, so nothing could be compared with it"}
	if p.Findings[0].Code == CodeUnknown {
		s.Reason = "it is not known whether fewer nodes have the devices that pods claim"
	}
	index := map[reports.Key]int{}
	for _, f := range p.Findings {
		if !f.Undecided {
			s.Status = sheet.Failed
		}
		if i, known := index[f.Key()]; known {
			same := &s.Findings[i]
			same.Affects, same.Details = append(same.Affects, f.Object), append(same.Details, f.String())
			continue
		}
		index[f.Key()] = len(s.Findings)
		s.Findings = append(s.Findings, sheet.Finding{Text: f.String(), Affects: []string{f.Object}, Details: slices.Clone(f.Details)})
	}
	s.Findings[0].Facts = []sheet.Fact{{Label: "see", Text: "fauxkube run with the same --cluster, and fauxkube help twin"}}
	wording.AddNotes(s, p.Notes...)
	return s
}

func (p *Plan) headline() string {
	switch {
	case !p.Smaller && p.Exhausted:
		return fmt.Sprintf("nothing smaller than today's %s has passed before the search ended", units.Count(p.Today.Nodes, "node"))
	case !p.Smaller:
		return fmt.Sprintf("today's cluster of %s is already the smallest that was found", units.Count(p.Today.Nodes, "node"))
	}
	text := fmt.Sprintf("%s in place of %d can carry today's pods", units.Count(p.Found.Nodes, "node"), p.Today.Nodes)
	if p.Found.Nodes == p.Today.Nodes {
		text = fmt.Sprintf("%s of other types can carry today's pods", units.Count(p.Found.Nodes, "node"))
	}
	switch {
	case p.SavedPerMonth == nil:
		return text + fmt.Sprintf(": %s CPUs and %s GiB in place of %s and %s", p.Found.cpus(), p.Found.gibibytes(), p.Today.cpus(), p.Today.gibibytes())
	case p.Today.PerMonth != nil:
		return text + fmt.Sprintf(", which saves %s of %s a month", dollars(p.SavedPerMonth), dollars(p.Today.PerMonth))
	}
	return text + fmt.Sprintf(", which saves %s a month in the pools whose prices are known", dollars(p.SavedPerMonth))
}

// next says what to do before the answer is used.
func (p *Plan) next() (all []sheet.Fact) {
	if p.Smaller && p.MeasuredPods > 0 {
		all = append(all, sheet.Fact{Label: "check",
			Text: "that the dump was taken at peak load: it has one sample of the usage of " + units.Count(p.MeasuredPods, "pod")})
	} else if p.Smaller {
		all = append(all, sheet.Fact{Label: "check", Text: "that the pods use no more than they request, because the nodes are sized by requests"})
	}
	if p.PlaceAfresh {
		all = append(all, sheet.Fact{Label: "requires", Text: "that all pods are scheduled anew: draining the removed nodes alone leaves some without room"})
	}
	if p.Exhausted {
		all = append(all, sheet.Fact{Label: sheet.Hint, Text: "a higher --tries, which may find a better result"})
	}
	return all
}

func dollars(amount *float64) string {
	if amount == nil {
		return "?"
	}
	return "$" + units.Grouped(int64(math.Round(*amount)))
}

func (s Size) cpus() string      { return units.Number(float64(s.MilliCPU) / 1000) }
func (s Size) gibibytes() string { return fmt.Sprintf("%.0f", float64(s.MemoryBytes)/(1<<30)) }

func (s Size) nodes() string {
	if s.InstanceType == "" {
		return units.Count(s.Nodes, "node")
	}
	return fmt.Sprintf("%d x %s", s.Nodes, s.InstanceType)
}

func (p *Plan) table() [][]sheet.Cell {
	change := func(today, found string) string {
		if today == found {
			return today
		}
		return today + " -> " + found
	}
	rows := [][]string{{"pool", "today", "found", "CPUs", "GiB", "a month"}}
	for _, pool := range p.Pools {
		today, found, name := pool.Today, pool.Found, pool.Name
		if pool.Spot && name != "spot" {
			name += " (spot)"
		}
		rows = append(rows, []string{
			name, today.nodes(), found.nodes(), change(today.cpus(), found.cpus()), change(today.gibibytes(), found.gibibytes()), change(dollars(today.PerMonth), dollars(found.PerMonth)),
		})
	}
	if !slices.ContainsFunc(p.Pools, func(pool PoolPlan) bool { return pool.Today.PerMonth != nil }) {
		for i := range rows {
			rows[i] = rows[i][:len(rows[i])-1]
		}
	}
	return sheet.Table(rows[0], rows[1:])
}

func (p *Plan) limits() sheet.Section {
	s := sheet.Section{Title: "Why not fewer"}
	for _, pool := range p.Pools {
		if pool.Limit != "" {
			s.Lines = append(s.Lines, sheet.Line{Text: pool.Name + ": " + pool.Limit})
		}
		if pool.TypeLimit != "" {
			s.Lines = append(s.Lines, sheet.Line{Text: pool.Name + ": " + pool.TypeLimit})
		}
	}
	return s
}

func (p *Plan) requirement() string {
	text := "Required: every pod that is ready today becomes ready, and no workload has a new finding, fewer replicas or a longer outage " +
		"in the loss of a node or a zone, a roll-out or an upgrade. "
	if p.Trials.Runs == 0 {
		return strings.TrimSpace(text)
	}
	who := "The nodes that were found have passed"
	if !p.Smaller {
		who = "Today's cluster was tried with"
	}
	var lost []string
	if p.Trials.Nodes > 0 {
		lost = append(lost, units.Count(p.Trials.Nodes, "node"))
	}
	if p.Trials.Zones > 0 {
		lost = append(lost, units.Count(p.Trials.Zones, "zone"))
	}
	text += fmt.Sprintf("%s the loss of %s, one at a time, in %s. Losses of pools were not tried.",
		who, strings.Join(lost, " and of "), units.Count(p.Trials.Runs, "run"))
	return text
}

func (p *Plan) effort() string {
	if len(p.Candidates) == 0 {
		return "no trial was run: the pods' needs and constraints rule out all cheaper nodes that were considered"
	}
	return fmt.Sprintf("the best of %s, not a proven optimum", units.Count(len(p.Candidates), "simulated candidate"))
}

func (p *Plan) candidates() sheet.Section {
	s := sheet.Section{Title: "Candidates", Shown: sheet.Verbose}
	for _, c := range p.Candidates {
		var pools []string
		for i, size := range c.Pools {
			pools = append(pools, p.Pools[i].Name+" "+size.nodes())
		}
		text := fmt.Sprintf("%s: %s", c.Result, strings.Join(pools, ", "))
		if c.Finding != nil {
			text += ": " + c.Finding.String()
		}
		s.Lines = append(s.Lines, sheet.Line{Text: text})
	}
	return s
}
