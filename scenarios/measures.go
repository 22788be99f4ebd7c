package scenarios

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/figures"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/judges/placement"
	"github.com/fauxkube/fauxkube/scenarios/judges/splits"
	"github.com/fauxkube/fauxkube/scenarios/judges/verdict"
	"github.com/fauxkube/fauxkube/scenarios/observe/usage"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// requested follows what a run measures only if one of the scenario's measures asks for it.
type requested struct {
	// usage is nil without a measure of catalogue.Placement.
	usage *usage.Usage
}

func measuresAnyOf(s *Scenario, source catalogue.Source) bool {
	return slices.ContainsFunc(s.Spec.Measure, func(m format.Measure) bool {
		row, found := catalogue.Find(m.Metric)
		return found && row.Source == source
	})
}

// follow must be called before the cluster boots.
func (q *requested) follow(r *run) error {
	if measuresAnyOf(r.plan.Scenario, catalogue.Jobs) {
		r.work.JobLedger(r.cluster)
	}
	placed := measuresAnyOf(r.plan.Scenario, catalogue.Placement)
	if !placed && !slices.ContainsFunc(r.plan.Scenario.Spec.Steps, replaysJobs) || r.store != nil {
		return nil
	}
	twin, err := planning.TwinOf(r.plan.Scenario)
	if err != nil {
		return err
	}
	prices := twin.NodePrices()
	if prices == nil && r.options.Restore != nil { // It begins with objects too.
		prices = placement.Prices{}
	}
	r.work.Prices = prices
	if placed {
		q.usage = placement.Follow(r.cluster, prices)
	}
	return nil
}

func replaysJobs(s format.Step) bool {
	_, is := s.Do.(steps.Jobs)
	return is
}

// begin is step time 0.
func (q *requested) begin(r *run) {
	if q.usage != nil {
		q.usage.Begin(r.origin)
	}
}

// values returns the measured values of the metrics that have no series, by name.
func (q *requested) values(r *run, end *verdict.Result, report *reports.Report) map[string]float64 {
	var all []catalogue.Measure
	if measuresAnyOf(r.plan.Scenario, catalogue.Jobs) && len(end.Jobs.Records) > 0 {
		all = jobs.Measure(end.Jobs)
	}
	if q.usage != nil && r.started {
		summary := q.usage.Finish(r.simulation.Now())
		all = append(all, placement.Observed(&summary, r.cluster.Store())...)
	}
	values := map[string]float64{}
	for _, m := range all {
		values[m.Metric] = m.Value
	}
	for _, m := range figures.Read(report, figures.Measures) {
		values[m.Name] = m.Value
	}
	return values
}

// reportMeasures puts the scenario's measures before those of a benchmark. The report must have its figures.
func (r *run) reportMeasures(end *verdict.Result, report *reports.Report) {
	end.Values, r.measured = r.requested.values(r, end, report), map[string]reports.Measure{}
	for i := range r.plan.Scenario.Spec.Measure {
		row := end.Measure(&r.plan.Scenario.Spec.Measure[i])
		if row.Verdict == reports.Held && row.Value == nil {
			text := row.Title() + " was not measured: " + row.Message
			report.AddNote(reports.Note{Kind: reports.Skipped, Code: reports.CodeNotMeasured, Subject: row.Metric, Message: text})
		}
		report.Measures, r.measured[row.ID] = slices.Insert(report.Measures, i, row), row
	}
}

// wantsSplits reports whether a run records critical paths. A measure that is missed needs them for its cause.
func wantsSplits(s *Scenario, o *Options) bool {
	return o.Splits || len(s.Spec.Measure) > 0 || slices.ContainsFunc(s.Spec.Steps, steps.IsOfBenchmark)
}

// keepExamples makes the latencies that a report can show keep their critical paths.
func (r *run) keepExamples() {
	if r.simulation.World().RecordsPaths() {
		r.cluster.Metrics().KeepExamples(r.simulation.Path, r.records.MetricsRead()...)
	}
}

// reportSplits says where the times of the report went.
func (r *run) reportSplits(end *verdict.Result, report *reports.Report) {
	if !r.simulation.World().RecordsPaths() {
		return
	}
	f := splits.Figures{Origin: r.origin, Metrics: r.cluster.Metrics(), End: end, Measures: r.plan.Scenario.Spec.Measure}
	if r.work.Benchmark != nil {
		f.Benchmark, f.Throughputs = r.work.Benchmark.Examples()
	}
	f.AddTo(report)
}
