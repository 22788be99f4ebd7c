package clusterloader

import (
	"errors"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/sim"
)

// ClusterLoader2's Prometheus scrapes the control plane every 5 s (pkg/prometheus/manifests), and evaluates its recording rules at the
// operator's default interval.
const (
	scrapeInterval = 5 * time.Second
	ruleInterval   = 30 * time.Second
)

// buckets is a histogram as Prometheus has it. The zero value is empty.
type buckets struct {
	bounds     []float64
	cumulative []int64
}

func (b *buckets) add(h *metrics.Histogram) {
	i := 0
	h.Each(func(bound float64, n int64) {
		if i == len(b.bounds) {
			b.bounds, b.cumulative = append(b.bounds, bound), append(b.cumulative, 0)
		}
		b.cumulative[i] += n
		i++
	})
}

// since returns what was added after an earlier state.
func (b buckets) since(earlier buckets) buckets {
	b.cumulative = slices.Clone(b.cumulative)
	for i, n := range earlier.cumulative {
		b.cumulative[i] -= n
	}
	return b
}

// upTo counts the values that are at most a bound in seconds.
func (b buckets) upTo(bound float64) int64 {
	if i := slices.Index(b.bounds, bound); i >= 0 {
		return b.cumulative[i]
	}
	return 0
}

func (b buckets) count() int64 { return b.upTo(math.Inf(1)) }

// quantile is PromQL's histogram_quantile, which interpolates within a bucket. It is 0 for an empty histogram.
func (b buckets) quantile(q float64) time.Duration {
	if b.count() == 0 {
		return 0
	}
	rank, last := float64(q*float64(b.count())), len(b.bounds)-1
	i := sort.Search(last, func(i int) bool { return float64(b.cumulative[i]) >= rank })
	lower, below := 0.0, int64(0)
	if i > 0 {
		lower, below = b.bounds[i-1], b.cumulative[i-1]
	}
	if i < last {
		lower += float64((b.bounds[i] - lower) * ((rank - float64(below)) / float64(b.cumulative[i]-below)))
	}
	return time.Duration(lower * float64(time.Second))
}

func (b buckets) latency() latency { return latency{b.quantile(.5), b.quantile(.9), b.quantile(.99)} }

// scrape sums the series of a histogram by a key. Those for which keyOf returns false are left out.
func scrape[K comparable](d *driver, name string, keyOf func(*metrics.Series) (K, bool)) map[K]buckets {
	all := map[K]buckets{}
	d.run.Cluster.Metrics().EachOf(name, func(s *metrics.Series) {
		if key, counts := keyOf(s); counts {
			b := all[key]
			b.add(s.Histogram)
			all[key] = b
		}
	})
	return all
}

// scrapeSum sums all series of a histogram.
func (d *driver) scrapeSum(name string) buckets {
	return scrape(d, name, func(*metrics.Series) (struct{}, bool) { return struct{}{}, true })[struct{}{}]
}

// rule is a recording rule: the percentiles of a histogram over a sliding window.
type rule struct {
	// states are those of the evaluations within the window.
	states  []buckets
	results []latency
}

func (r *rule) evaluate(now buckets, window time.Duration) {
	if len(r.states) > 0 {
		r.results = append(r.results, now.since(r.states[0]).latency())
	}
	if r.states = append(r.states, now); len(r.states) > int(window/ruleInterval) {
		r.states = r.states[1:]
	}
}

// worst is quantile_over_time(0.99) of each percentile over the last results. Empty windows count as the lowest, as in Prometheus.
func (r *rule) worst(over time.Duration) latency {
	results := r.results[max(0, len(r.results)-max(1, int(over/ruleInterval))):]
	of := func(percentile func(latency) time.Duration) time.Duration {
		var all []time.Duration
		for _, l := range results {
			all = append(all, percentile(l))
		}
		if len(all) == 0 {
			return 0
		}
		slices.Sort(all)
		hundredths := 99 * (len(all) - 1)
		low, high := all[hundredths/100], all[(hundredths+99)/100]
		return low + (high-low)*time.Duration(hundredths%100)/100
	}
	return latency{
		of(func(l latency) time.Duration { return l.Perc50 }), of(func(l latency) time.Duration { return l.Perc90 }), of(func(l latency) time.Duration { return l.Perc99 }),
	}
}

// networkProgramming is NetworkProgrammingLatency: the 99th percentile over time of kube-proxy's percentiles over five minutes.
type networkProgramming struct {
	rule
	settings *call
	began    time.Duration
	stop     func()
}

