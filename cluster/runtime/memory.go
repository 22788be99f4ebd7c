package runtime

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/sim"
)

// memoryLimit returns the limit of a container's memory in bytes; 0 means none.
func memoryLimit(r *corev1.ResourceRequirements) int64 {
	if r == nil {
		return 0
	}
	return r.Limits.Memory().Value()
}

// leastMemory is the lowest memory limit with which runc can start a container. Its own init process needs some memory.
// Docker has the same minimum.
const leastMemory = 6 << 20

// memory is the part of the kernel that kills processes when there is no memory left. All containers of a node share the
// cgroup kubepods, whose limit the kubelet sets.
type memory struct {
	limit  int64 // 0 means none
	next   sim.Timer
	killed func(image string)
}

// LimitMemory limits the memory that all containers may use together. killed is called for every container that is killed
// because of it, with its image.
func (r *Runtime) LimitMemory(bytes int64, killed func(image string)) {
	r.memory.limit, r.memory.killed = bytes, killed
	r.planKill()
}

// oomGranularity is the precision with which the moment is computed at which memory runs out.
const oomGranularity = time.Millisecond

// planKill computes when the node's memory runs out if no container starts or ends until then.
func (r *Runtime) planKill() {
	m := &r.memory
	r.shims.Cancel(m.next)
	if m.limit == 0 || r.most.MemoryBytes <= m.limit || !r.shims.IsUp() {
		return
	}
	now := r.shims.Monotonic()
	if at, runsOut := r.Foresee(now, oomGranularity, func(at sim.Monotonic) bool { return r.LoadAt(at).MemoryBytes > m.limit }); runsOut {
		m.next = r.shims.For(memoryWait).At(at.Sub(now), 0, r.kinds.exhausted, 0, r)
	}
}

// memoryExhausted kills a container. Its exit plans the next kill.
func memoryExhausted(_ uint64, ref any) {
	r := ref.(*Runtime)
	victim := r.victim()
	if victim == nil {
		return
	}
	decision.Record(r.shims, decision.Decision{
		About: decision.Node(r.machine.Name()), Effect: decision.Acts, Reason: "SystemOOM", Text: "ran out of memory",
		Inputs: r.MemoryInputs(),
	})
	r.memory.killed(victim.Image)
	victim.endsBy(EndedByNodeMemory)
	victim.exit(r.shims.Wall(), ExitKilled, ReasonOOMKilled)
}

// victim returns the container that the kernel kills: the one with the most memory, to which it adds a thousandth of the limit
// for each point of the container's oom_score_adj (oom_badness in Linux' mm/oom_kill.c). All processes of a container are
// killed together, because the kubelet sets memory.oom.group.
func (r *Runtime) victim() *container {
	now, most := r.shims.Monotonic(), int64(0)
	var worst *container
	for _, p := range r.sortedPods() {
		for _, c := range p.containers {
			if c.State != Running {
				continue
			}
			if points := c.badness(now); worst == nil || points > most {
				worst, most = c, points
			}
		}
	}
	return worst
}

// killedByOOM is the number of containerKilled for a container that has exceeded its memory limit.
const killedByOOM = 2

// planOwnKill computes when the container exceeds its own memory limit.
func (n *container) planOwnKill() {
	shims := n.runtime.shims
	shims.Cancel(n.oom)
	n.oomAt = 0
	limit := memoryLimit(n.Resources)
	if limit == 0 {
		return
	}
	now := shims.Monotonic()
	exceeds := func(at sim.Monotonic) bool { return n.usageAt(at).MemoryBytes > limit }
	if at, will := foresee(now, oomGranularity, n.nextBend, exceeds); will {
		n.oom, n.oomAt = shims.For(memoryWait).At(at.Sub(now), 0, n.runtime.kinds.killed, killedByOOM, n), at
	}
}
