package compose

import (
	"cmp"
	"maps"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// UseBenchmark returns a copy of a scenario that has the steps of a benchmark, and its name. Such a scenario cannot be saved as a file.
func UseBenchmark(s *format.Scenario, b *benchmark.Benchmark) *format.Scenario {
	c := *s
	c.Metadata.Name, c.File = b.Name, b.File
	c.Spec.Timeout = format.Duration(cmp.Or(b.Timeout, benchmark.DefaultTimeout))
	c.Spec.Cluster.Images = map[string]format.Image{}
	maps.Copy(c.Spec.Cluster.Images, b.Images)
	maps.Copy(c.Spec.Cluster.Images, s.Spec.Cluster.Images)
	c.Spec.Steps = nil
	for i, step := range b.Steps {
		name := strings.ReplaceAll(step.Name, "+", " and ") // In a step's name, + introduces a pause.
		c.Spec.Steps = append(c.Spec.Steps, format.Step{Name: name, Do: steps.OfBenchmark(b, i)})
	}
	c.AddNote(b.Notes...)
	c.Source = nil
	return &c
}
