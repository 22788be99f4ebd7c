package comparison

import (
	"fmt"
	"html/template"
	"math"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/units"
)

// SchedulingLatency is the distribution of the time from a pod's creation to its binding in one run.
type SchedulingLatency struct {
	Pods int64 `json:"pods"`
	// Unfinished is how many of Pods never got a node. They count with the time that they waited.
	Unfinished int64 `json:"unfinished,omitempty"`
	// Micros has some of the waits in simulated microseconds, and Ranks their positions from 1 among all waits. Both ascend, and end with
	// the longest wait.
	Micros reports.Numbers `json:"microseconds"`
	Ranks  reports.Numbers `json:"ranks"`
}

// LatencyOfReport returns the scheduling latency of a run, or nil if it had no pods.
func LatencyOfReport(r *reports.Report) *SchedulingLatency {
	const name = catalogue.CreateToSchedule
	i := slices.IndexFunc(r.Latencies, func(l reports.Latency) bool { return l.Name == name && l.Labels == "" })
	j := slices.IndexFunc(r.Distributions, func(d reports.Distribution) bool { return d.Name == name && d.Labels == "" })
	if i < 0 || j < 0 || len(r.Distributions[j].Micros) != len(reports.Quantiles()) {
		return nil
	}
	l := &SchedulingLatency{Pods: r.Latencies[i].Count, Unfinished: r.Latencies[i].Unfinished}
	for k, q := range reports.Quantiles() {
		l.add(r.Distributions[j].Micros[k], l.nearestRank(int64(math.Round(1000*q))))
	}
	return l
}

// LatencyOfWaits returns the distribution of the waits of pods, of which some never got a node. It returns nil if there are no waits.
func LatencyOfWaits(waits []time.Duration, unfinished int64) *SchedulingLatency {
	if len(waits) == 0 {
		return nil
	}
	const step, tailStep = 20, 5 // in thousandths of the pods: four pixels of a chart, and one
	l, sorted := &SchedulingLatency{Pods: int64(len(waits)), Unfinished: unfinished}, slices.Sorted(slices.Values(waits))
	for share := int64(0); share <= 1000; share++ {
		if rank := l.nearestRank(share); share%step == 0 || share > 1000-step && share%tailStep == 0 {
			l.add(sorted[rank-1].Microseconds(), rank)
		}
	}
	return l
}

func (l *SchedulingLatency) nearestRank(thousandths int64) int64 {
	return max(1, (l.Pods*thousandths+999)/1000)
}

// add appends a wait, unless its rank is there already.
func (l *SchedulingLatency) add(micros, rank int64) {
	if !slices.Contains(l.Ranks, rank) {
		l.Micros, l.Ranks = append(l.Micros, micros), append(l.Ranks, rank)
	}
}

// isUsable is false for a run without the data, and for one from a damaged file.
func (l *SchedulingLatency) isUsable() bool {
	return l != nil && len(l.Ranks) > 0 && len(l.Micros) == len(l.Ranks) && slices.IsSorted(l.Micros) && slices.IsSorted(l.Ranks) &&
		l.Micros[0] >= 0 && l.Ranks[0] > 0 && l.Ranks[len(l.Ranks)-1] == l.Pods
}

// within returns the number of pods that waited at most a time. The waits between two known ones are taken to be evenly spread on a
// logarithmic axis.
func (l *SchedulingLatency) within(micros float64) float64 {
	next := slices.IndexFunc(l.Micros, func(x int64) bool { return float64(x) > micros })
	switch {
	case next == 0:
		return 0
	case next < 0:
		return float64(l.Pods)
	}
	from, to := math.Log1p(float64(l.Micros[next-1])), math.Log1p(float64(l.Micros[next]))
	between := float64(l.Ranks[next] - l.Ranks[next-1] - 1)
	return float64(l.Ranks[next-1]) + between*(math.Log1p(micros)-from)/(to-from)
}

// pool has the pods of several runs. Each pod has the same weight, whichever run it is from.
type pool struct {
	runs             []*SchedulingLatency
	pods, unfinished int64
}

// poolOf returns a candidate's runs with the seeds that every candidate has run.
func (d *Document) poolOf(scenario, candidate string) (p pool) {
	for _, r := range d.runsOf(scenario, candidate) {
		if r.Latency.isUsable() && slices.Contains(d.complete(scenario), r.Seed) {
			p.runs, p.pods, p.unfinished = append(p.runs, r.Latency), p.pods+r.Latency.Pods, p.unfinished+r.Latency.Unfinished
		}
	}
	return p
}

