package verdict

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/reports"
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
	switch {
	case m.Metric == measures.Convergence && m.Fault == "":
		return errors.New("convergence_seconds requires fault: the name of the step to measure from")
	case m.Metric != measures.Convergence && m.Fault != "":
		return fmt.Errorf("fault is only valid with %s", measures.Convergence)
	case slices.Contains(measures.StartupNames, m.Metric) && m.Percentile == 0:
		return fmt.Errorf("%s requires a percentile", m.Metric)
	}
	return nil
}

// Measure compares a metric with its bounds at the end of the run.
func (r *Result) Measure(m *format.Measure) reports.Measure {
	if m.Objective != "" {
		return r.objective(m)
	}
	row := reports.Measure{ID: m.ID, Metric: metricText(m), Bound: boundText(m), Verdict: reports.Held}
	value, err := r.measured(m)
	if err != nil {
		row.Verdict, row.Message, row.Problem = reports.Failed, err.Error(), r.problem(reports.CodeMeasureMissing)
		if r.Broken {
			row.Verdict = reports.NotSeen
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

// outOfBounds adds the comparison that a measure has failed.
func outOfBounds(p *reports.Problem, seen float64, operator string, bound float64) *reports.Problem {
	p.Value = &reports.Value{Seen: fmt.Sprint(seen), Operator: operator, Bound: fmt.Sprint(bound)}
	return p
}

func metricText(m *format.Measure) string {
	text := m.Metric
	if m.Fault != "" {
		text += fmt.Sprintf("{fault=%q}", m.Fault)
	}
	if len(m.Labels) > 0 {
		text += "{" + labels.Set(m.Labels).String() + "}"
	}
	if m.Percentile > 0 {
		text += fmt.Sprintf(" p%v", m.Percentile)
	}
	return text
}

func boundText(m *format.Measure) string {
	switch {
	case m.Max.Set && m.Min.Set:
		return fmt.Sprintf("from %s to %s", m.Min.Text, m.Max.Text)
	case m.Max.Set:
		return "at most " + m.Max.Text
	}
	return "at least " + m.Min.Text
}

// measured is a metric's value: seconds where it is a time.
func (r *Result) measured(m *format.Measure) (float64, error) {
	switch {
	case m.Metric == measures.Convergence:
		if c := r.Convergence[m.Fault]; c != nil {
			return *c, nil
		}
		return 0, fmt.Errorf("the cluster did not converge after step %s", m.Fault)
	case m.Metric == measures.Throughput:
		return r.throughput(m.Percentile)
	case m.Metric == measures.NodeCost:
		if dollars, found := NodeCost(r.Cluster, m.Labels["pool"]); found {
			return dollars, nil
		}
		return 0, fmt.Errorf("%s was not measured: the cluster has no autoscaler, or no such pool", metricText(m))
	case m.Metric == measures.Unavailability:
		seconds, found := r.Missing.Seconds(m.Labels)
		if !found {
			return 0, fmt.Errorf("%s: no workload has the labels %s", m.Metric, labels.Set(m.Labels))
		}
		return seconds, nil
	}
	if h := r.Startup.Of(m.Metric); h != nil {
		return percentile(ledger.Of(h), m)
	}
	return r.metric(m)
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
