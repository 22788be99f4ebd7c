// Package benchmark is what the benchmarks of other tools, such as ClusterLoader2, have in common when they run as a scenario.
//
// A package that reads a tool's files returns a Benchmark. compose.UseBenchmark makes its steps those of a scenario, so that the run has
// the checks, reports and baselines of any other. In each run, a Driver carries out the steps as tasks of the operator's workstation. It
// tells the Run what it has measured, and what it could not measure.
package benchmark

import (
	"errors"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
)

// Benchmark is a tool's configuration that was read and checked. It does not change, so that several runs can share it.
type Benchmark struct {
	// Name is the name of the scenario in reports, and File the path of the configuration.
	Name, File string
	// Inputs is a hash of all files and variables that were read.
	Inputs uint64
	// Steps run one after the other.
	Steps []Step
	// Timeout limits the simulated time of all steps together. It is DefaultTimeout if it is 0.
	Timeout time.Duration
	// Images describes images whose behaviour the tool relies on. The user's own descriptions take precedence.
	Images map[string]format.Image
	// Notes are added to every report. What is known not to be measured belongs here: see NotMeasured.
	Notes []reports.Note
	// Unchecked are the checks that are known not to be made; see Run.NotChecked. Accepted are those that the user can do without.
	Unchecked, Accepted []Check
	// Start returns the driver of one run. It is called when the cluster has booted, before the first step.
	Start func(*Run) Driver
}

// DefaultTimeout is longer than the largest published benchmarks, which take about 12 hours.
const DefaultTimeout = 48 * time.Hour

// Step is a row of the report's timeline.
type Step struct {
	// Name is unique within the benchmark. What says in one line what the step does.
	Name, What string
	// Changes is true if the step changes the cluster. Its convergence is then measured.
	Changes bool
}

// Driver has the state of a benchmark in one run.
type Driver interface {
	// Step carries out Benchmark.Steps[i]. An error fails the step and the run. Later steps still run, unless the error wraps ErrFatal.
	Step(t *sim.Task, i int) (output string, err error)
	// Files returns the results in the tool's own formats. It is called after the run, even if not all steps have ended.
	// If the run has findings, they must not say that the benchmark has passed.
	Files(findings []reports.Finding) []File
}

// ErrFatal marks the error of a step after which the benchmark cannot continue.
var ErrFatal = errors.New("the benchmark cannot continue")

// File is a result. Name is a relative path with slashes.
type File struct {
	Name string
	Data []byte
}

// NotMeasured returns the note that a measurement is not made. All outputs list it, and JUnit has it as a skipped case.
func NotMeasured(name, why string) reports.Note {
	return reports.Note{Kind: reports.Skipped, Code: reports.CodeNotMeasured, Subject: name, Message: "not measured: " + name + ": " + why}
}
