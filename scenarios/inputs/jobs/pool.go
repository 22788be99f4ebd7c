package jobs

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/helper"
	"github.com/fauxkube/fauxkube/cluster/scheduler/policies"
)

// Constraints are what a Job's template says about its nodes. Jobs with equal constraints should share them.
type Constraints struct {
	Affinity    nodeaffinity.RequiredNodeAffinity
	Tolerations []corev1.Toleration
}

// audience is all that decides which nodes take a job, however full they are.
type audience struct {
	needsGPUs   bool
	models      string
	constraints *Constraints
}

func audienceOf(j *Job) audience {
	return audience{needsGPUs: j.Each.GPUs > 0, models: j.Each.GPUModels, constraints: j.Constraints}
}

func (a *audience) takes(n *nodeState) bool {
	node := n.object
	if node == nil || node.Spec.Unschedulable || a.needsGPUs && n.offer.gpus == 0 {
		return false
	}
	var tolerations []corev1.Toleration
	if a.needsGPUs {
		tolerations = gpuTolerations
	}
	if c := a.constraints; c != nil {
		tolerations = append(c.Tolerations[:len(c.Tolerations):len(c.Tolerations)], tolerations...)
		if matches, _ := c.Affinity.Match(node); !matches { // An invalid term matches no node.
			return false
		}
	}
	hasModel := (&policies.Pod{Models: a.models}).Accepts(gpu.ModelOf(node.Labels))
	return hasModel && helper.FindUntolerated(node.Spec.Taints, tolerations) == nil
}

// pool is the nodes that take the jobs of an audience, with the demands of those jobs.
type pool struct {
	audience
	history *history
	root    *box
	// has says which nodes are in the pool. since is the number of changes when that last changed for one.
	has   []bool
	since int
	// The sums of what they have free.
	milliGPUs, milliCPU, memoryBytes int64
}

func newPool(a audience, h *history) *pool {
	return &pool{audience: a, history: h, has: make([]bool, len(h.nodes))}
}

func (p *pool) follow(c *nodeChange) {
	p.add(c.node, &c.before, -1)
	if c.before.object != c.after.object || c.before.offer != c.after.offer {
		p.has[c.node], p.since = p.takes(&c.after), p.history.count
	}
	p.add(c.node, &c.after, 1)
}

func (p *pool) add(node int32, n *nodeState, sign int64) {
	if !p.has[node] {
		return
	}
	_, free := n.parts(gpu.Whole)
	p.milliGPUs += sign * free
	p.milliCPU += sign * max(n.milliCPU, 0)
	p.memoryBytes += sign * max(n.memoryBytes, 0)
}

// causeOf returns what keeps a demand from the nodes now. It is OtherCause if they have room.
func (p *pool) causeOf(c *corner) Cause {
	members := c.demand[memberCount]
	switch {
	case c.demand[gpusEach]*c.demand[milliOfEachGPU] > p.milliGPUs/members:
		return TooFewGPUs
	case c.demand[milliCPUEach] > p.milliCPU/members:
		return TooFewCPUs
	case c.demand[bytesEach] > p.memoryBytes/members:
		return TooLittleMemory
	}
	p.count(c)
	switch {
	case c.room.withoutPodLimit < members:
		return Fragmented
	case c.room.members < members:
		return TooManyPods
	}
	return OtherCause
}

// count brings the room of a corner up to date.
func (p *pool) count(c *corner) {
	add := func(node int32, n *nodeState, sign int64) {
		if p.has[node] {
			r := n.room(&c.demand)
			c.room.members += sign * r.members
			c.room.withoutPodLimit += sign * r.withoutPodLimit
		}
	}
	changes, known := p.history.since(c.seen)
	if known && c.seen >= p.since {
		for i := range changes {
			add(changes[i].node, &changes[i].before, -1)
			add(changes[i].node, &changes[i].after, 1)
		}
	} else {
		c.room = room{}
		for i := range p.history.nodes {
			add(int32(i), &p.history.nodes[i], 1)
		}
	}
	c.seen = p.history.count
}
