package containers

import (
	"io"

	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/hosting/recording"
	"github.com/fauxkube/fauxkube/cluster/hosting/secondrun"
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

// watcher returns a guest that adds to the replies of another. The additions are recorded, and the second run does not see them.
type watcher func(turns.Guest) turns.Guest

// recordedGuest starts a controller by calling start once or twice, or takes it from a recording. watch may be nil.
func (run *Runner) recordedGuest(s *turns.Start, watch watcher, start func(second bool) (turns.Guest, error)) (g turns.Guest, err error) {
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
	if watch != nil && run.cluster.Replay == nil {
		g = watch(g)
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

// WriteRecording writes what the real controllers have sent so far. It fills in the header's Images, Programs, Protocol and ControlPlane.
func (run *Runner) WriteRecording(w io.Writer, h recording.Header) error {
	h.Images, h.Programs, h.Protocol = run.images, run.images, turns.Version
	h.ControlPlane = recordedPrograms(run.programs)
	return run.recorder.Save(w, h)
}
