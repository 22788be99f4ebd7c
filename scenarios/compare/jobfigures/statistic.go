package jobfigures

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/statistics"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

// Statistic is a metric that a user can name although Metrics lacks it: the mean, the maximum or any percentile of the waiting or
// completion time, for all jobs or for those of one queue, priority or size.
type Statistic struct {
	comparison.Metric
	ofCompletion bool
	// percentile is 0 for the mean.
	percentile float64
	selects    func(*comparison.JobRow) bool
	// selection is the text in braces, or "". excludes is true if it has the operator !=.
	selection string
	excludes  bool
}

// StatisticHelp describes the names of statistics.
const StatisticHelp = "any percentile, such as waiting_seconds_p95 or completion_seconds_p99.9, and such figures with one condition, " +
	"as in waiting_seconds_max{queue=NAME}, {priority=N}, {gpus>=N}, {cpus<=N} or {members!=N}"

var statisticName = regexp.MustCompile(`^(waiting|completion)_seconds_(mean|max|p(\d+(?:\.\d+)?))(?:\{((\w+)([!<>]?=)(.*))\})?$`)

// ParseStatistic returns nil if a name is not that of a statistic.
func ParseStatistic(name string) *Statistic {
	parts := statisticName.FindStringSubmatch(name)
	if parts == nil {
		return nil
	}
	s := &Statistic{ofCompletion: parts[1] == "completion", selection: parts[4], selects: selector(parts[5], parts[6], parts[7])}
	s.excludes = parts[6] == "!="
	title := "mean " + parts[1] + " time"
	if parts[2] == "max" {
		s.percentile, title = 100, "longest "+parts[1]+" time"
	}
	if parts[3] != "" {
		s.percentile, _ = strconv.ParseFloat(parts[3], 64) // The pattern admits only numbers.
		title = parts[1] + " time " + parts[2]
	}
	if s.selects == nil || s.percentile > 100 || s.percentile == 0 && parts[3] != "" {
		return nil
	}
	if s.selection != "" {
		title += " with " + s.selection
	}
	s.Metric = metricsOf(parts[1] + "_seconds_mean")[0]
	s.Name, s.Title = name, title
	return s
}

// numericFields are those by which jobs can be selected, besides their queue. Resources are those of all members.
var numericFields = map[string]func(*comparison.JobRow) float64{
	"priority": func(r *comparison.JobRow) float64 { return float64(r.Priority) },
	"members":  func(r *comparison.JobRow) float64 { return float64(r.Members) },
	"gpus":     func(r *comparison.JobRow) float64 { return float64(r.Members) * math.Round(1000*r.Each.GPUs) / 1000 },
	"cpus":     func(r *comparison.JobRow) float64 { return float64(r.Members) * math.Round(1000*r.Each.CPUs) / 1000 },
}

// selector returns nil if jobs cannot be selected in that way.
func selector(field, operator, value string) func(*comparison.JobRow) bool {
	number, err := strconv.ParseFloat(value, 64)
	read := numericFields[field]
	switch {
	case field == "":
		return func(*comparison.JobRow) bool { return true }
	case field == "queue" && (operator == "=" || operator == "!="):
		return func(r *comparison.JobRow) bool { return (r.Queue == value) == (operator == "=") }
	case err != nil || read == nil || math.IsNaN(number):
		return nil
	}
	return func(r *comparison.JobRow) bool {
		switch order := cmp.Compare(read(r), number); operator {
		case ">=":
			return order >= 0
		case "<=":
			return order <= 0
		default:
			return (order == 0) == (operator == "=")
		}
	}
}

// CheckSelection refuses a condition that selects no job of a table, or that is meant to leave some out and does not.
func (s *Statistic) CheckSelection(t *jobs.Table) error {
	selected := 0
	for i := range t.Jobs {
		if s.selects(new(reportRow(&jobs.Outcome{}, &jobs.Record{Job: &t.Jobs[i]}))) {
			selected++
		}
	}
	switch {
	case selected == 0:
		return fmt.Errorf("%s: the trace has no job with %s", s.Name, s.selection)
	case selected == len(t.Jobs) && s.excludes:
		return fmt.Errorf("%s: %s leaves out no job of the trace", s.Name, s.selection)
	}
	return nil
}

// Measure returns the value for the jobs of a run. ok is false if it has no such job.
func (s *Statistic) Measure(run *comparison.Jobs) (_ catalogue.Measure, ok bool) {
	var values []float64
	m := catalogue.Measure{Metric: s.Name}
	for r := range run.Rows {
		if r.State == string(jobs.NeverFits) || !s.selects(&r) {
			continue
		}
		value := r.Waited
		if s.ofCompletion {
			value = r.End - r.Submit
		}
		values = append(values, value)
		m.AtLeast = m.AtLeast || r.State == string(jobs.Unfinished) && (s.ofCompletion || len(r.Nodes) == 0)
	}
	if len(values) == 0 {
		return catalogue.Measure{}, false
	}
	slices.Sort(values)
	if m.Value = statistics.Mean(values); s.percentile != 0 {
		m.Value = statistics.Percentile(values, s.percentile)
	}
	return m, true
}
