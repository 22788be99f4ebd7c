package jobs

import (
	"cmp"
	"slices"
	"time"
)

// This file finds the causes of all waiting jobs at a moment without looking at each of them. Their demands are in a tree of boxes. A job
// that needs more never has a later Cause, so if the smallest and the largest corner of a box have the same one, so does all inside.

// demand is what a job needs. Its dimensions are in the order in which boxes are split.
type demand [dimensions]int64

const (
	gpusEach = iota
	milliOfEachGPU
	memberCount
	milliCPUEach
	bytesEach
	dimensions
)

func demandOf(j *Job) demand {
	gpus := j.Each.GPURequest()
	return demand{
		gpusEach: int64(gpus.GPUs), milliOfEachGPU: gpus.Milli, memberCount: int64(max(j.Members, 1)),
		milliCPUEach: j.Each.MilliCPU, bytesEach: j.Each.MemoryBytes,
	}
}

// box has some demands of a pool. A leaf has one.
type box struct {
	least, most         corner
	parent, left, right *box
	waiting             int
	// spent has the time in which all demands of the box had a cause. OtherCause stands for room.
	spent [OtherCause + 1]time.Duration
}

// corner is a demand, with the number of its members that the nodes hold.
type corner struct {
	demand
	room room
	// seen is the number of changes of the nodes that room includes, or 0 if it was never counted.
	seen int
}

// charge adds a time in which nothing changes.
func (b *box) charge(p *pool, elapsed time.Duration) {
	if b.waiting == 0 {
		return
	}
	cause := p.causeOf(&b.least)
	if b.left == nil || cause == TooFewGPUs || cause == p.causeOf(&b.most) {
		b.spent[cause] += elapsed
		return
	}
	b.left.charge(p, elapsed)
	b.right.charge(p, elapsed)
}

// cross follows a job of a leaf that begins or ceases to wait. Its time is what the boxes around it have at the end, less what they had.
func (b *box) cross(e *waitEdge, split *Split) {
	sign := 1
	if e.begins {
		sign = -1
	}
	for ; b != nil; b = b.parent {
		b.waiting -= sign
		for cause, spent := range b.spent[:OtherCause] {
			split[cause] += time.Duration(sign) * spent
		}
		split[e.cause] += time.Duration(sign) * b.spent[OtherCause]
	}
}

// groupDemands returns the pools of the jobs that have waited, and the leaf of each.
func groupDemands(o *Outcome, h *history) (pools []*pool, leafOf []*box) {
	type leafKey struct {
		audience
		demand
	}
	leafOf = make([]*box, len(o.Records))
	byAudience, leaves := map[audience]*pool{}, map[leafKey]*box{}
	inPool := map[*pool][]*box{}
	for i := range o.Records {
		r := &o.Records[i]
		if len(r.Waits) == 0 {
			continue
		}
		key := leafKey{audience: audienceOf(r.Job), demand: demandOf(r.Job)}
		if byAudience[key.audience] == nil {
			byAudience[key.audience] = newPool(key.audience, h)
			pools = append(pools, byAudience[key.audience])
		}
		if leaves[key] == nil {
			p := byAudience[key.audience]
			leaves[key] = &box{least: corner{demand: key.demand}, most: corner{demand: key.demand}}
			inPool[p] = append(inPool[p], leaves[key])
		}
		leafOf[i] = leaves[key]
	}
	for _, p := range pools {
		p.root = enclose(inPool[p], 0)
	}
	return pools, leafOf
}

// enclose returns the box around leaves, which it reorders.
func enclose(leaves []*box, depth int) *box {
	if len(leaves) == 1 {
		return leaves[0]
	}
	b := &box{least: leaves[0].least, most: leaves[0].most}
	for _, leaf := range leaves {
		for d, amount := range leaf.least.demand {
			b.least.demand[d], b.most.demand[d] = min(b.least.demand[d], amount), max(b.most.demand[d], amount)
		}
	}
	d := b.splitsAlong(depth)
	slices.SortFunc(leaves, func(x, y *box) int { return cmp.Compare(x.least.demand[d], y.least.demand[d]) })
	middle := max(leaves[len(leaves)/2].least.demand[d], b.least.demand[d]+1)
	at := slices.IndexFunc(leaves, func(leaf *box) bool { return leaf.least.demand[d] >= middle })
	b.left, b.right = enclose(leaves[:at], depth+1), enclose(leaves[at:], depth+1)
	b.left.parent, b.right.parent = b, b
	return b
}

// splitsAlong returns the first dimension in which the box has an extent. CPU and memory take turns, because both may have many values.
func (b *box) splitsAlong(depth int) int {
	d := 0
	for b.least.demand[d] == b.most.demand[d] {
		d++
	}
	if d == milliCPUEach && depth%2 == 1 && b.least.demand[bytesEach] != b.most.demand[bytesEach] {
		return bytesEach
	}
	return d
}
