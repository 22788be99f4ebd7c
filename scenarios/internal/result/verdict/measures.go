package verdict

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/ledger"
	"github.com/fauxkube/fauxkube/scenarios/measures"
)

// CheckMeasure finds what is wrong with a bound before the run.
func CheckMeasure(m *format.Measure) error {
	if m.Objective != "" {
		return checkObjective(m)
	}
	if _, err := measures.FindMetric(m.Metric, slices.Sorted(maps.Keys(m.Labels)), format.Nearest); err != nil {
		return err
	}
	switch row := catalogue.Get(m.Metric); {
	case m.Metric != measures.Convergence && m.Fault != "":
		return fmt.Errorf("fault is only valid with %s", measures.Convergence)
	case row.Kind == catalogue.Distribution && m.Percentile == 0 && (row.Source == catalogue.Run || !hasBound(m)):
		return fmt.Errorf("%s requires a percentile", m.Metric)
	case m.Percentile != 0 && (row.Source == catalogue.Placement || row.Source == catalogue.Jobs):
		return fmt.Errorf("%s is a single number, and has no percentile", m.Metric)
	}
	return nil
}

func hasBound(m *format.Measure) bool { return m.Max.Set || m.Min.Set }

// FigureOf returns what a measure asks for.
func FigureOf(m *format.Measure) catalogue.Figure {
	if m.Objective != "" {
		return catalogue.Figure{Metric: m.Objective, Percentile: ObjectivePercentile}
	}
	return catalogue.Figure{Metric: m.Metric, Step: m.Fault, Labels: m.Labels, Percentile: m.Percentile}
}

// Measure compares a metric with its bounds at the end of the run. A measure without a bound always holds. If it has no value, its
// message says why.
func (r *Result) Measure(m *format.Measure) reports.Measure {
	if m.Objective != "" {
		return r.objective(m)
	}
	row := reports.Measure{ID: m.ID, Metric: metricText(m), Bound: boundText(m), Verdict: reports.Held}
	if m.Metric == measures.Convergence {
		row.Step = cmp.Or(m.Fault, r.slowestStep())
	}
	value, err := r.measured(m)
	if err != nil && !hasBound(m) {
		row.Message = err.Error()
		return row
	}
	if err != nil {
		row.Verdict, row.Message, row.Problem = reports.Failed, err.Error(), r.problem(reports.CodeMeasureMissing)
		if r.Broken {
			row.Verdict = reports.NotSeen
		} else if r.CutOff && !r.isOverdue(m, row.Step) {
			row.Verdict, row.Message = reports.NotSeen, row.Title()+" had no value when the run was cut off"
		}
		return row
	}
	row.Value = &value
	switch {
	case m.Max.Set && value > m.Max.Value:
		row.Verdict, row.Message = reports.Failed, fmt.Sprintf("%s is %.4g, more than %s", row.Metric, value, m.Max.Text)
		row.Problem = outOfBounds(r.problem(reports.CodeMeasureOutOfBounds), value, "<=", m.Max.Value)
	case m.Min.Set && value < m.Min.Value:
		row.Verdict, row.Message = reports.Failed, fmt.Sprintf("%s is %.4g, less than %s", row.Metric, value, m.Min.Text)
		row.Problem = outOfBounds(r.problem(reports.CodeMeasureOutOfBounds), value, ">=", m.Min.Value)
	}
	return row
}

// isOverdue reports whether the time that a measure allows for converging after a step has passed.
func (r *Result) isOverdue(m *format.Measure, step string) bool {
	return m.Metric == measures.Convergence && m.Max.Set && r.Elapsed[step] > m.Max.Value
}

// outOfBounds adds the comparison that a measure has failed.
func outOfBounds(p *reports.Problem, seen float64, operator string, bound float64) *reports.Problem {
	p.Value = &reports.Value{Seen: fmt.Sprint(seen), Operator: operator, Bound: fmt.Sprint(bound)}
	return p
}

func metricText(m *format.Measure) string { return FigureOf(m).String() }

func boundText(m *format.Measure) string {
	switch {
	case m.Max.Set && m.Min.Set:
		return fmt.Sprintf("from %s to %s", m.Min.Text, m.Max.Text)
	case m.Max.Set:
		return "at most " + m.Max.Text
	case m.Min.Set:
		return "at least " + m.Min.Text
	}
	switch row, _ := catalogue.Find(m.Metric); row.Better {
	case catalogue.Lower:
		return reports.LowerIsBetter
	case catalogue.Higher:
		return reports.HigherIsBetter
	}
	return reports.NoThreshold
}

// slowestStep returns the first step after which the cluster did not converge, or else the one after which that took longest.
// It returns "" if no step changes anything.
func (r *Result) slowestStep() (slowest string) {
	for _, id := range r.Disturbing {
		if r.Convergence[id] == nil {
			return id
		}
		if slowest == "" || *r.Convergence[id] > *r.Convergence[slowest] {
			slowest = id
		}
	}
	return slowest
}

