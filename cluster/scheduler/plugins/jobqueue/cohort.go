package jobqueue

import (
	"fmt"
	"maps"
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
)

// quotaResource is a resource that can have a quota.
type quotaResource int

const (
	quotaOfGPUs quotaResource = iota
	quotaOfCPU
	quotaOfMemory
	quotaResources
)

// demand has an amount of each quotaResource: thousandths of GPUs and of CPUs, and bytes.
type demand [quotaResources]int64

func (d demand) minus(less demand) demand {
	for r, amount := range less {
		d[r] -= amount
	}
	return d
}

func (d demand) covers(part demand) bool {
	return d[quotaOfGPUs] >= part[quotaOfGPUs] && d[quotaOfCPU] >= part[quotaOfCPU] && d[quotaOfMemory] >= part[quotaOfMemory]
}

// unlimited is far above any cluster, and leaves room for sums.
const unlimited = math.MaxInt64 / 4

func resourceOf(name corev1.ResourceName) (_ quotaResource, known bool) {
	switch name {
	case corev1.ResourceCPU:
		return quotaOfCPU, true
	case corev1.ResourceMemory:
		return quotaOfMemory, true
	}
	return quotaOfGPUs, slices.Contains(gpu.Resources, name)
}

// demandFrom returns the amounts of a list, and a value for the resources that it lacks.
func demandFrom(list corev1.ResourceList, absent int64) demand {
	d := demand{absent, absent, absent}
	for _, name := range slices.Sorted(maps.Keys(list)) {
		r, _ := resourceOf(name)
		amount := list[name]
		d[r] = amount.MilliValue()
		if r == quotaOfMemory {
			d[r] = amount.Value()
		}
	}
	return d
}

func (t *total) demand() demand {
	return demand{t.gpuMilli, t.amounts.At(framework.ColumnCPU), t.amounts.At(framework.ColumnMemory)}
}

// demandOf returns that of a waiting job.
func demandOf(j *Job) demand { return demandOfMembers(j.pending) }

func demandOfMembers(members []*member) (d demand) {
	for _, m := range members {
		d[quotaOfGPUs] += m.shape.milliGPUs()
		d[quotaOfCPU] += m.shape.amounts.At(framework.ColumnCPU)
		d[quotaOfMemory] += m.shape.amounts.At(framework.ColumnMemory)
	}
	return d
}

// demand returns that of the smallest job of the class with some needs.
func (c *class) demand(least *needs) demand {
	members := int64(c.members)
	return demand{members * c.floor.milliGPUs(), members * least.milliCPU, members * least.memoryBytes}
}

// largestQuota keeps the sum of all quotas within 64 bits.
var largestQuota = resource.MustParse("1Pi")

// checkQuotas refuses amounts that cannot be quotas, and limits of resources without a quota.
func checkQuotas(queues map[string]QueueArgs) error {
	covered := coveredBy(queues)
	for _, name := range slices.Sorted(maps.Keys(queues)) {
		if err := checkAmounts(queues[name].Quota, covered); err != nil {
			return fmt.Errorf("queues.%s.quota.%w", name, err)
		}
		if err := checkAmounts(queues[name].BorrowingLimit, covered); err != nil {
			return fmt.Errorf("queues.%s.borrowingLimit.%w", name, err)
		}
	}
	return nil
}

func checkAmounts(list corev1.ResourceList, covered [quotaResources]bool) error {
	for _, name := range slices.Sorted(maps.Keys(list)) {
		amount := list[name]
		r, known := resourceOf(name)
		switch {
		case !known:
			return fmt.Errorf("%s: want cpu, memory or nvidia.com/gpu", name)
		case amount.Sign() < 0 || amount.Cmp(largestQuota) > 0:
			return fmt.Errorf("%s: want an amount from 0 to %s, got %s", name, &largestQuota, &amount)
		case !covered[r]:
			return fmt.Errorf("%s: no queue has a quota of it", name)
		}
	}
	return nil
}

// coveredBy returns the resources of which any queue has a quota.
func coveredBy(queues map[string]QueueArgs) (covered [quotaResources]bool) {
	for _, q := range queues { //sim:unordered looks for any
		for r, amount := range demandFrom(q.Quota, -1) {
			covered[r] = covered[r] || amount >= 0
		}
	}
	return covered
}

// cohort is the index of quota. It has the waiting jobs by class and queue, and the quotas.
type cohort struct {
	*classes
	plugin   *Plugin
	settings map[string]QueueArgs
	accounts map[*queue]*account
	// covered are the resources with quotas, total is the sum of the quotas, and largest their maximum.
	covered        [quotaResources]bool
	total, largest demand
	// equal is true if no quotas are given. Each queue so far then has an equal part of the GPUs, or of the CPUs if there are none.
	equal bool
}

// account has the settings of a queue.
type account struct {
	queue             *queue
	quota, borrowable demand
}

func newCohort(settings map[string]QueueArgs, p *Plugin) *cohort {
	c := &cohort{classes: newClasses(p.order, true), plugin: p, settings: settings, accounts: map[*queue]*account{}}
	c.covered = coveredBy(settings)
	c.equal = !slices.Contains(c.covered[:], true)
	for _, q := range settings { //sim:unordered a sum and a maximum of whole numbers
		for r, amount := range demandFrom(q.Quota, 0) {
			c.total[r] = min(unlimited, c.total[r]+amount)
			c.largest[r] = max(c.largest[r], amount)
		}
	}
	return c
}

// refresh follows the size of the cluster and the number of queues.
func (c *cohort) refresh() {
	if !c.equal {
		return
	}
	c.total = c.plugin.nodes.capacity.demand()
	scarce := quotaOfGPUs
	if c.total[quotaOfGPUs] == 0 {
		scarce = quotaOfCPU
	}
	c.covered = [quotaResources]bool{}
	c.covered[scarce] = true
	c.largest[scarce] = c.total[scarce] / int64(len(c.plugin.queues))
}

func (c *cohort) accountOf(q *queue) *account {
	a := c.accounts[q]
	if a == nil {
		given := c.settings[q.name]
		a = &account{queue: q, quota: demandFrom(given.Quota, 0), borrowable: demandFrom(given.BorrowingLimit, unlimited)}
		c.accounts[q] = a
	}
	if c.equal {
		a.quota = c.largest
	}
	return a
}

// exceeds reports whether more of a resource with a quota would take an amount above its limit.
func (c *cohort) exceeds(held, more, limit demand) bool {
	for r, covered := range c.covered {
		if covered && more[r] > 0 && held[r]+more[r] > limit[r] {
			return true
		}
	}
	return false
}

// isCovered reports whether a demand includes a resource with a quota.
func (c *cohort) isCovered(d demand) bool { return c.exceeds(demand{}, d, demand{}) }

func (c *cohort) withinQuota(a *account, d demand) bool {
	return !c.exceeds(a.queue.held.demand(), d, a.quota)
}

// admits reports whether a queue may hold more, with what it may borrow.
func (c *cohort) admits(a *account, d demand) bool {
	limit := a.quota
	for r, amount := range a.borrowable {
		limit[r] += amount
	}
	return !c.exceeds(a.queue.held.demand(), d, limit) && c.hasUnused(d, &total{})
}

// hasUnused reports whether all quotas together have room for more, once something is freed.
func (c *cohort) hasUnused(d demand, freed *total) bool {
	return !c.exceeds(c.plugin.held.demand().minus(freed.demand()), d, c.total)
}
