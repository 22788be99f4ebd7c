package topology

import (
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

func workOf(c format.CPUTime) runtime.Work {
	return runtime.Work{Start: c.Start.Duration(), Run: c.Run.Duration(), Threads: c.Threads}
}

// checkCPUTimes calls note for each cpuTime of an image that contradicts another field, or has no effect.
func checkCPUTimes(file string, images map[string]format.Image, note func(field string, err error)) {
	for _, name := range slices.Sorted(maps.Keys(images)) {
		c := images[name].CPUTime
		refuse := func(field, problem string) {
			field = "spec.cluster.images." + name + ".cpuTime." + field
			note(field, &format.Error{File: file, Line: c.Line, Field: field, What: problem})
		}
		switch {
		case c.Run > 0 && images[name].RunFor != 0:
			refuse("run", "cannot be combined with runFor, because both say when the container exits: remove one")
		case c.Threads > 0 && c.Start == 0 && c.Run == 0:
			refuse("threads", "has no work to do: add start or run")
		}
	}
}
