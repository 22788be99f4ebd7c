package runtime

import (
	"time"

	"github.com/fauxkube/fauxkube/sim"
)

// Load is what all containers and images of a node use together.
type Load struct {
	MemoryBytes, DiskBytes, Files, Processes int64
}

func (l Load) plus(o Load, sign int64) Load {
	return Load{
		l.MemoryBytes + sign*o.MemoryBytes, l.DiskBytes + sign*o.DiskBytes, l.Files + sign*o.Files, l.Processes + sign*o.Processes,
	}
}

// loadAt returns the container's part of the load.
func (n *container) loadAt(at sim.Monotonic) Load {
	u := n.usageAt(at)
	l := Load{MemoryBytes: u.MemoryBytes, DiskBytes: u.WritableLayerBytes + u.LogBytes, Files: u.Files, Processes: u.Processes}
	if n.started != 0 {
		for _, w := range n.written {
			if !w.Memory {
				l.DiskBytes += w.Bytes.At(n.ageAt(at))
			}
		}
		if n.State != Running { // What it has written stays until the pod is gone.
			l.MemoryBytes = n.inMemory(n.ageAt(at))
		}
	}
	return l
}

// changing visits the courses that the scenario gives. The others are constant.
func (n *container) changing(visit func(Course)) {
	i := n.image
	for _, c := range [...]Course{i.Memory, i.WritableLayer, i.Logs, i.Files, i.Processes} {
		visit(c)
	}
	for _, w := range n.written {
		visit(w.Bytes)
	}
}

// LoadAt returns the node's load now, or at a later time if no container starts or ends until then.
func (r *Runtime) LoadAt(at sim.Monotonic) Load {
	sum := Load{DiskBytes: r.store.bytes + r.foreignBytes}
	for _, p := range r.pods { //sim:unordered commutative sum
		for _, c := range p.containers {
			sum = sum.plus(c.loadAt(at), 1)
		}
	}
	return sum
}

// MostLoad returns the load if every container used the most that it ever will. It costs nothing.
func (r *Runtime) MostLoad() Load {
	return r.most.plus(Load{DiskBytes: r.store.bytes + r.foreignBytes}, 1)
}

// count replaces the container's part of MostLoad.
func (n *container) count(l Load) {
	n.runtime.most = n.runtime.most.plus(l, 1).plus(n.counted, -1)
	n.counted = l
}

// mostLoad returns the most that a container ever uses.
func (n *container) mostLoad() Load {
	most := n.loadAt(n.started)
	n.changing(func(c Course) {
		for _, p := range c {
			l := n.loadAt(n.started.Add(p.After))
			most = Load{max(most.MemoryBytes, l.MemoryBytes), max(most.DiskBytes, l.DiskBytes), max(most.Files, l.Files), max(most.Processes, l.Processes)}
		}
	})
	return most
}

// Writes reports whether containers have written files or will do so.
func (r *Runtime) Writes() bool { return r.most.DiskBytes > 0 || r.hasFiles }

// Foresee returns the first of the moments from, from+step, from+2*step ... at which usage is too high, if no container starts or
// ends until then. It must be too high if and only if a sum of usages is above its limit.
func (r *Runtime) Foresee(from sim.Monotonic, step time.Duration, tooHigh func(at sim.Monotonic) bool) (sim.Monotonic, bool) {
	return foresee(from, step, r.nextBend, tooHigh)
}

// foresee needs few samples, because amounts change evenly between two bends: if one is too high somewhere, it is so at an end.
func foresee(from sim.Monotonic, step time.Duration, nextBend func(sim.Monotonic) (sim.Monotonic, bool), tooHigh func(sim.Monotonic) bool) (sim.Monotonic, bool) {
	for !tooHigh(from) {
		bend, has := nextBend(from)
		if !has {
			return 0, false
		}
		steps := int64(bend.Sub(from) / step)
		if steps == 0 {
			from = from.Add(step)
			continue
		}
		low, high := int64(0), steps // It is not too high after low steps.
		if !tooHigh(from.Add(time.Duration(high) * step)) {
			from = from.Add(time.Duration(high) * step)
			continue
		}
		for high-low > 1 {
			if middle := (low + high) / 2; tooHigh(from.Add(time.Duration(middle) * step)) {
				high = middle
			} else {
				low = middle
			}
		}
		return from.Add(time.Duration(high) * step), true
	}
	return from, true
}

// nextBend returns the next moment at which the usage of a running container begins to change in another way.
func (r *Runtime) nextBend(after sim.Monotonic) (next sim.Monotonic, has bool) {
	for _, p := range r.pods { //sim:unordered finds the minimum
		for _, c := range p.containers {
			if at, bends := c.nextBend(after); bends && (!has || at < next) {
				next, has = at, true
			}
		}
	}
	return next, has
}

func (n *container) nextBend(after sim.Monotonic) (next sim.Monotonic, has bool) {
	if n.State != Running {
		return 0, false
	}
	n.changing(func(c Course) {
		for _, p := range c {
			if at := n.started.Add(p.After); at > after && (!has || at < next) {
				next, has = at, true
			}
		}
	})
	return next, has
}
