package steps

import (
	"errors"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/sim"
)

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

func (b benchmarkStep) prepare(*Preparation, *Planned) (Operation, error) { return b, nil }

func (b benchmarkStep) String() string { return b.of.Steps[b.index].What }

func (b benchmarkStep) Disturbs() bool { return b.of.Steps[b.index].Changes }

func (b benchmarkStep) Perform(r Run, t *sim.Task, s *Step) (string, error) {
	if r.Work().Driver == nil {
		r.Work().Benchmark = &benchmark.Run{Benchmark: b.of, Cluster: r.Cluster()}
		r.Work().Driver = b.of.Start(r.Work().Benchmark)
	}
	defer r.Simulation().DisturbUntil()() // Benchmarks measure the latency of requests, so none for a Lease may be left out.
	output, err := r.Work().Driver.Step(t, b.index)
	if err != nil && !errors.Is(err, benchmark.ErrFatal) {
		s.Failure, s.Err = err.Error(), err
		return output, nil
	}
	return output, err
}

// WithoutBenchmarkImages leaves out the images that a benchmark describes, since the user has not written them.
func (w *Work) WithoutBenchmarkImages(names []string) []string {
	if len(w.steps) == 0 {
		return names
	}
	b, ok := w.steps[0].Do.(benchmarkStep)
	if !ok {
		return names
	}
	return slices.DeleteFunc(names, func(name string) bool {
		_, described := b.of.Images[name]
		return described
	})
}

// IsOfBenchmark reports whether a step is one of OfBenchmark.
func IsOfBenchmark(s format.Step) bool {
	_, is := s.Do.(benchmarkStep)
	return is
}

// OfBenchmark returns the action for the step of a benchmark with an index.
func OfBenchmark(b *benchmark.Benchmark, index int) format.Action {
	return benchmarkStep{Inputs: fmt.Sprintf("%016x", b.Inputs), of: b, index: index}
}
