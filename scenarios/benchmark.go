package scenarios

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/benchmark"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
)

// UseBenchmark returns a copy of a scenario that has the steps of a benchmark, and its name. Such a scenario cannot be saved as a file.
func UseBenchmark(s *Scenario, b *benchmark.Benchmark) *Scenario {
	c := *s
	c.Metadata.Name, c.File = b.Name, b.File
	c.Spec.Timeout = format.Duration(cmp.Or(b.Timeout, benchmark.DefaultTimeout))
	c.Spec.Cluster.Images = map[string]format.Image{}
	maps.Copy(c.Spec.Cluster.Images, b.Images)
	maps.Copy(c.Spec.Cluster.Images, s.Spec.Cluster.Images)
	c.Spec.Steps = nil
	for i, step := range b.Steps {
		name := strings.ReplaceAll(step.Name, "+", " and ") // In a step's name, + introduces a pause.
		c.Spec.Steps = append(c.Spec.Steps, format.Step{Name: name, Do: benchmarkStep{Inputs: hex(b.Inputs), of: b, index: i}})
	}
	c.AddNote(b.Notes...)
	c.Source = nil
	return &c
}

// CountNodes returns the number of worker nodes with which a scenario begins.
func CountNodes(s *Scenario) (n int, err error) {
	p, err := compile(s)
	if err != nil {
		return 0, err
	}
	for i := range p.cluster.NodePools {
		n += p.cluster.NodePools[i].Count
	}
	return n, nil
}

// BenchmarkFiles returns the results of a run of UseBenchmark's scenario in the formats of the benchmark's tool. report is that of
// the run.
func (e *Execution) BenchmarkFiles(report *reports.Report) []benchmark.File {
	if e.driver == nil {
		return nil
	}
	return e.driver.Files(report.Findings())
}

// benchmarkStep is a step of a benchmark. Files cannot name this kind.
type benchmarkStep struct {
	// Inputs makes the benchmark's files part of the scenario's hash.
	Inputs string `json:"inputs"`

	of    *benchmark.Benchmark
	index int
}

func (benchmarkStep) Field() string { return "benchmark" }

func (benchmarkStep) Description() string { return "a step of another tool's benchmark" }

func (benchmarkStep) Validate(reporter) {}

func (b benchmarkStep) prepare(*plan, *plannedStep) (operation, error) { return b, nil }

func (b benchmarkStep) String() string { return b.of.Steps[b.index].What }

func (b benchmarkStep) disturbs() bool { return b.of.Steps[b.index].Changes }

func (b benchmarkStep) perform(r *run, t *sim.Task, s *step) (string, error) {
	if r.driver == nil {
		r.benchmark = &benchmark.Run{Benchmark: b.of, Cluster: r.cluster}
		r.driver = b.of.Start(r.benchmark)
	}
	defer r.simulation.DisturbUntil()() // Benchmarks measure the latency of requests, so none for a Lease may be left out.
	output, err := r.driver.Step(t, b.index)
	if err != nil && !errors.Is(err, benchmark.ErrFatal) {
		s.failure, s.err = err.Error(), err
		return output, nil
	}
	return output, err
}

// withoutBenchmarkImages leaves out the images that a benchmark describes, since the user has not written them.
func (r *run) withoutBenchmarkImages(names []string) []string {
	if len(r.steps) == 0 {
		return names
	}
	b, ok := r.steps[0].Do.(benchmarkStep)
	if !ok {
		return names
	}
	return slices.DeleteFunc(names, func(name string) bool {
		_, described := b.of.Images[name]
		return described
	})
}
