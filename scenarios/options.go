package scenarios

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/hosting/recording"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/causes/experiments"
	"github.com/fauxkube/fauxkube/scenarios/judges/measures"
	"github.com/fauxkube/fauxkube/sim"
)

// Options say how a scenario is run. The zero value is seed 0 in benchmark mode.
type Options struct {
	// Seed determines all random choices. 0 stands for the DefaultSeed of a scenario that has one.
	Seed uint64
	// Mode is sim.Benchmark by default. A scenario that asks for sim.Hunt gets it.
	Mode sim.Mode
	// Duration, if not 0, is the simulated time after which the run ends, counted from the first step. Without it, the run
	// ends when the scenario is decided. Expectations that are undecided at the end are reported as such.
	Duration time.Duration
	// EndWhenQuiet ends the run once the cluster has matched its desired state for a minute. Without it, the run also waits for what
	// autoscalers and CronJobs are going to do.
	EndWhenQuiet bool
	// VaryJobs lets the seed change the times in tables of jobs a little. Without it, runs with different seeds are nearly the same sample.
	VaryJobs bool
	// AsRecorded says that the run is the unchanged replay of a history: Topology and ControlPlane describe the recorded cluster.
	AsRecorded bool
	// AsPart says that the run is a part of a larger result, which says itself what is not known, as with reports.HiddenValue.
	AsPart bool
	// OnlyFailures says that the caller looks only for failures, so a check that has held stays so despite unknown inputs.
	OnlyFailures bool
	// Restore, if not nil, is the content of a backup file from which the store is restored at the start. The clock then
	// starts at the time of the backup, unless the scenario sets another time.
	Restore []byte
	// Checkpoint, if not nil, takes the place of the scenario's steps. It must be from Execution.Checkpoint of a run with the same steps,
	// cluster and seed.
	Checkpoint *cluster.Checkpoint
	// SkipUnknownKinds leaves out objects of manifests whose kind is not served; the report lists them.
	SkipUnknownKinds bool
	// ExactRules lets a scenario of FromManifests fail for mistakes that no run shows, such as a shell script with a syntax error.
	ExactRules bool
	// Repeat is the command that the report shows for repeating the run. By default it runs the scenario's file.
	Repeat string
	// GetFlags are the flags with which "fauxkube get" looks into this run, such as --in FILE --seed 7. The report shows that command
	// beside objects. By default the flags name the scenario's file. If Repeat or Restore is set, there is no default.
	GetFlags []string
	// Explain names pods whose scheduling the report explains: namespace/name, or a pattern such as web-* that applies to all
	// namespaces.
	Explain []string
	// Splits makes the run record critical paths, so that the report has Splits. A scenario with measures or a benchmark
	// always does. The digest stays the same.
	Splits bool
	// Pods makes the report have the table of pods.
	Pods bool
	// Trail makes the run record what led to each change, so that a failure needs no second run for its causes. The digest stays
	// the same.
	Trail bool
	// TrailLimit, if not 0, is about the number of requests to the API after which a run that has not failed drops its trail, to save
	// memory. Execution.TraceCauses then repeats the run if it fails later. A run with callbacks or real controllers keeps its trail.
	TrailLimit int
	// NoExperiments keeps Run and TraceCauses from repeating a failed run with changes, by which they confirm causes and try fixes.
	NoExperiments bool
	// Trace receives the binary trace (package sim/trace).
	Trace io.Writer
	// Webhooks answer in place of the webhooks with these names; the name of a conversion webhook is that of its definition. A handler gets a
	// call that has reached a pod of the webhook's Service, or any call of a URL. It runs on the simulation's thread, and takes no simulated
	// time. The run repeats only if the handler gives the same answers.
	Webhooks map[string]http.Handler
	// ControlPlane, if not nil, says which real programs take the place of the controller manager and the scheduler. By default they are
	// those of foreign.RegisterControlPlane.
	ControlPlane *foreign.ControlPlane
	// SecondRun gives each real controller (package cluster/foreign) a second process, and reports whether both do the same. That doubles
	// the controllers' share of the time.
	SecondRun bool
	// Replay is the path of a recording of this scenario and seed, which stands in for the real controllers: see Execution.SaveRecording.
	// They need not be registered. If it does not fit the run, Start, RunUntil or Finish returns an error.
	Replay string
	// RecordFailuresIn is a folder in which Finish saves the recording of a run with real controllers that does not hold. The report's
	// commands then replay it.
	RecordFailuresIn string
	// anyInputs lets a recording fit every scenario that takes the same steps.
	anyInputs bool
	// writesNothing is set for the repetition of a run that has written its files.
	writesNothing bool
	// experiment is nil unless the run repeats a failed one with a change.
	experiment *experiment
	// known, if not nil, gets the conclusions of the experiments for other seeds.
	known *experiments.Known
	// Progress is called every few thousand steps of the simulation.
	Progress func(Progress)

	// Bugs are names of failpoints (package sim/failpoints) that are planted before the cluster is built.
	Bugs []string
	// Configure and Topology can change the configuration of the simulation and of the cluster before they are created.
	Configure func(*sim.Config)
	Topology  func(*cluster.Topology)

	// Started is called with the simulation before the cluster is built.
	Started func(*sim.Simulation)
	// Placed is called with the cluster before the first step of the simulation.
	Placed func(*cluster.Cluster)
	// StepEnded is called with the ID of each of the scenario's steps when it is done.
	StepEnded func(id string)
}

