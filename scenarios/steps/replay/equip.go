package replay

import (
	"maps"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

// Image is that of the members' containers.
const Image = "fauxkube.dev/job"

// Equip adds the image, the feature gates and the plugin that jobs need. The image runs until a Player ends it. Unless it is described
// already, it takes no time to pull, start or stop: a trace's durations include that.
func Equip(t *cluster.Topology, needs jobs.Needs) (err error) {
	program, described := t.Images[Image]
	if !described {
		program = runtime.Image{Bytes: 1, Startup: -1, StopAfter: -1}
	}
	program.RunFor, program.TermExitCode = -1, 143
	t.Images = with(t.Images, Image, program)
	if needs.Gangs {
		t.Gates = with(t.Gates, "GenericWorkload", true)
	}
	if t.Scheduler == nil {
		if t.Scheduler, err = config.Default(config.Options{}); err != nil {
			return err
		}
	}
	t.Scheduler, err = t.Scheduler.Over(config.Base{SharedGPUs: needs.Devices, Gangs: needs.Gangs})
	return err
}

// with returns a copy of a map with one entry set.
func with[V any](m map[string]V, key string, value V) map[string]V {
	changed := map[string]V{}
	maps.Copy(changed, m)
	changed[key] = value
	return changed
}
