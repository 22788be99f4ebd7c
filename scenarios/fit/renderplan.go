package fit

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// WriteTerminal prints the answer, the pools, what was required, and the notes. A verbose screen also lists the candidates.
func (p *Plan) WriteTerminal(w io.Writer, screen reports.Screen) error {
	wrap := func(text string) []string { return layout.Wrap(text, "", "", screen.Width) }
	var lines []string
	if len(p.Findings) > 0 {
		lines = wrap("Today's cluster is not ready in the simulation, so nothing could be compared with it:")
		for _, f := range p.Findings {
			lines = append(lines, layout.Wrap(f.String(), "  ", "    ", screen.Width)...)
		}
	} else {
		lines = paragraph(paragraph(wrap(p.headline()+p.caveats()), p.table(screen.Width)), p.limits(screen.Width))
		lines = paragraph(paragraph(lines, wrap(p.requirement())), wrap(p.effort()))
	}
	if screen.Verbose {
		lines = paragraph(lines, p.candidates(screen.Width))
	}
	saturation, notes := reports.SaturationLines(p.Notes, screen.Width)
	return writeLines(w, append(saturation, paragraph(lines, reports.NoteLines(notes, "", screen.Width))...))
}

func (p *Plan) headline() string {
	switch {
	case !p.Smaller && p.Exhausted:
		return fmt.Sprintf("Nothing smaller than today's %s has passed before the search ended.", layout.Count(p.Today.Nodes, "node"))
	case !p.Smaller:
		return fmt.Sprintf("Today's cluster of %s is already the smallest that was found.", layout.Count(p.Today.Nodes, "node"))
	}
	text := fmt.Sprintf("%s in place of %d can carry today's pods.", layout.Count(p.Found.Nodes, "node"), p.Today.Nodes)
	if p.Found.Nodes == p.Today.Nodes {
		text = fmt.Sprintf("%s of other types can carry today's pods.", layout.Count(p.Found.Nodes, "node"))
	}
	switch {
	case p.SavedPerMonth == nil:
		return text + fmt.Sprintf(" That is %s CPUs and %s GiB in place of %s and %s.", p.Found.cpus(), p.Found.gibibytes(), p.Today.cpus(), p.Today.gibibytes())
	case p.Today.PerMonth != nil:
		return text + fmt.Sprintf(" That saves %s of %s a month.", dollars(p.SavedPerMonth), dollars(p.Today.PerMonth))
	}
	return text + fmt.Sprintf(" That saves %s a month in the pools whose prices are known.", dollars(p.SavedPerMonth))
}

func (p *Plan) caveats() (text string) {
	if p.Smaller {
		text = " The nodes are sized by the pods' requests: check that the pods use no more."
	}
	if p.PendingPods > 0 {
		text += fmt.Sprintf(" No room is provided for %s.", layout.Count(p.PendingPods, "pending pod"))
	}
	return text
}

func dollars(amount *float64) string {
	if amount == nil {
		return "?"
	}
	return fmt.Sprintf("$%.0f", *amount)
}

func (s Size) cpus() string      { return strconv.FormatFloat(float64(s.MilliCPU)/1000, 'f', -1, 64) }
func (s Size) gibibytes() string { return fmt.Sprintf("%.0f", float64(s.MemoryBytes)/(1<<30)) }

func (s Size) nodes() string {
	if s.InstanceType == "" {
		return layout.Count(s.Nodes, "node")
	}
	return fmt.Sprintf("%d x %s", s.Nodes, s.InstanceType)
}

func (p *Plan) table(width int) []string {
	change := func(today, found string) string {
		if today == found {
			return today
		}
		return today + " -> " + found
	}
	rows := [][]string{{"POOL", "TODAY", "FOUND", "CPUS", "GIB", "A MONTH"}}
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
	return layout.Table(rows, func(int) bool { return false }, width)
}

func (p *Plan) limits(width int) (lines []string) {
	for _, pool := range p.Pools {
		if pool.Limit != "" {
			lines = append(lines, layout.Wrap(pool.Name+": "+pool.Limit, "  ", "    ", width)...)
		}
	}
	if len(lines) > 0 {
		return slices.Insert(lines, 0, "Why not fewer:")
	}
	return nil
}

func (p *Plan) requirement() string {
	text := "Required: every pod that is ready today becomes ready, and no workload fares worse than today when a node or a zone is lost. "
	if len(p.Candidates) == 0 {
		return strings.TrimSpace(text)
	}
	who := "The nodes that were found have passed"
	if !p.Smaller {
		who = "Today's cluster was tried with"
	}
	var lost []string
	if p.Trials.Nodes > 0 {
		lost = append(lost, layout.Count(p.Trials.Nodes, "node"))
	}
	if p.Trials.Zones > 0 {
		lost = append(lost, layout.Count(p.Trials.Zones, "zone"))
	}
	text += fmt.Sprintf("%s the loss of %s, one at a time, in %s. Upgrades, roll-outs and losses of pools were not tried.",
		who, strings.Join(lost, " and of "), layout.Count(p.Trials.Runs, "run"))
	if p.PlaceAfresh {
		text += " All pods must be scheduled anew: draining the removed nodes alone leaves some without room."
	}
	return text
}

func (p *Plan) effort() string {
	if len(p.Candidates) == 0 {
		return "No trial was run, because the pods' requests and constraints rule out all cheaper nodes that were considered."
	}
	text := fmt.Sprintf("This is the best result of simulating %s, not a proven optimum.", layout.Count(len(p.Candidates), "candidate"))
	if p.Exhausted {
		text += " A higher --tries may find a better one."
	}
	return text
}

func (p *Plan) candidates(width int) (lines []string) {
	for _, c := range p.Candidates {
		var pools []string
		for i, size := range c.Pools {
			pools = append(pools, p.Pools[i].Name+" "+size.nodes())
		}
		text := fmt.Sprintf("%s: %s", c.Result, strings.Join(pools, ", "))
		if c.Finding != nil {
			text += ": " + c.Finding.String()
		}
		lines = append(lines, layout.Wrap(text, "", "  ", width)...)
	}
	return lines
}
