package compare

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/figures"
	"github.com/fauxkube/fauxkube/scenarios/judges/placement"
	"github.com/fauxkube/fauxkube/scenarios/judges/verdict"
	"github.com/fauxkube/fauxkube/scenarios/observe/pods"
	"github.com/fauxkube/fauxkube/scenarios/observe/usage"
)

// Names of metrics that appear more than once.
const (
	costPerHour = "cost_dollars_per_hour"
	power       = "power_kilowatts"
	totalCost   = "cost_dollars"
	totalEnergy = "energy_kilowatt_hours"
	runLength   = "run_seconds"
	attempts    = catalogue.SchedulingAttempt
	secondsAxis = "seconds after the first step"
)

// judgedPercentile is the one that verdicts on latencies are about.
var judgedPercentile = 99.0

// clusterMetrics are those of whole clusters; the first decides where nobody says otherwise. Means are over the time
// from the first step to the end of the run.
var clusterMetrics = slices.Concat(
	listed(costPerHour, "unschedulable", "failed_checks"), overTime(nodesUsed), listed(power), overTime(allocation),
	listed("packing_density", "fragmentation", "imbalance", catalogue.PreferencesMet, "pending_seconds_mean"),
	unjudged("pending_seconds_p50", "pending_seconds_p90"), listed("pending_seconds_p99"),
	overTime("pending_pods"), listed(catalogue.Unavailability, "preemptions"),
	[]comparison.Metric{latency(catalogue.PodStartup), latency(attempts)},
	unjudged("pods", "failed", "used_gpu_milli", "used_cpu_milli", "used_mem_bytes"),
	[]comparison.Metric{neverPlacedMetric, undoneMetric}, listed(totalCost, totalEnergy), unjudged(runLength),
)

// listed returns rows of the catalogue.
func listed(names ...string) (all []comparison.Metric) {
	for _, name := range names {
		all = append(all, comparison.MetricOf(name))
	}
	return all
}

// unjudged returns rows of the catalogue that get no verdicts, and so no rows in tables.
func unjudged(names ...string) []comparison.Metric {
	all := listed(names...)
	for i := range all {
		all[i].Better = catalogue.Neither
	}
	return all
}

// overTime returns a row of the catalogue with a chart of its course.
func overTime(name string) []comparison.Metric {
	m := comparison.MetricOf(name)
	m.Axis, m.Chart = secondsAxis, true
	return []comparison.Metric{m}
}

// withDigits returns a row of the catalogue with fewer decimals.
func withDigits(name string, digits int) comparison.Metric {
	m := comparison.MetricOf(name)
	m.Digits = digits
	return m
}

// onGPUTraces has the units and decimals that the results of GPU traces have in place of the catalogue's.
var onGPUTraces = map[string]struct {
	unit, difference string
	digits           int
}{
	allocation:        {"% of GPU capacity", "points", 2},
	"fragmentation":   {"% of GPU capacity", "points", 2},
	nodesUsed:         {"", "nodes", 1},
	"packing_density": {"% of GPUs of nodes in use", "points", 2},
	"imbalance":       {"points, deviation of nodes", "points", 2},
	power:             {"kW, modelled", "kW", 1},
	costPerHour:       {"$/h", "$/h", 1},
}

// ofGPUTrace returns a key of onGPUTraces as a metric. Packing is the aim there, so imbalance gets no verdict.
func ofGPUTrace(name string) comparison.Metric {
	m, own := comparison.MetricOf(name), onGPUTraces[name]
	m.Unit, m.Difference, m.Digits = own.unit, own.difference, own.digits
	if name == "imbalance" {
		m.Better = catalogue.Neither
	}
	return m
}

// meansOverTime are the metrics that a longer run can improve.
var meansOverTime = []string{costPerHour, power, nodesUsed, "allocation", "fragmentation", "imbalance"}

// neverPlacedMetric also counts pods that were deleted while they waited, for example by a scale-down or a clean-up.
var neverPlacedMetric = comparison.MetricOf("never_placed")

// latency is a metric of times in milliseconds, its points percentiles.
func latency(name string) comparison.Metric {
	m := comparison.MetricOf(name)
	m.Unit, m.Difference, m.Digits, m.Least = "ms", "ms", 2, 1000*m.Least
	m.At, m.Axis, m.JudgedAt, m.Simulated = figures.Percentiles, "th percentile", &judgedPercentile, name == attempts
	return m
}

