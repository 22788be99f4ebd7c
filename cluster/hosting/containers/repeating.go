package containers

import (
	"io"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/hosting/recording"
	"github.com/fauxkube/fauxkube/cluster/hosting/secondrun"
	"github.com/fauxkube/fauxkube/cluster/hosting/strict"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// repeating is the part of controllers that records them and runs them twice.
type repeating struct {
	recorder recording.Writer
	second   secondrun.Check
}

// controllerImages returns the images whose containers run real controllers.
func (run *Runner) controllerImages() []string {
	if r := run.cluster.Replay; r != nil {
		return r.Images
	}
	return foreign.Images()
}

// isProgram reports whether the controller of a registered image is a built program. replay may be nil.
func isProgram(replay *recording.Reader, image string) bool {
	if replay != nil {
		return slices.Contains(replay.Programs, image)
	}
	return foreign.ProgramFile(image) != ""
}

// protocolOf returns recording.Header.Protocol for a run.
func (run *Runner) protocolOf() string {
	if r := run.cluster.Replay; r != nil {
		return r.Protocol
	}
	return turns.Version
}

// recordedGuest starts a controller by calling start once or twice, or takes it from a recording.
func (run *Runner) recordedGuest(s *turns.Start, start func(second bool) (turns.Guest, error)) (g turns.Guest, err error) {
	if r := run.cluster.Replay; r != nil {
		g, err = r.Start(s)
	} else if g, err = start(false); err == nil && run.cluster.SecondRun && !run.second.Decided() {
		second, err := start(true)
		if err != nil {
			g.Close()
			return nil, err
		}
		g = run.second.Pair(s.Controller, run.cluster.Simulation.Now().Duration(), g, second)
	}
	if err != nil {
		return nil, err
	}
	return run.recorder.Record(s, g), nil
}

// SecondRun returns what the second run of the real controllers has shown so far, or nil if there is none.
func (run *Runner) SecondRun() *secondrun.Check {
	if !run.cluster.SecondRun || run.cluster.Replay != nil {
		return nil
	}
	return &run.second
}

// StrictControllers reports whether the real controllers run in strict mode, or did when they were recorded.
func (run *Runner) StrictControllers() bool {
	if r := run.cluster.Replay; r != nil {
		return r.Strict
	}
	starts := run.starts
	allBuilt := !slices.ContainsFunc(starts, func(k *realController) bool { return !k.isBuilt() })
	return strict.Built() || len(starts)+len(run.programs) > 0 && allBuilt
}

// WriteRecording writes what the real controllers have sent so far. It fills in the header's Images, Programs, ControlPlane,
// Protocol and Strict.
func (run *Runner) WriteRecording(w io.Writer, h recording.Header) error {
	h.Images, h.Strict = run.images, run.StrictControllers()
	h.Programs = slices.DeleteFunc(slices.Clone(h.Images), func(image string) bool { return !isProgram(run.cluster.Replay, image) })
	h.Protocol = run.protocolOf()
	h.ControlPlane = recordedPrograms(run.programs)
	return run.recorder.Save(w, h)
}