func (m *networkProgramming) execute(_ *sim.Task, d *driver, c *call) error {
	look := func() { m.evaluate(d.scrapeSum("kubeproxy_network_programming_duration_seconds"), 5*time.Minute) }
	if c.Action == "start" {
		if m.stop != nil {
			m.stop()
		}
		*m = networkProgramming{settings: c, began: d.now(), stop: d.every(ruleInterval, look)}
		look()
		return nil
	}
	look()
	l := m.worst(d.now() - m.began + ruleInterval)
	enforced := api.Deref(m.settings.EnableViolations, false) && api.Deref(c.EnableViolations, false)
	if l.Perc99 == 0 && slices.ContainsFunc(d.run.Cluster.Nodes(), func(n *cluster.Node) bool { return n.Machine() != nil }) {
		return errors.New("no kube-proxy has programmed a change of endpoints, so the query has no samples")
	} else if l.Perc99 == 0 {
		if enforced {
			d.run.NotChecked(benchmark.Check(c.method))
		}
		return notMeasured("the nodes have no kube-proxy")
	}
	d.summary("NetworkProgrammingLatency", perfData{"v1", []dataItem{l.item(map[string]string{"Metric": "NetworkProgrammingLatency"})}})
	bound := benchmark.Lower
	if enforced {
		bound = benchmark.Within(*m.settings.latencyThreshold)
	}
	failure := d.judge(c, "latency_seconds p99", l.Perc99.Seconds(), bound)
	d.run.ExplainLatency("kubeproxy_network_programming_duration_seconds", l.Perc99)
	return failure
}

// bindingRate is SchedulingThroughputPrometheus: the highest rate of successful bindings between two scrapes.
type bindingRate struct {
	most float64
	stop func()
}

func (m *bindingRate) execute(_ *sim.Task, d *driver, c *call) error {
	bindings := func() int64 {
		return d.run.Cluster.Metrics().Sum("apiserver_request_total", "subresource", "binding", "verb", "POST", "resource", "pods", "code", "201")
	}
	if c.Action == "gather" {
		if bindings() == 0 {
			return errors.New("no pod has been bound, so the query has no samples")
		}
		d.summary("SchedulingThroughputPrometheus", map[string]float64{"max": m.most})
		return d.judgeRate(c, m.most, api.Deref(c.EnableViolations, false))
	}
	if m.stop != nil {
		m.stop()
	}
	last := bindings()
	*m = bindingRate{stop: d.every(scrapeInterval, func() {
		now := bindings()
		m.most, last = max(m.most, float64(now-last)/scrapeInterval.Seconds()), now
	})}
	return nil
}

// schedulingMetrics is SchedulingMetrics and PrometheusSchedulingMetrics: percentiles of the scheduler's histograms since the start.
type schedulingMetrics struct {
	whole, algorithm buckets
	points           map[string]buckets
}

// extensionPoints are those of ClusterLoader2's that the simulated scheduler times, and untimedPoints are the others.
var extensionPoints = []string{"PreFilter", "Filter", "PostFilter", "PreScore", "Score"}

const untimedPoints = "the scheduler has no histograms for Reserve, Unreserve, Permit, PreBind, Bind and PostBind"

func (m *schedulingMetrics) execute(_ *sim.Task, d *driver, c *call) error {
	now := schedulingMetrics{
		d.scrapeSum("scheduler_pod_scheduling_sli_duration_seconds"), d.scrapeSum("scheduler_scheduling_algorithm_duration_seconds"),
		scrape(d, "scheduler_framework_extension_point_duration_seconds", func(s *metrics.Series) (string, bool) { return s.Label("extension_point"), true }),
	}
	if c.Action == "start" || c.Action == "reset" {
		*m = now
	}
	if c.Action != "gather" {
		return nil
	}
	result := struct {
		Points map[string]latency `json:"frameworkExtensionPointDuration"`
		// The scheduler no longer has this metric, so it is zero upstream too.
		Preemption latency `json:"preemptionEvaluationLatency"`
		Whole      latency `json:"e2eSchedulingLatency"`
		Algorithm  latency `json:"schedulingLatency"`
	}{Points: map[string]latency{}, Whole: now.whole.since(m.whole).latency(), Algorithm: now.algorithm.since(m.algorithm).latency()}
	for _, point := range extensionPoints {
		result.Points[point] = now.points[point].since(m.points[point]).latency()
	}
	d.run.Note(benchmark.NotMeasured("SchedulingMetrics of binding", untimedPoints))
	d.results.skipped = append(d.results.skipped, testCase{name: c.identifier + " of binding", skipped: notMeasured(untimedPoints).Error()})
	if c.method == "PrometheusSchedulingMetrics" {
		d.summary(c.identifier+"_"+c.method, result)
	} else {
		d.summary("SchedulingMetrics", result)
	}
	if result.Whole.Perc99 == 0 {
		return notMeasured("no pod was scheduled in its time")
	}
	d.run.Measure(c.identifier+" e2e_scheduling_seconds p99", result.Whole.Perc99.Seconds(), benchmark.Lower)
	d.run.Measure(c.identifier+" scheduling_algorithm_seconds p99", result.Algorithm.Perc99.Seconds(), benchmark.Lower)
	return nil
}