func (r *Result) convergence(step string) (float64, error) {
	switch {
	case step == "":
		return 0, errors.New("no step changes the cluster, so there is no convergence")
	case r.Convergence[step] == nil:
		return 0, fmt.Errorf("the cluster did not converge after step %s", step)
	}
	return *r.Convergence[step], nil
}

// whyMissing says what a run must have for one of Result.Values.
func whyMissing(row catalogue.Metric) error {
	switch {
	case row.Name == catalogue.LostRequests:
		return errors.New("no step sends requests")
	case row.Name == catalogue.NodeChurn:
		return errors.New("the cluster has no node autoscaler")
	case row.Source == catalogue.Jobs:
		return fmt.Errorf("the run has no Jobs to which %s applies", row.Name)
	}
	return fmt.Errorf("the run has no pods, replicated workloads or zones to which %s applies", row.Name)
}

// measured is a metric's value: seconds where it is a time.
func (r *Result) measured(m *format.Measure) (float64, error) {
	switch m.Metric {
	case measures.Convergence:
		return r.convergence(cmp.Or(m.Fault, r.slowestStep()))
	case measures.Throughput:
		return r.throughput(m.Percentile)
	case measures.NodeCost:
		if dollars, found := NodeCost(r.Cluster, m.Labels["pool"]); found {
			return dollars, nil
		}
		return 0, fmt.Errorf("%s was not measured: the cluster has no autoscaler, or no such pool", metricText(m))
	case measures.Unavailability:
		seconds, found := r.Missing.Seconds(m.Labels)
		if !found {
			return 0, fmt.Errorf("%s: no workload has the labels %s", m.Metric, labels.Set(m.Labels))
		}
		return seconds, nil
	}
	if h := r.Startup.Of(m.Metric); h != nil {
		return percentile(ledger.Of(h), m)
	}
	row, listed := catalogue.Find(m.Metric)
	if !listed || row.Source == catalogue.Series {
		return r.metric(m)
	}
	if value, found := r.Values[m.Metric]; found {
		return value, nil
	}
	return 0, whyMissing(row)
}

// NodeCost returns what the workers of a pool, or all of them, have cost since the first step.
func NodeCost(c *cluster.Cluster, pool string) (dollars float64, found bool) {
	if f := c.Fleet(); f != nil {
		dollars, _, found = f.Bill.Total(pool)
	}
	return dollars, found
}

func percentile(h *ledger.Distribution, m *format.Measure) (float64, error) {
	switch {
	case h.Count() == 0:
		return 0, fmt.Errorf("%s has no values", m.Metric)
	case m.Percentile == 0:
		return 0, fmt.Errorf("%s is a histogram: say which percentile", m.Metric)
	}
	value := h.Quantile(m.Percentile / 100)
	if h.IsDuration() {
		return time.Duration(value).Seconds(), nil
	}
	return float64(value), nil
}

// metric looks a component's metric up.
func (r *Result) metric(m *format.Measure) (float64, error) {
	var sum float64
	var found, isHistogram bool
	r.Cluster.Metrics().EachOf(m.Metric, func(s *metrics.Series) {
		for k, v := range m.Labels { //sim:unordered all must match
			if s.Label(k) != v {
				return
			}
		}
		found, isHistogram = true, s.Kind() == metrics.KindHistogram
		sum += r.Ledger.Value(s)
	})
	switch {
	case !found && !hasBound(m) && countsFromZero(m):
		return 0, nil
	case !found:
		if len(m.Labels) > 0 {
			return 0, fmt.Errorf("no series of %s with the labels %s was measured", m.Metric, labels.Set(m.Labels))
		}
		return 0, fmt.Errorf("no series of %s was measured", m.Metric)
	case !isHistogram:
		return sum, nil
	}
	return percentile(r.Ledger.Latency(m.Metric, pairs(m.Labels)...), m)
}

// countsFromZero reports whether the lack of a series means that nothing was counted, and not that a label's value is misspelt.
func countsFromZero(m *format.Measure) bool {
	names := slices.Sorted(maps.Keys(m.Labels))
	metric, err := measures.FindMetric(m.Metric, names, format.Nearest)
	if err != nil || catalogue.Get(m.Metric).Kind != catalogue.Counter {
		return false
	}
	isOpen := func(label string) bool { return !metric.HasFixedValues(label) }
	return !slices.ContainsFunc(names, isOpen) && metric.CheckValues(m.Labels, format.Nearest) == nil
}

// throughput is scheduler_perf's SchedulingThroughput over the run: the average, or a percentile that it reports.
func (r *Result) throughput(percentile float64) (float64, error) {
	summary, ok := r.Startup.Throughput()
	if !ok {
		return 0, errors.New("no pods were scheduled over more than a second")
	}
	values := map[float64]float64{0: summary.Average, 50: summary.Perc50, 90: summary.Perc90, 95: summary.Perc95, 99: summary.Perc99}
	value, known := values[percentile]
	if !known {
		return 0, fmt.Errorf("%s has the percentiles 50, 90, 95 and 99, and the average without one", measures.Throughput)
	}
	return value, nil
}
