package page

import (
	"fmt"
	"html/template"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// latency is a latency of one run.
type latency struct {
	// key is equal for the same latency in runs with other seeds.
	key      string
	Title    string
	Count    int64
	P50, P99 float64 // in seconds
	// omission says how many pods or calls never got there, after a comma.
	omission string
	// quantiles are in ascending order.
	quantiles []quantile
	// main says that users feel this latency, and not only components.
	main bool
}

type quantile struct{ share, seconds float64 }

// mainLatencies are those that most readers ask about.
var mainLatencies = []string{catalogue.CreateToSchedule, catalogue.PodStartup, "apiserver_request_sli_duration_seconds"}

// quantilesOf returns those of a distribution. Reports of older versions have none, and get the percentiles that are passed.
func quantilesOf(r *reports.Report, of reports.Distribution, percentiles ...quantile) (all []quantile) {
	i := slices.IndexFunc(r.Distributions, func(d reports.Distribution) bool {
		return d.Name == of.Name && d.Labels == of.Labels && d.Step == of.Step
	})
	if i < 0 || len(r.Distributions[i].Micros) != len(reports.Quantiles()) {
		return percentiles
	}
	for j, share := range reports.Quantiles() {
		all = append(all, quantile{share, float64(r.Distributions[i].Micros[j]) / 1e6})
	}
	return all
}

// latencies returns those of the requests, and then the others.
func latencies(r *reports.Report) (all []latency) {
	for i := range r.Traffic {
		if t := &r.Traffic[i]; t.Succeeded > 0 {
			l := latency{key: "step " + t.Step, Title: "Successful requests of " + r.NameSteps(t.Step), Count: t.Succeeded, P50: t.P50, P99: t.P99, main: true}
			l.quantiles = quantilesOf(r, reports.Distribution{Step: t.Step},
				quantile{.5, t.P50}, quantile{.9, t.P90}, quantile{.99, t.P99}, quantile{.999, t.P999})
			all = append(all, l)
		}
	}
	for _, m := range r.Latencies {
		l := latency{key: strings.TrimSpace(m.Name + " " + m.Labels), Count: m.Count, P50: m.P50 / 1000, P99: m.P99 / 1000}
		l.omission = wording.Omission(&m)
		l.Title, l.main = l.key, slices.Contains(mainLatencies, m.Name)
		if f, listed := catalogue.ParseFigure(reports.LatencyName(m.Name, m.Labels)); listed {
			l.Title = strings.ToUpper(f.Title()[:1]) + f.Title()[1:]
		}
		l.quantiles = quantilesOf(r, reports.Distribution{Name: m.Name, Labels: m.Labels},
			quantile{.5, l.P50}, quantile{.9, m.P90 / 1000}, quantile{.99, l.P99}, quantile{1, m.Max / 1000})
		all = append(all, l)
	}
	return all
}

// maxCurves is how many other seeds a plot shows.
const maxCurves = 20

// plots draws the latencies of a run, each with those of the other runs.
func plots(r *reports.Report, runs []*reports.Report) (main, others []template.HTML) {
	ofSeeds := map[string][]latency{}
	for _, other := range runs[:min(len(runs), maxCurves)] {
		if other != r {
			for _, l := range latencies(other) {
				ofSeeds[l.key] = append(ofSeeds[l.key], l)
			}
		}
	}
	for _, l := range latencies(r) {
		if p := l.plot(ofSeeds[l.key]); l.main {
			main = append(main, p)
		} else {
			others = append(others, p)
		}
	}
	return main, others
}

// plot draws the cumulative distribution. A long tail gets a logarithmic axis.
func (l *latency) plot(others []latency) template.HTML {
	c := chart.Lines{
		Caption: fmt.Sprintf("%s, %s%s", l.Title, units.GroupedCount(l.Count, "sample"), l.omission),
		Y:       chart.Shares.Axis(0, 1, 2),
	}
	least, most := math.Inf(1), 0.0
	for i, each := range append(others, *l) {
		s := chart.Series{Color: chart.Faint, Name: "other seeds"}
		if i == len(others) {
			s = chart.Series{Name: "p50 " + units.Seconds(l.P50) + ", p99 " + units.Seconds(l.P99)}
		}
		for _, q := range each.quantiles {
			point := chart.Point{X: q.seconds, Y: q.share, Low: q.share, High: q.share}
			if i == len(others) && (q.share == .5 || q.share == .99) {
				point.Tip = units.Percent(q.share) + " within " + units.Seconds(q.seconds)
			}
			s.Points, least, most = append(s.Points, point), min(least, q.seconds), max(most, q.seconds)
		}
		c.Series = append(c.Series, s)
	}
	c.X = chart.Durations.Axis(0, most, 4)
	c.X.Title = "simulated time"
	if l.P50 > 0 && most > 10*l.P50 {
		c.X = chart.LogDurations(max(least, l.P50/100), most)
		c.X.Title = "simulated time, logarithmic"
	}
	return c.HTML()
}
