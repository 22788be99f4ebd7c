package verdict

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/judges/measures"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/scenarios/observe/pods"
)

// SchedulingStatistics has the percentile of each metric that is one number of the scheduling latency. 0 stands for the mean.
var SchedulingStatistics = map[string]float64{
	"pending_seconds_mean": 0, "pending_seconds_p50": 50, "pending_seconds_p90": 90, "pending_seconds_p99": 99,
}

// read returns the value of a scope's measure.
func (r *Result) read(s *scope) (reading, error) {
	m := s.measure
	if m.Objective != "" {
		return r.objective(s)
	}
	if err := s.check(); err != nil {
		return reading{}, err
	}
	if x, is := r.replayed(m); is {
		return x, nil
	}
	if percentile, is := SchedulingStatistics[m.Metric]; is {
		return r.podLatency(s, pods.Scheduling, percentile)
	}
	switch row, listed := catalogue.Find(m.Metric); {
	case FigureOf(m).IsConvergence():
		return r.convergence(s)
	case m.Metric == catalogue.StepTime:
		return r.stepTime(m.Fault)
	case pods.LatencyNamed(m.Metric) != nil:
		return r.podLatency(s, pods.LatencyNamed(m.Metric), m.Percentile)
	case m.Metric == catalogue.Throughput:
		return r.throughput(s)
	case !listed || row.Source == catalogue.Series:
		return r.series(s)
	default:
		return r.value(row)
	}
}

// replayed returns a figure of the replay of a history, unless the measure has a scope.
func (r *Result) replayed(m *format.Measure) (reading, bool) {
	if r.Replay == nil || HasPeriod(m) || FigureOf(m).ScopeSuffix() != "" {
		return reading{}, false
	}
	for _, f := range r.Replay.Figures {
		if f.Metric == m.Metric && f.Replayed != nil && r.Replay.IsWhole() {
			return exactly(*f.Replayed), true
		}
	}
	return reading{}, false
}

// podLatency reads a percentile, or with 0 the mean.
func (r *Result) podLatency(s *scope, l *pods.Latency, percentile float64) (reading, error) {
	sample := r.pods(s).Sample(l)
	if sample.Count() == 0 {
		return reading{}, fmt.Errorf("%s has no values: it applies to no pod%s", l.Name, FigureOf(s.measure).ScopeSuffix())
	}
	var remarks []string
	if sample.Unfinished > 0 {
		remarks = append(remarks, fmt.Sprintf("%s of %s never %s",
			units.Grouped(int64(sample.Unfinished)), units.GroupedCount(sample.Count(), "pod"), l.Goal))
	}
	var absent int64 // The pods of jobs that were never submitted have no workload, labels or time of creation.
	fromCreation := l == pods.Scheduling || l == pods.Startup || l == pods.StatelessStartup
	if r.Jobs != nil && fromCreation && s.workloads.IsAll() && !HasPeriod(s.measure) {
		if absent = r.Jobs.MembersThatNeverFit(); absent > 0 {
			remarks = append(remarks, units.GroupedCount(absent, "pod")+" of jobs that can never fit did not start")
		}
	}
	q := percentile / 100
	x := reading{value: time.Duration(sample.Quantile(q)).Seconds(), most: sample.Most(q, absent)}
	if percentile == 0 {
		if q, x = sample.Midpoint(), exactly(sample.Mean().Seconds()); math.IsInf(sample.Most(1, absent), 1) {
			x.most = math.Inf(1)
		}
	}
	x.unfinished, x.remark = int64(sample.Unfinished)+absent, strings.Join(remarks, ", and ")
	x.example, x.hasExample = sample.Example(q), true
	x.slowest = func() []pods.Wait { return sample.Slowest(namedPods) }
	return x, nil
}

// throughput is scheduler_perf's SchedulingThroughput: the average, or a percentile that it reports.
func (r *Result) throughput(s *scope) (reading, error) {
	summary, during, ok := r.pods(s).Throughput()
	if !ok {
		return reading{}, errors.New("no pods were scheduled over more than a second")
	}
	values := map[float64]float64{0: summary.Average, 50: summary.Perc50, 90: summary.Perc90, 95: summary.Perc95, 99: summary.Perc99}
	value, known := values[s.measure.Percentile]
	if !known {
		return reading{}, fmt.Errorf("%s has the percentiles 50, 90, 95 and 99, and the average without one", catalogue.Throughput)
	}
	x := exactly(value)
	x.example.Interval, x.hasExample = during, true
	x.setLeftOut(r.leftOut(s, catalogue.Throughput))
	return x, nil
}

