package jobqueue

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// horizon is a time for which the free resources of nodes are kept.
type horizon int

const (
	present  horizon = iota
	eventual         // when all pods have ended that ever will
	future           // the time of the current reservation
	horizons
)

// room is what is free on a node.
type room struct {
	amounts framework.Vector
	pods    int64
	gpus    []int64 // thousandths of each
}

func (r *room) set(to *room) {
	*r = room{append(r.amounts[:0], to.amounts...), to.pods, append(r.gpus[:0], to.gpus...)}
}

// count returns how many pods of a shape fit.
func (r *room) count(s *shape) int64 {
	n := max(r.pods, 0)
	if s.gpu.GPUs > 0 {
		n = min(n, countGPUs(r.gpus, s.gpu))
	}
	for column, amount := range s.amounts {
		if amount <= 0 {
			continue
		}
		if r.amounts.At(column) < amount {
			return 0
		}
		if n > 1 { // Divisions are slow.
			n = min(n, r.amounts[column]/amount)
		}
	}
	return n
}

// countGPUs returns how often gpu.Choose can meet a request.
func countGPUs(free []int64, r gpu.Request) (n int64) {
	if r.GPUs == 1 || r.Milli == gpu.Whole {
		for _, left := range free {
			if left == r.Milli {
				n++
			} else if left > r.Milli {
				n += left / r.Milli
			}
		}
		return n / int64(r.GPUs)
	}
	free = slices.Clone(free)
	for chosen := gpu.Choose(free, r); chosen != nil; chosen = gpu.Choose(free, r) {
		for _, i := range chosen {
			free[i] -= r.Milli
		}
		n++
	}
	return n
}

// seat is the place of a pod.
type seat struct {
	node  *Node
	shape *shape
	gpus  []int
}

// add frees the seat, or with sign -1 takes it.
func (s seat) add(h horizon, sign int64) {
	r := &s.node.rooms[h]
	r.amounts.Add(s.shape.amounts, sign)
	r.pods += sign
	for _, i := range s.gpus {
		if i < len(r.gpus) {
			r.gpus[i] += sign * s.shape.gpu.Milli
		}
	}
}

// total is a sum of resources over nodes or pods.
type total struct {
	amounts  framework.Vector
	gpuMilli int64
}

func (t *total) add(amounts framework.Vector, gpuMilli, sign int64) {
	t.amounts.Add(amounts, sign)
	t.gpuMilli += sign * gpuMilli
}