// share returns the share of the pods that waited at most a time.
func (p *pool) share(micros float64) float64 {
	sum := 0.0
	for _, l := range p.runs {
		sum += l.within(micros)
	}
	return sum / float64(p.pods)
}

// curveSamples is the number of intervals into which a curve divides its axis. Each is about two pixels wide.
const curveSamples = 240

// curve returns the cumulative distribution along a logarithmic axis in seconds. It ends where it has reached all pods.
func (p *pool) curve(x chart.Axis) (points []chart.Point) {
	for i := 0; i <= curveSamples && (i < 2 || points[len(points)-1].Y < 1); i++ {
		seconds := x.From * math.Pow(x.To/x.From, float64(i)/curveSamples)
		y := p.share(seconds * 1e6)
		point := chart.Point{X: seconds, Y: y, Low: y, High: y}
		if n := len(points); n >= 2 && points[n-2].Y == y { // A level stretch needs only its ends.
			points = points[:n-1]
		}
		points = append(points, point)
	}
	return points
}

// legend says how many pods a curve stands for.
func (p *pool) legend() string {
	pods := units.GroupedCount(p.pods, "pod")
	if p.unfinished > 0 {
		return units.Grouped(p.unfinished) + " of " + pods + " never got a node"
	}
	return pods
}

// leastLatency is where an axis begins, in seconds, if all pods got their nodes at once, as they can with the scheduler alone.
const leastLatency = .001

// latencyAxis covers the waits in some scenarios. Waits of zero have no place on it.
func (d plots) latencyAxis(scenarios ...string) chart.Axis {
	low, high, hasZero := math.Inf(1), 0.0, false
	for i := range d.runs {
		if r := &d.runs[i]; r.Latency.isUsable() && slices.Contains(scenarios, r.Scenario) {
			for _, micros := range r.Latency.Micros {
				if hasZero = hasZero || micros == 0; micros > 0 {
					low, high = min(low, float64(micros)/1e6), max(high, float64(micros)/1e6)
				}
			}
		}
	}
	if high == 0 {
		low, high = leastLatency, 1
	}
	axis := chart.AroundDurations(low, high)
	if axis.Title = "simulated time, logarithmic"; hasZero {
		axis.Title += "; 0 is at the left edge"
	}
	return axis
}

// latencyCharts overlays the candidates' distributions of scheduling latency. It returns no chart if the runs have none. where continues
// the title.
func (d plots) latencyCharts(scenario, where string, x chart.Axis) []template.HTML {
	c := chart.Lines{X: x, Y: chart.Shares.Axis(0, 1, 5)}
	unfinished, interpolated := false, false
	for _, name := range d.candidates() {
		p := d.poolOf(scenario, name)
		if p.pods == 0 {
			continue
		}
		s := chart.Series{Name: d.label(scenario, name) + ": " + p.legend(), Color: d.color(name), Points: p.curve(x)}
		switch d.timingOf(name) {
		case free:
			s.Name += "; " + freeComputation
		case metered:
			s.Name += "; metered"
		case modelled:
		}
		c.Series, unfinished = append(c.Series, s), unfinished || p.unfinished > 0
		interpolated = interpolated || slices.ContainsFunc(p.runs, func(l *SchedulingLatency) bool { return int64(len(l.Ranks)) < l.Pods })
	}
	if len(c.Series) == 0 {
		return nil
	}
	c.Caption = fmt.Sprintf("%s%s: the share of pods that waited at most this time, over %s. Further left is better.",
		capital(catalogue.Get(catalogue.CreateToSchedule).Title), where, units.Count(len(d.complete(scenario)), "seed"))
	if unfinished {
		c.Caption += " Pods that never got a node count with the time that they waited."
	}
	if interpolated {
		c.Caption += " Curves are interpolated between the quantiles of each run."
	}
	return []template.HTML{c.HTML()}
}

// latencyChartsAlong has a chart for each point of a curve at which all jobs fit. They share their axis.
func (v pointsView) latencyChartsAlong(curve []point) (charts []template.HTML) {
	var names []string
	for _, p := range curve {
		if p.unfit == 0 {
			names = append(names, p.Name)
		}
	}
	d := plots{v.prose}
	axis := d.latencyAxis(names...)
	for _, name := range names {
		charts = append(charts, d.latencyCharts(name, " in "+name, axis)...)
	}
	return charts
}
