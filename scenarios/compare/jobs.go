package compare

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/compare/jobfigures"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// withJobMetrics adds those metrics of finished work that a list lacks.
func withJobMetrics(metrics []comparison.Metric) []comparison.Metric {
	metrics = slices.Clip(metrics)
	for _, m := range jobfigures.Metrics {
		if find(metrics, m.Name) == nil {
			metrics = append(metrics, m)
		}
	}
	return metrics
}

// followJobs is Execution.FollowJobs with the prices of a twin's nodes.
func (s *Clusters) followJobs(e *scenarios.Execution, c Cell) func() *jobs.Outcome {
	outcome, twin := e.FollowJobs(), s.twins[c.Scenario]
	return func() *jobs.Outcome {
		o := outcome()
		if twin != nil && len(o.Records) > 0 {
			twin.prices.LabelNodes(e.Cluster(), o.Nodes)
		}
		return o
	}
}

// addJobs gives a run the rows of its jobs, if it had any, and those measures of them that it lacks.
func addJobs(run *comparison.Run, o *jobs.Outcome) {
	if run.Jobs = jobfigures.Report(o); run.Jobs == nil {
		return
	}
	fitting := *o // Jobs that never fit are left out for every candidate.
	fitting.Records = slices.DeleteFunc(slices.Clone(o.Records), func(r jobs.Record) bool { return r.State == jobs.NeverFits })
	isCutOff := slices.ContainsFunc(o.Records, func(r jobs.Record) bool { return r.State == jobs.Unfinished })
	for _, m := range jobs.Measure(o) {
		if _, listed := catalogue.Find(m.Metric); listed && isCutOff {
			m.AtLeast = jobs.ShortfallOf(&fitting, m.Metric, m.Value).Most > m.Value
		}
		if !hasMeasure(run, m.Metric) {
			run.Measures = append(run.Measures, m)
		}
	}
}

func hasMeasure(run *comparison.Run, metric string) bool {
	return slices.ContainsFunc(run.Measures, func(m catalogue.Measure) bool { return m.Metric == metric })
}

// scenarioOfTable returns a scenario that replays a table. base is a result of compose.FromCluster, or nil for the table's own nodes.
// Execution.FollowJobs gives the outcome.
func scenarioOfTable(table *jobs.Table, base *scenarios.Scenario, failures jobs.Failures) *scenarios.Scenario {
	s := scenarios.Scenario{APIVersion: format.APIVersion, Kind: format.Kind}
	s.Spec.Cluster.ControlPlane = format.ControlPlane{APIServers: 1, Etcd: 1, External: true}
	if base != nil {
		s = *base
	}
	s.Metadata.Name, s.Spec.Timeout = "jobs", 0
	s.Spec.Steps = []format.Step{{Name: "jobs", Do: steps.Jobs{Trace: table.Name, Table: table, NodeFailures: stepFailures(failures)}}}
	return &s
}
