package page

import (
	"fmt"
	"html/template"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/units"
)

// phaseCharts has a chart for each kind of object in each job or measurement of a benchmark. Those beyond a threshold come first.
func phaseCharts(r *reports.Report) []template.HTML {
	var failed, others []template.HTML
	for rest := r.Phases; len(rest) > 0; {
		n := 1
		for n < len(rest) && continues(rest[:n], &rest[n]) {
			n++
		}
		if drawn, held := phaseChart(r, rest[:n]); held {
			others = append(others, drawn)
		} else {
			failed = append(failed, drawn)
		}
		rest = rest[n:]
	}
	return append(failed, others...)
}

// continues reports whether a phase belongs to the same measurement as those before it.
func continues(before []reports.Phase, p *reports.Phase) bool {
	repeats := slices.ContainsFunc(before, func(other reports.Phase) bool { return other.Name == p.Name })
	return p.Group == before[0].Group && p.Noun == before[0].Noun && !repeats
}

// farLimit is how many times the longest latency a threshold may be, and still be drawn.
const farLimit = 3

func phaseChart(r *reports.Report, phases []reports.Phase) (drawn template.HTML, held bool) {
	c := chart.Percentiles{
		Caption: fmt.Sprintf("%s: latency of %s by phase", phases[0].Group, units.Count(phases[0].Count, phases[0].Noun)),
		Keys: []chart.Key{
			{Name: "p50", Color: p50Color}, {Name: "p95", Color: p95Color},
			{Name: "p99", Color: p99Color}, {Name: "max", Color: chart.Faint},
		},
	}
	longest := 0.0
	for i := range phases {
		longest = max(longest, phases[i].Max)
	}
	end, held := longest, true
	for i := range phases {
		p := &phases[i]
		bar := chart.PercentileBar{Name: p.Name, Note: "p99 " + units.Seconds(p.P99), Values: []float64{p.P50, p.P95, p.P99, p.Max}}
		for _, rule := range thresholds(r, p) {
			if rule.At <= farLimit*longest {
				bar.Rules, end, held = append(bar.Rules, rule), max(end, rule.At), held && rule.Color != chart.Bad
			}
		}
		c.Bars = append(c.Bars, bar)
	}
	c.X = chart.Durations.Axis(0, end, 5)
	c.X.Title, c.X.Format = "simulated time", chart.Durations.Format
	return c.HTML(), held
}

func thresholds(r *reports.Report, p *reports.Phase) (all []chart.Rule) {
	for i := range r.Measures {
		m := &r.Measures[i]
		if !p.Has(m) || m.Reading().Limit == nil {
			continue
		}
		what := p.Name + strings.TrimPrefix(m.Metric, p.Metric)
		rule := chart.Rule{At: *m.Reading().Limit, Color: chart.Ink, Name: "threshold: " + what + " " + m.Bound}
		if m.Verdict == reports.Failed {
			rule.Color, rule.Name = chart.Bad, "missed "+rule.Name
		}
		all = append(all, rule)
	}
	return all
}