// clusterMeasures are a run's values.
func clusterMeasures(r *reports.Report, u usage.UsageSummary) []catalogue.Measure {
	unavailability, others := separate(reported(r, figures.Schedulers), catalogue.Unavailability)
	failed := []catalogue.Measure{{Metric: "failed", Value: float64(u.Unscheduled)}}
	all := slices.Concat(placement.Measures(&u), failedChecks(r), unavailability, failed, others)
	addAt := func(metric string, at, value float64) {
		all = append(all, catalogue.Measure{Metric: metric, At: &at, Value: value})
	}
	for _, s := range u.Samples {
		addAt("nodes_used", s.After.Seconds(), float64(s.NodesInUse))
		addAt("allocation", s.After.Seconds(), s.Allocation)
		addAt("pending_pods", s.After.Seconds(), float64(s.Pending))
	}
	return all
}

// withTable adds the rows of the table of figures that a list lacks.
func withTable(metrics []comparison.Metric, in figures.Commands) []comparison.Metric {
	metrics = slices.Clip(metrics)
	for _, row := range figures.Metrics(in) {
		if find(metrics, row.Name) == nil {
			metrics = append(metrics, comparison.MetricFrom(row))
		}
	}
	return metrics
}

// reported returns a run's values of the table of figures.
func reported(r *reports.Report, in figures.Commands) (all []catalogue.Measure) {
	for _, m := range figures.Read(r, in) {
		all = append(all, catalogue.Measure{Metric: m.Name, At: m.At, Value: m.Value, AtLeast: m.AtLeast})
	}
	return all
}

// separate takes a metric out of some measures. Callers use it to keep the order of a document's rows, on which its outcome depends.
func separate(all []catalogue.Measure, metric string) (named, others []catalogue.Measure) {
	for _, m := range all {
		if m.Metric == metric {
			named = append(named, m)
		} else {
			others = append(others, m)
		}
	}
	return named, others
}

// schedulingLatency returns the mean and the percentiles. They are 0 if no pod was to be scheduled.
func schedulingLatency(q pods.Query) (all []catalogue.Measure) {
	sample := q.Sample(pods.Scheduling)
	for _, name := range slices.Sorted(maps.Keys(verdict.SchedulingStatistics)) {
		m := catalogue.Measure{Metric: name}
		switch percentile := verdict.SchedulingStatistics[name]; {
		case sample.Count() == 0:
		case percentile == 0:
			m.Value, m.AtLeast = sample.Mean().Seconds(), math.IsInf(sample.Most(1, 0), 1)
		default:
			m.Value = time.Duration(sample.Quantile(percentile / 100)).Seconds()
			m.AtLeast = sample.Most(percentile/100, 0) > m.Value
		}
		all = append(all, m)
	}
	return all
}

// guarded gives a guard to the metrics that improve if pods get no node. In whole clusters these are all metrics. On traces, a pod without
// a node already counts against a scheduler in allocation, waiting times and failures.
func guarded(metrics []comparison.Metric) []comparison.Metric {
	metrics = slices.Clone(metrics)
	for i := range metrics {
		switch m := &metrics[i]; {
		case m.Better == catalogue.Neither:
		case find(metrics, catalogue.MeanPending) != nil:
			if !slices.Contains(waitsInReplays, m.Name) {
				m.Guard = catalogue.MeanPending
			}
		case find(metrics, undoneMetric.Name) != nil:
			m.Guard = undoneMetric.Name
		case find(metrics, neverPlacedMetric.Name) != nil:
			m.Guard = neverPlacedMetric.Name
		case find(metrics, "failed_checks") != nil: // Parts of an older release.
			m.Guard = "unschedulable"
		case slices.Contains([]string{costPerHour, power, "nodes_used", "packing_density", "fragmentation"}, m.Name):
			m.Guard = allocation
		}
	}
	return metrics
}

// failedChecks names the rows of a report that did not hold. It counts them and the kinds of all other findings.
func failedChecks(r *reports.Report) (all []catalogue.Measure) {
	others := map[reports.Key]bool{}
	for _, f := range r.Findings() {
		if f.Source == reports.SourceObject || f.Source == reports.SourcePromise || f.Source == reports.SourceController || f.Source == reports.SourceRun {
			others[f.Key()] = true
		}
	}
	count := len(others)
	add := func(v reports.Verdict, name string) {
		if v == reports.Held {
			return
		}
		count++
		if m := comparison.FailedCheck(name); !slices.Contains(all, m) {
			all = append(all, m)
		}
	}
	for i := range r.Timeline {
		add(r.Timeline[i].Verdict, "step "+r.Timeline[i].Title())
	}
	for i := range r.Expectations {
		add(r.Expectations[i].Verdict, r.Expectations[i].Title())
	}
	for i := range r.Measures {
		add(r.Measures[i].Verdict, r.Measures[i].Metric+", "+r.Measures[i].Bound)
	}
	return append(all, catalogue.Measure{Metric: "failed_checks", Value: float64(count)})
}
