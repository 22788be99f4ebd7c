package jobqueue

import (
	"cmp"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// resourceSet has a bit for each quotaResource.
type resourceSet uint8

// above returns the resources with a quota whose amount is above a limit.
func (c *cohort) above(amount, limit demand) (set resourceSet) {
	for r, covered := range c.covered {
		if covered && amount[r] > limit[r] {
			set |= 1 << r
		}
	}
	return set
}

// borrowed returns the resources of which a queue holds more than its quota, even without some of its jobs.
func (c *cohort) borrowed(q *queue, without *total) resourceSet {
	return c.above(q.held.demand().minus(without.demand()), c.accountOf(q).quota)
}

// shortage returns the resources that a waiting job may reclaim. As in Kueue, they are those with too little unused quota
// (pkg/scheduler/flavorassigner). If the quotas have room, they are those that the nodes lack. If no single resource is the obstacle, all
// that the job requests count, as with Kueue's topology-aware scheduling.
func (c *cohort) shortage(r *Round, j *Job) resourceSet {
	d := demandOf(j)
	requested := c.above(d, demand{})
	if short := requested & c.above(d, c.total.minus(c.plugin.held.demand())); short != 0 {
		return short
	}
	if isSingle := requested&(requested-1) == 0; isSingle || !j.uniform {
		return requested
	}
	return cmp.Or(c.above(d, usable(r.Nodes, j.shape)), requested)
}

// usable returns how much of each free resource pods of a shape could take, if they needed no other.
func usable(nodes []*Node, s *shape) (sum demand) {
	for _, n := range nodes {
		if n.count(s, eventual) == 0 {
			continue
		}
		free := &n.rooms[present]
		inWholePods := func(column int) int64 {
			amount := max(free.amounts.At(column), 0)
			return amount - amount%max(s.amounts.At(column), 1)
		}
		sum[quotaOfCPU] += inWholePods(framework.ColumnCPU)
		sum[quotaOfMemory] += inWholePods(framework.ColumnMemory)
		if s.gpu.GPUs > 0 {
			sum[quotaOfGPUs] += countGPUs(free.gpus, s.gpu) * s.milliGPUs()
		}
	}
	return sum
}
