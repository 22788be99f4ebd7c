package compare

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios/compare/jobfigures"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

// decided is a subject of which somebody has said which metric decides.
type decided struct {
	Subject
	metric string
	// statistic is nil if the subject has the metric itself.
	statistic *jobfigures.Statistic
}

// otherMetrics describes what comparisons of scenarios measure on request.
const otherMetrics = "any of `fauxkube list metrics` that has a direction, as in pod_startup_p50 or convergence_seconds{fault=STEP}"

// cannotDecide lists the metrics that can decide, and then the descriptions of further ones.
func cannotDecide(metric string, metrics []comparison.Metric, further ...string) error {
	want := append([]string{strings.Join(deciding(metrics), ", ")}, further...)
	return fmt.Errorf("%q is not a metric that can decide: want one of %s", metric, strings.Join(want, "; or "))
}

// decidedBy names further metrics in its error.
func decidedBy(s Subject, metric string, further ...string) (Subject, error) {
	m := find(s.Metrics(), metric)
	if m != nil && m.Better != catalogue.Neither {
		return decided{Subject: s, metric: metric}, nil
	}
	hasJobs := find(s.Metrics(), jobs.MetricUnfinished) != nil
	statistic := jobfigures.ParseStatistic(metric)
	if hasJobs {
		further = append(further, jobfigures.StatisticHelp)
	}
	if statistic == nil && hasJobs && len(further) == 1 && strings.Contains(metric, "{") {
		return nil, fmt.Errorf("%q is not a metric that can decide: want %s", metric, jobfigures.StatisticHelp)
	}
	if statistic == nil || !hasJobs {
		return nil, cannotDecide(metric, s.Metrics(), further...)
	}
	if a, ok := s.(*Arrivals); ok {
		if err := statistic.CheckSelection(a.timelines[0].table); err != nil {
			return nil, err
		}
	}
	return decided{Subject: s, metric: metric, statistic: statistic}, nil
}

// Header implements Subject.
func (d decided) Header() comparison.Header {
	h := d.Subject.Header()
	for i := range h.Scenarios {
		h.Scenarios[i].Decides = d.metric
	}
	return h
}

// Metrics implements Subject.
func (d decided) Metrics() []comparison.Metric {
	if d.statistic == nil {
		return d.Subject.Metrics()
	}
	return append(slices.Clip(d.Subject.Metrics()), d.statistic.Metric)
}

// Run implements Subject.
func (d decided) Run(ctx context.Context, c Cell) (comparison.Run, error) {
	r, err := d.Subject.Run(ctx, c)
	if d.statistic != nil {
		addStatistic(&r, d.statistic)
	}
	return r, err
}

// addStatistic gives a run a further measure, if it has such jobs.
func addStatistic(r *comparison.Run, s *jobfigures.Statistic) {
	if r.Jobs == nil || r.Jobs.Rows == nil || hasMeasure(r, s.Name) {
		return
	}
	if m, ok := s.Measure(r.Jobs); ok {
		r.Measures = append(r.Measures, m)
	}
}
