package containers

import (
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/cluster/metrics"
)

// workCounters are the metrics of a metered program. Other programs have none, so that their work does not read as 0.
type workCounters struct{ instructions, allocations, bytes *metrics.Counter }

// addWork counts what a start of a metered program has paid for.
func (a *ControllerActivity) addWork(c *Cluster, w turns.Work) {
	if a.counters == nil {
		own := c.Metrics.With("program", a.Controller)
		a.counters = &workCounters{
			instructions: own.Counter("program_instructions_total"),
			allocations:  own.Counter("program_allocations_total"),
			bytes:        own.Counter("program_allocated_bytes_total"),
		}
	}
	a.Work.Add(w)
	a.counters.instructions.Add(int64(w.Instructions))
	a.counters.allocations.Add(int64(w.Allocations))
	a.counters.bytes.Add(int64(w.Bytes))
}
