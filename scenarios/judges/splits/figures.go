// Package splits finds the critical path of each time in a report; see sim.Path.
package splits

import (
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges/verdict"
	"github.com/fauxkube/fauxkube/scenarios/observe/pods"
	"github.com/fauxkube/fauxkube/sim"
)

// Figures has what a run has recorded about the times in its report.
type Figures struct {
	// Origin is when the steps began.
	Origin  sim.Time
	Metrics *metrics.Registry
	// End is the state in which the run has ended. It has judged the measures.
	End *verdict.Result
	// Measures are those of the scenario.
	Measures []format.Measure
	// Benchmark has the examples of a benchmark's measures, by their IDs.
	Benchmark map[string]metrics.Example
	// Throughputs are the IDs of those that are rates of bindings.
	Throughputs []string
}

// AddTo adds the splits of a report's convergences, latencies and measures. What has not ended has no critical path.
func (f *Figures) AddTo(report *reports.Report) {
	add := func(x metrics.Example, about reports.Split) {
		if s := reports.NewSplit(x); s.Seconds > 0 {
			about.Ended, about.Seconds, about.Parts = x.Interval.To.Sub(f.Origin).Seconds(), s.Seconds, s.Parts
			report.Splits = append(report.Splits, about)
		}
	}
	for i := range f.End.Steps {
		step := &f.End.Steps[i]
		after, repair := f.End.Convergences(step)
		if after != nil && !after.AtLeast {
			add(metrics.Example{Interval: after.Interval}, reports.Split{Metric: catalogue.Convergence, Step: step.ID})
		}
		if repair != nil && !repair.AtLeast {
			add(metrics.Example{Interval: repair.Interval}, reports.Split{Metric: catalogue.RepairConvergence, Step: step.ID})
		}
	}
	for _, l := range report.Latencies {
		median, slowest := f.latency(l)
		add(median, reports.Split{Metric: l.Name, Labels: l.Labels, Percentile: 50})
		add(slowest, reports.Split{Metric: l.Name, Labels: l.Labels, Percentile: 100})
	}
	for i := range report.Measures {
		if m := &report.Measures[i]; m.Value != nil {
			add(f.measure(m))
		}
	}
}

func (f *Figures) latency(l reports.Latency) (median, slowest metrics.Example) {
	if ofPods := pods.LatencyNamed(l.Name); ofPods != nil {
		s := f.End.AllPods().Sample(ofPods)
		return s.Example(.5), s.Example(1)
	}
	var pairs []string
	if label, value, found := strings.Cut(l.Labels, "="); found {
		pairs = []string{label, value}
	}
	return f.sample(l.Name, pairs, l.P50/1000), f.sample(l.Name, pairs, l.Max/1000)
}

// sample returns the example of a component's metric that has a value.
func (f *Figures) sample(metric string, labelPairs []string, seconds float64) metrics.Example {
	x, _ := f.Metrics.Example(metric, duration(seconds), labelPairs...)
	return ifNear(x, seconds)
}

func duration(seconds float64) time.Duration { return time.Duration(math.Round(seconds * 1e9)) }

// ifNear returns no example if its value is another. A percentile may be the estimate for a heartbeat that was left out.
func ifNear(x metrics.Example, seconds float64) metrics.Example {
	const tolerance = .05
	if math.Abs(x.Value.Seconds()-seconds) > tolerance*seconds {
		return metrics.Example{}
	}
	return x
}

// measure returns the example for a measure's value, and what its split is about.
func (f *Figures) measure(row *reports.Measure) (metrics.Example, reports.Split) {
	i := slices.IndexFunc(f.Measures, func(m format.Measure) bool { return m.ID == row.ID })
	if slices.Contains(f.Throughputs, row.ID) {
		_, bindings, _ := f.End.AllPods().Throughput()
		return metrics.Example{Interval: bindings}, reports.Split{Metric: catalogue.Throughput, Measure: row.ID}
	}
	if i < 0 {
		return f.Benchmark[row.ID], reports.Split{Metric: row.Metric, Measure: row.ID}
	}
	m, value := &f.Measures[i], *row.Value
	about := reports.Split{Metric: m.Metric, Step: row.Step, Percentile: m.Percentile, Measure: m.ID}
	if m.Objective != "" {
		about.Metric, about.Percentile = m.Objective, 99
	}
	if x, found := f.End.Example(m.ID); found {
		return x, about
	}
	var pairs []string
	for _, label := range slices.Sorted(maps.Keys(m.Labels)) {
		pairs = append(pairs, label, m.Labels[label])
	}
	return f.sample(verdict.HistogramOf(m), pairs, value), about
}