// ModeOf returns the mode in which a scenario is run.
func (o Options) ModeOf(s *Scenario) sim.Mode {
	if s.Spec.Mode == sim.Hunt.String() {
		return sim.Hunt
	}
	return o.Mode
}

// repeat returns the command that repeats a run.
func (o *Options) repeat(s *Scenario) string {
	if o.Repeat != "" {
		return o.Repeat
	}
	if isInTestWithControllers() {
		return fmt.Sprintf("the same Go test, with seed %d; the program fauxkube lacks its controllers", o.Seed)
	}
	return layout.Command(append([]string{"fauxkube", "run"}, o.arguments(s)...)...)
}

// isInTestWithControllers reports whether this is a Go test that has real controllers. No command repeats its runs.
func isInTestWithControllers() bool { return testing.Testing() && foreign.AnyRegistered() }

// getFlags returns GetFlags or their default.
func (o *Options) getFlags(s *Scenario) []string {
	if o.GetFlags != nil || o.Repeat != "" || o.Restore != nil || isInTestWithControllers() {
		return o.GetFlags
	}
	return append([]string{"--in"}, o.arguments(s)...)
}

// arguments returns the scenario's file and the flags for the seed and the mode.
func (o *Options) arguments(s *Scenario) []string {
	words := []string{cmp.Or(s.File, s.Metadata.Name), "--seed", strconv.FormatUint(o.Seed, 10)}
	if o.Mode != sim.Benchmark {
		words = append(words, "--mode", o.Mode.String())
	}
	return words
}

// Progress describes the current state of a run.
type Progress struct {
	// Simulated is the virtual time since the simulation's start.
	Simulated time.Duration
	// Steps counts the kernel's steps.
	Steps uint64
	// Pods is the number of pods in each phase, without empty phases.
	Pods []measures.PhaseCount
	// Step is the running step that started last, or "boot" before the first step.
	Step string
}

// controlPlane returns the real programs that take the place of models in a run.
func (o *Options) controlPlane() foreign.ControlPlane {
	if o.Replay != "" {
		if recorded, err := recording.Open(o.Replay); err == nil { // The run reports the error.
			defer recorded.Close()
			return cluster.RecordedControlPlane(recorded)
		}
	}
	return api.Deref(o.ControlPlane, foreign.RegisteredControlPlane())
}
