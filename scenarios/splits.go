package scenarios

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/result/splits"
	"github.com/fauxkube/fauxkube/scenarios/internal/result/verdict"
)

// wantsSplits reports whether a run records critical paths. A measure that is missed needs them for its cause.
func wantsSplits(s *Scenario, o *Options) bool {
	return o.Splits || len(s.Spec.Measure) > 0 || slices.ContainsFunc(s.Spec.Steps, isOfBenchmark)
}

// keepExamples makes the latencies that a report can show keep their critical paths.
func keepExamples(r *run) {
	if r.simulation.World().RecordsPaths() {
		r.cluster.Metrics().KeepExamples(r.simulation.Path, r.records.MetricsRead()...)
	}
}

// reportSplits says where the times of the report went.
func reportSplits(r *run, end *verdict.Result, report *reports.Report) {
	if !r.simulation.World().RecordsPaths() {
		return
	}
	f := splits.Figures{Origin: r.origin, Metrics: r.cluster.Metrics(), End: end, Measures: r.plan.scenario.Spec.Measure}
	if r.benchmark != nil {
		f.Benchmark, f.Throughputs = r.benchmark.Examples()
	}
	f.AddTo(report)
}

func isOfBenchmark(s format.Step) bool {
	_, is := s.Do.(benchmarkStep)
	return is
}
