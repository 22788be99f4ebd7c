package compare

import (
	"cmp"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/statistics"
	"github.com/fauxkube/fauxkube/scenarios/compare/alone"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/workloads/gpu/arrivals"
)

// timeAxis is what curves of arrivals run along, and the points of it that tables show; the last is the end.
const timeAxis = "% of the run's time"

var (
	timePoints = []float64{10, 25, 50, 75, 100}
	atTheEnd   = 100.0
)

// arrivalMetric is a metric with where a result has it.
type arrivalMetric struct {
	comparison.Metric
	value func(*arrivals.Result) float64
}

// pendingMetrics are about the whole waits of the pods that come after the cluster has filled.
var pendingMetrics = []arrivalMetric{
	{comparison.MetricOf("pending_seconds_mean"), func(r *arrivals.Result) float64 { return r.Pending.Mean }},
	{unjudged("pending_seconds_p50")[0], func(r *arrivals.Result) float64 { return r.Pending.P50 }},
	{unjudged("pending_seconds_p90")[0], func(r *arrivals.Result) float64 { return r.Pending.P90 }},
	{comparison.MetricOf("pending_seconds_p99"), func(r *arrivals.Result) float64 { return r.Pending.P99 }},
	{comparison.MetricOf("unschedulable"), func(r *arrivals.Result) float64 { return float64(r.Unschedulable) }},
}

// gaugeMetrics are means over the time of timeline.gauges, and counts.
var gaugeMetrics = []arrivalMetric{
	{ofGPUTrace("allocation"), func(r *arrivals.Result) float64 { return r.Mean.Allocated }},
	{ofGPUTrace("fragmentation"), func(r *arrivals.Result) float64 { return r.Mean.Fragmented }},
	{ofGPUTrace("nodes_used"), func(r *arrivals.Result) float64 { return r.Mean.UsedNodes }},
	{ofGPUTrace("packing_density"), func(r *arrivals.Result) float64 { return r.Mean.Density }},
	{ofGPUTrace("imbalance"), func(r *arrivals.Result) float64 { return r.Mean.Imbalance }},
	{ofGPUTrace("power_kilowatts"), func(r *arrivals.Result) float64 { return r.Mean.Kilowatts }},
	{ofGPUTrace("cost_dollars_per_hour"), func(r *arrivals.Result) float64 { return r.Mean.DollarsPerHour }},
	{comparison.Metric{Name: "pods", Title: "pods that came"}, func(r *arrivals.Result) float64 { return float64(r.Arrived) }},
	{comparison.MetricOf("placed"), func(r *arrivals.Result) float64 { return float64(r.Placed) }},
}

// arrivalCurve is a metric over time.
type arrivalCurve struct {
	name, title, unit string
	digits            int
	value             func(*arrivals.State) float64
}

var arrivalCurves = []arrivalCurve{
	{"allocation_over_time", "allocation", "% of GPU capacity", 2, func(s *arrivals.State) float64 { return s.Allocated }},
	{"fragmentation_over_time", "fragmentation", "% of GPU capacity", 2, func(s *arrivals.State) float64 { return s.Fragmented }},
	{"pending_over_time", "pending pods", "pods", 1, func(s *arrivals.State) float64 { return s.Waiting }},
	{"nodes_over_time", "nodes in use", "nodes", 1, func(s *arrivals.State) float64 { return s.UsedNodes }},
}

// Metrics implements Subject: what the user waits for comes first.
func (a *Arrivals) Metrics() []comparison.Metric {
	return a.options.withComputation(markAssumed(a.metrics(), a.assumed))
}

// assumed is like Clusters.assumed.
func (a *Arrivals) assumed(what string, labels ...string) string {
	for _, n := range a.timelines[0].table.Nodes {
		if slices.ContainsFunc(labels, func(label string) bool { return n.Labels[label] == "" }) {
			return " at assumed " + what
		}
	}
	return ""
}

func (a *Arrivals) metrics() (all []comparison.Metric) {
	if a.timelines[0].openb == nil {
		return withJobMetrics(nil)
	}
	for i := range pendingMetrics {
		all = append(all, pendingMetrics[i].Metric)
	}
	if a.options.WholeCluster {
		return withJobMetrics(all)
	}
	for i := range gaugeMetrics {
		all = append(all, gaugeMetrics[i].Metric)
	}
	for _, c := range arrivalCurves {
		all = append(all, comparison.Metric{Name: c.name, Title: c.title, Unit: c.unit, At: timePoints, Axis: timeAxis, JudgedAt: &atTheEnd, Digits: c.digits, Chart: true})
	}
	return withJobMetrics(guarded(all))
}

// podWaits returns how long each pod waited that came after the warm-up, and how many of them never got a node. Each job must be one pod.
func podWaits(result *alone.Result, warmUp time.Duration) (waits []time.Duration, unfinished int64) {
	for i := range result.Records {
		if record := &result.Records[i]; record.State != jobs.NeverFits && record.Job.Submit >= warmUp {
			if waits = append(waits, record.Waited); len(record.Nodes)+len(record.Earlier) == 0 {
				unfinished++
			}
		}
	}
	return waits, unfinished
}

// finishedWaits returns the gauges of a run, with the waits and counts of the whole run in place of those at the end of the gauges' time.
func finishedWaits(result *alone.Result, warmUp time.Duration) *arrivals.Result {
	r := *cmp.Or(result.Gauges, &arrivals.Result{})
	r.Arrived, r.Placed, r.Unschedulable, r.Pending = len(result.Records), result.Placed, 0, arrivals.Pending{}
	for i := range result.Records {
		if result.Records[i].State == jobs.Unfinished {
			r.Unschedulable++
		}
	}
	waits, _ := podWaits(result, warmUp)
	var sum float64
	for _, wait := range waits {
		sum += wait.Seconds()
	}
	if slices.Sort(waits); len(waits) > 0 {
		rank := func(percent float64) float64 { return statistics.Percentile(waits, percent).Seconds() }
		r.Pending = arrivals.Pending{Mean: sum / float64(len(waits)), P50: rank(50), P90: rank(90), P99: rank(99)}
	}
	return &r
}

func arrivalMeasures(result *alone.Result, warmUp time.Duration) (all []catalogue.Measure) {
	r := finishedWaits(result, warmUp)
	for i := range pendingMetrics {
		m := &pendingMetrics[i]
		all = append(all, catalogue.Measure{Metric: m.Name, Value: m.value(r)})
	}
	if result.Gauges == nil {
		return all
	}
	for i := range gaugeMetrics {
		m := &gaugeMetrics[i]
		all = append(all, catalogue.Measure{Metric: m.Name, Value: m.value(r)})
	}
	for _, c := range arrivalCurves {
		for i := range r.Curves {
			at := float64(i)
			all = append(all, catalogue.Measure{Metric: c.name, At: &at, Value: c.value(&r.Curves[i])})
		}
	}
	return all
}