// value reads one of Result.Values.
func (r *Result) value(row catalogue.Metric) (reading, error) {
	value, found := r.Values[row.Name]
	switch {
	case found && row.Source == catalogue.Jobs && r.Jobs != nil:
		x, shortfall := exactly(value), jobs.ShortfallOf(r.Jobs, row.Name, value)
		x.most, x.unfinished, x.remark = shortfall.Most, int64(shortfall.Jobs), shortfall.Remark
		return x, nil
	case found:
		return exactly(value), nil
	case row.Source == catalogue.History:
		return reading{}, fmt.Errorf("%s needs a history that is played to its end, and has such pods or roll-outs", row.Name)
	case row.Name == catalogue.LostRequests:
		return reading{}, errors.New("no step sends requests")
	case row.Name == catalogue.NodeChurn:
		return reading{}, errors.New("the cluster has no node autoscaler")
	case row.Source == catalogue.Jobs:
		return reading{}, fmt.Errorf("the run has no Jobs to which %s applies", row.Name)
	}
	return reading{}, fmt.Errorf("the run has no pods, replicated workloads or zones to which %s applies", row.Name)
}

// NodeCost returns what the workers of a pool, or all of them, have cost since the first step.
func NodeCost(c *cluster.Cluster, pool string) (dollars float64, found bool) {
	if f := c.Fleet(); f != nil {
		dollars, _, found = f.Bill.Total(pool)
	}
	return dollars, found
}

// series reads a metric that exists throughout a run.
func (r *Result) series(s *scope) (reading, error) {
	m, isHistogram := s.measure, false
	if max(s.from, r.origin) == s.until {
		return reading{}, fmt.Errorf("until: %v came as soon as measuring began, so nothing was measured", m.Until)
	}
	r.Cluster.Metrics().EachOf(m.Metric, func(series *metrics.Series) { isHistogram = series.Kind() == metrics.KindHistogram })
	switch sum, found := r.growth(s); {
	case found && isHistogram:
		return r.percentile(s)
	case found && m.Metric == catalogue.Unavailability && s.until == pods.Never && s.workloads.Missing(health.Of(r.Cluster)).Lasts:
		return reading{value: sum, most: math.Inf(1), remark: "replicas were still missing when the run ended"}, nil
	case !found && catalogue.IsMetered(m.Metric):
		return reading{}, fmt.Errorf("%v was not measured: no such program from fauxkube build --meter has run", FigureOf(m))
	case found, !hasBound(m) && countsFromZero(m):
		return exactly(sum), nil
	case m.Metric == catalogue.NodeCost:
		return reading{}, fmt.Errorf("%v was not measured: the cluster has no autoscaler, or no such pool", FigureOf(m))
	case m.Metric == catalogue.Unavailability:
		return reading{}, fmt.Errorf("%s: no workload matches%s", m.Metric, FigureOf(m).ScopeSuffix())
	case len(m.Labels) > 0:
		return reading{}, fmt.Errorf("no series of %s with the labels %s was measured", m.Metric, labels.Set(m.Labels))
	}
	return reading{}, fmt.Errorf("no series of %s was measured", m.Metric)
}

func (r *Result) percentile(s *scope) (reading, error) {
	m := s.measure
	h := r.distribution(s, m.Metric, pairs(m.Labels)...)
	switch {
	case h.Count() == 0:
		return reading{}, fmt.Errorf("%s has no values", m.Metric)
	case m.Percentile == 0:
		return reading{}, fmt.Errorf("%s is a histogram: say which percentile", m.Metric)
	}
	x := exactly(float64(h.Quantile(m.Percentile / 100)))
	if h.IsDuration() {
		x = exactly(time.Duration(x.value).Seconds())
	}
	x.setLeftOut(r.leftOut(s, m.Metric))
	return x, nil
}

func (x *reading) setLeftOut(n int64, what string) {
	if n > 0 {
		x.unfinished, x.remark = n, "it leaves out "+what
	}
}

// leftOut counts the pods or calls in a scope that a metric with upstream's definition lacks, and describes them.
func (r *Result) leftOut(s *scope, metric string) (n int64, what string) {
	l := pods.Scheduling
	switch metric {
	case catalogue.Throughput, "scheduler_pod_scheduling_sli_duration_seconds", "scheduler_pod_scheduling_attempts":
	case "kubelet_pod_start_duration_seconds":
		l = pods.Startup
	case APICalls, "apiserver_request_duration_seconds":
		for _, calls := range r.Ledger.Unanswered(max(s.from, r.origin), s.until) { //sim:unordered a sum
			n += int64(len(calls))
		}
		return n, units.GroupedCount(n, "API call") + " that got no answer"
	default:
		return 0, ""
	}
	for w := range r.pods(s).Waits(l) {
		if w.Unfinished {
			n++
		}
	}
	return n, units.GroupedCount(n, "pod") + " that never " + l.Goal
}

// countsFromZero reports whether the lack of a series means that nothing was counted, and not that a label's value is misspelt.
func countsFromZero(m *format.Measure) bool {
	names := slices.Sorted(maps.Keys(m.Labels))
	metric, err := measures.FindMetric(m.Metric, names, format.Nearest)
	if err != nil || metric.Kind != catalogue.Counter {
		return false
	}
	isOpen := func(label string) bool { return !metric.HasFixedValues(label) }
	return !slices.ContainsFunc(names, isOpen) && metric.CheckValues(m.Labels, format.Nearest) == nil
}
