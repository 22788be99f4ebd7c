package wording

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// successRate is rounded down, so that 100 % means that no request was lost or not sent.
func successRate(t *reports.Traffic) string {
	return fmt.Sprintf("%.3f %%", float64(100_000*t.Succeeded/max(t.Decided(), 1))/1000)
}

// namedTraffic returns an entry of Traffic with a name for a step that has none.
func namedTraffic(r *reports.Report, i int) *reports.Traffic {
	t := r.Traffic[i]
	t.Step = r.NameSteps(t.Step)
	return &t
}

// trafficOverSeeds is the requests of a step in several runs.
type trafficOverSeeds struct {
	sum  reports.Traffic // of the counts
	runs int
	// fewest and most are the losses of the best and of the worst run, which has the seed worst.
	fewest, most int64
	worst        uint64
}

// traffic has a sentence for each step with requests, after a prefix.
func (g *group) traffic(prefix string) (lines []sheet.Line) {
	var all []*trafficOverSeeds
	for _, r := range g.runs {
		for i := range r.Traffic {
			t := namedTraffic(r, i)
			j := slices.IndexFunc(all, func(o *trafficOverSeeds) bool { return o.sum.Step == t.Step })
			if j < 0 {
				all = append(all, &trafficOverSeeds{sum: *t, runs: 1, fewest: t.Failed, most: t.Failed, worst: r.Seed})
				continue
			}
			all[j].add(t, r.Seed)
		}
	}
	for _, o := range all {
		text := g.runs[0].QuoteSteps("step " + o.sum.String())
		if len(g.runs) > 1 {
			text = "in " + units.Count(o.runs, "run") + ", " + text
		}
		if o.fewest < o.most {
			text += fmt.Sprintf("; a run lost %s to %s, most with seed %d", units.Grouped(o.fewest), units.Grouped(o.most), o.worst)
		}
		line := sheet.Line{Text: prefix + text}
		if o.sum.Lost() > 0 {
			line.Status = sheet.Harmed
		}
		lines = append(lines, line)
	}
	return lines
}

func (o *trafficOverSeeds) add(t *reports.Traffic, seed uint64) {
	s := &o.sum
	o.sum = reports.Traffic{
		Step: s.Step, Sent: s.Sent + t.Sent, Failed: s.Failed + t.Failed, Unsent: s.Unsent + t.Unsent,
		Aggregated: s.Aggregated + t.Aggregated,
	}
	o.runs, o.fewest = o.runs+1, min(o.fewest, t.Failed)
	if t.Failed > o.most {
		o.most, o.worst = t.Failed, seed
	}
}

func (t *tables) traffic(r *reports.Report) {
	var steps, applications [][]string
	var losses []string
	number := units.Grouped
	for i := range r.Traffic {
		sent := namedTraffic(r, i)
		steps = append(steps, []string{
			sent.Step, number(sent.Sent), number(sent.Failed), successRate(sent), number(sent.Retries),
			units.Seconds(sent.P50), units.Seconds(sent.P90), units.Seconds(sent.P99), units.Seconds(sent.P999),
		})
		for _, l := range sent.Losses {
			text := fmt.Sprintf("%s: %s %s (%s), sent from %s to %s",
				sent.Step, units.Grouped(l.Count), l.When, l.Cause, units.Seconds(l.First), units.Seconds(l.Last))
			if l.After != "" {
				text += ", after step " + l.After
			}
			text += "; the first: " + l.Example
			losses = append(losses, text)
		}
	}
	for _, a := range r.Applications {
		applications = append(applications, []string{
			a.Name, number(a.Received), number(a.Rejected), number(a.Failed), number(a.Abandoned), number(a.Retries),
			units.Seconds(a.CPU), units.Seconds(a.Throttled),
		})
	}
	t.folded("Traffic", []string{"step", "sent", "lost", "success", "retries", "p50", "p90", "p99", "p99.9"}, steps)
	t.sentences("Lost requests", sheet.Folded, losses...)
	header := []string{"application", "received", "rejected", "failed", "abandoned", "retries", "CPU", "throttled"}
	t.folded("Applications", header, applications)
}
