package compare

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/compare/jobfigures"
)

// requirement is an upper bound of a metric that more nodes can improve.
type requirement struct {
	comparison.Metric
	// statistic is nil for a metric that every run has.
	statistic *jobfigures.Statistic
	limit     float64
	// strict is true if the limit itself is too much.
	strict bool
}

// boundedMetrics are those of jobfigures.Metrics that a requirement can name, besides the statistics.
var boundedMetrics = []string{"worst_queue_waiting_seconds", "bounded_slowdown_mean", "makespan_seconds"}

func parseRequirement(text string, w *workload) (r requirement, err error) {
	at := strings.LastIndex(text, "<")
	if at < 0 {
		return r, fmt.Errorf("--require %s: want METRIC<=LIMIT, as in 'waiting_seconds_p95<=1h'", text)
	}
	name := strings.TrimSpace(text[:at])
	limit, includes := strings.CutPrefix(text[at+1:], "=")
	r.strict, r.statistic = !includes, jobfigures.ParseStatistic(name)
	switch {
	case r.statistic != nil:
		r.Metric, err = r.statistic.Metric, r.statistic.CheckSelection(w.table)
	case slices.Contains(boundedMetrics, name):
		r.Metric = *find(jobfigures.Metrics, name)
	default:
		err = fmt.Errorf("want waiting_seconds_mean, %s, or %s", strings.Join(boundedMetrics, ", "), jobfigures.StatisticHelp)
	}
	if err == nil {
		r.limit, err = parseLimit(strings.TrimSpace(limit), r.Unit)
	}
	if err != nil {
		return r, fmt.Errorf("--require %s: %w", text, err)
	}
	return r, nil
}

func parseLimit(text, unit string) (float64, error) {
	if number, err := strconv.ParseFloat(text, 64); err == nil && number >= 0 && !math.IsInf(number, 0) {
		return number, nil
	}
	if unit != "s" {
		return 0, fmt.Errorf("want a number as the limit, got %q", text)
	}
	d, err := ParseDuration(text)
	return d.Seconds(), err
}

func (r *requirement) isMetBy(value float64) bool {
	return value < r.limit || value == r.limit && !r.strict
}

// amount writes a value of the metric.
func (r *requirement) amount(value float64) string {
	if r.Unit == "s" {
		return units.Seconds(value, r.limit)
	}
	return r.Figure(value)
}

func (r *requirement) String() string {
	if r.strict {
		return r.Title + " below " + r.amount(r.limit)
	}
	return r.Title + " at most " + r.amount(r.limit)
}
