package jobs

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
)

const (
	year = 365 * 24 * time.Hour
	// MaxTime is when the last job must have ended. Wall clocks count nanoseconds from 1970, and so end 236 years after a run begins.
	MaxTime = 200 * year
	// MaxCores limits a node. The header of a trace makes a whole machine one node, and the largest had 10.6 million (Sunway TaihuLight).
	MaxCores = 16_000_000
)

// resourceLimit limits a resource of one node and of all, in cores, bytes or pieces.
type resourceLimit struct {
	name     corev1.ResourceName
	one, all float64
}

// resourceLimits keep scores and sums within 64 bits. GPUs have lower ones, because each takes memory.
func resourceLimits() []resourceLimit {
	all := []resourceLimit{
		{name: corev1.ResourceCPU, one: MaxCores, all: 1e9},
		{name: corev1.ResourceMemory, one: 1 << 54, all: 1 << 62},
		{name: corev1.ResourcePods, one: MaxCores, all: 1e12},
	}
	for _, name := range gpu.Resources {
		all = append(all, resourceLimit{name: name, one: 100_000, all: 1e7})
	}
	return all
}

// nodeError says that a node has too much of a resource.
type nodeError struct {
	node  string
	limit resourceLimit
	has   resource.Quantity
}

func (e *nodeError) Error() string {
	return fmt.Sprintf("node %s: %s: %s is too large: want at most %.0f, which is Fauxkube's limit for a table of jobs",
		e.node, e.limit.name, &e.has, e.limit.one)
}

// CheckNodes refuses nodes that are too large for a table of jobs.
func CheckNodes(nodes []*corev1.Node) error {
	for _, limit := range resourceLimits() {
		var sum float64
		for _, node := range nodes {
			has := node.Status.Allocatable[limit.name]
			amount := has.AsApproximateFloat64()
			if amount > limit.one {
				return &nodeError{node: node.Name, limit: limit, has: has}
			}
			sum += amount
		}
		if sum > limit.all {
			return fmt.Errorf("%s: the nodes have %.0f together: want at most %.0f, which is Fauxkube's limit for a table of jobs",
				limit.name, sum, limit.all)
		}
	}
	return nil
}

// CheckEnd refuses an attempt that would end after MaxTime if it started at a time.
func CheckEnd(j *Job, a *Attempt, start time.Duration) error {
	if a.Length > MaxTime-start {
		return tooLong(j)
	}
	return nil
}

// CheckBegin refuses a table whose last job would come after MaxTime if the first came now. An earlier table may have used up the time.
func CheckBegin(all []Job, now time.Duration) error {
	if n := len(all); n > 0 && all[n-1].Submit > MaxTime-now {
		return tooLong(&all[n-1])
	}
	return nil
}

func tooLong(j *Job) error {
	where := fmt.Sprintf("job %q", j.Name)
	if j.Line > 0 {
		where = fmt.Sprintf("line %d", j.Line)
	}
	return fmt.Errorf("%s: duration: with this job the work takes more than %d years on these nodes, which is Fauxkube's limit: "+
		"check the unit of the durations", where, MaxTime/year)
}

// CheckWork refuses jobs that no scheduler can finish within MaxTime. pace divides their submit times. Other tables may still take too
// long, so each run also calls CheckEnd.
func CheckWork(all []Job, nodes []*corev1.Node, pace float64) error {
	if !mayTakeTooLong(all, pace) {
		return nil
	}
	b := newBacklog(nodes)
	for i := range all {
		if b.add(&all[i], all[i].Submit.Seconds()/pace) > MaxTime.Seconds() {
			return tooLong(&all[i])
		}
	}
	return nil
}

// mayTakeTooLong reports whether the jobs would, if they ran one at a time.
func mayTakeTooLong(all []Job, pace float64) bool {
	var end float64
	for i := range all {
		end = max(end, all[i].Submit.Seconds()/pace) + all[i].Duration.Seconds()
	}
	return end > MaxTime.Seconds()
}

// backlog has the earliest times, in seconds, at which the jobs so far can have ended. They follow from the amount of each resource, and
// from the number of equal members that fit at a time.
type backlog struct {
	counts map[nodeSize]int64
	sizes  []nodeSize
	// has and ends are for CPU, memory and GPUs.
	has, ends [3]float64
	shapes    map[Resources]*shapeBacklog
}

type shapeBacklog struct{ room, end float64 }

func newBacklog(nodes []*corev1.Node) *backlog {
	b := &backlog{shapes: map[Resources]*shapeBacklog{}}
	b.sizes, b.counts = sizesOf(nodes)
	for _, s := range b.sizes {
		for i, amount := range []int64{s.milliCPU, s.memoryBytes, s.gpus * gpu.Whole} {
			b.has[i] += float64(amount * b.counts[s])
		}
	}
	return b
}

// add returns the earliest time at which a job and those before it can have ended. It returns 0 if the job never fits.
func (b *backlog) add(j *Job, submit float64) float64 {
	shape := b.shapeOf(j.Each)
	members := float64(max(j.Members, 1))
	if members > shape.room {
		return 0
	}
	held := members * j.Duration.Seconds()
	shape.end = max(shape.end, submit) + held/shape.room
	end := max(shape.end, submit+j.Duration.Seconds())
	for i, amount := range []int64{j.Each.MilliCPU, j.Each.MemoryBytes, j.Each.Amounts().GPU} {
		if amount > 0 {
			b.ends[i] = max(b.ends[i], submit) + held*float64(amount)/b.has[i]
			end = max(end, b.ends[i])
		}
	}
	return end
}

func (b *backlog) shapeOf(each Resources) *shapeBacklog {
	shape := b.shapes[each]
	if shape == nil {
		shape = &shapeBacklog{}
		for _, s := range b.sizes {
			shape.room += float64(s.room(each) * b.counts[s])
		}
		b.shapes[each] = shape
	}
	return shape
}
