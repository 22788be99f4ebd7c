package jobs

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/workloads/meter"
)

// gpuCapacity returns the GPU hours that the nodes offered, and the most thousandths of GPUs that each had.
func gpuCapacity(o *Outcome, span period) (hours float64, most []int64) {
	changes := o.Capacities
	if changes == nil {
		for i, node := range o.Nodes {
			_, count := gpu.CountOf(node.Status.Allocatable)
			changes = append(changes, Capacity{Node: int32(i), GPU: int64(count) * gpu.Whole})
		}
	}
	most, has := make([]int64, len(o.Nodes)), make([]int64, len(o.Nodes))
	for _, c := range changes {
		hours += resourceHours(c.GPU-has[c.Node], span.to-span.clip(c.At))
		has[c.Node], most[c.Node] = c.GPU, max(most[c.Node], c.GPU)
	}
	return hours, most
}

// bill returns what the nodes cost and consume while they are in use, from the beginning of span until the last pod of a job has left its
// node. That is a little later than the job's end, because the kubelet takes time to report it.
func bill(o *Outcome, span period) (dollars, kilowattHours float64) {
	_, gpus := gpuCapacity(o, span)
	for i := range o.Stays {
		if s := &o.Stays[i]; s.Record != NoJob {
			span.to = max(span.to, s.To)
		}
	}
	nodes := make([]billedNode, len(o.Nodes))
	for i, node := range o.Nodes {
		size := meter.AmountsOf(node.Status.Allocatable)
		size.GPU = gpus[i]
		nodes[i].SetCapacity(size, node.Labels)
	}
	for s := range o.stays {
		if s.Record != NoJob || !slices.ContainsFunc(o.Nodes[s.Node].Spec.Taints, reservesForControlPlane) {
			n, p := &nodes[s.Node], period{span.clip(s.From), span.clip(s.To)}
			n.inUse = append(n.inUse, p)
			n.request(s.Holds, p.to-p.from)
		}
	}
	for i := range nodes {
		nodes[i].inUse = union(nodes[i].inUse)
	}
	for i := range o.Background {
		s := &o.Background[i]
		nodes[s.Node].request(s.Holds, nodes[s.Node].inUseDuring(period{s.From, s.To}))
	}
	for i := range nodes {
		n := &nodes[i]
		if hours := n.inUseDuring(span).Hours(); hours > 0 {
			dollars += float64(n.DollarsPerHour() * hours)
			millionths := 1e6 * n.milliHours / hours / float64(max(n.Capacity.Scarce(n.Capacity), 1))
			kilowattHours += n.Milliwatts(millionths) * hours / 1e6
		}
	}
	return dollars, kilowattHours
}

// billedNode is a node with the periods in which it had a pod.
type billedNode struct {
	meter.Node
	inUse []period
	// milliHours is the integral of what pods requested of its scarce resource.
	milliHours float64
}

func (n *billedNode) request(a Amounts, d time.Duration) {
	n.milliHours += float64(float64(meter.Amounts{CPU: a.CPU, GPU: a.GPU}.Scarce(n.Capacity)) * d.Hours())
}

// inUseDuring requires that the node's periods do not overlap.
func (n *billedNode) inUseDuring(span period) (length time.Duration) {
	for _, p := range n.inUse {
		length += span.clip(p.to) - span.clip(p.from)
	}
	return length
}

// union merges overlapping periods in place.
func union(periods []period) []period {
	slices.SortFunc(periods, func(a, b period) int { return cmp.Compare(a.from, b.from) })
	merged := periods[:0]
	for _, p := range periods {
		if last := len(merged) - 1; last >= 0 && p.from <= merged[last].to {
			merged[last].to = max(merged[last].to, p.to)
		} else if p.from < p.to {
			merged = append(merged, p)
		}
	}
	return merged
}

// DollarsPerHour returns the price of all nodes, whether or not they are in use.
func DollarsPerHour(nodes []*corev1.Node) float64 {
	var all meter.Meter
	for _, node := range nodes {
		n := meter.Node{Pods: 1}
		n.SetCapacity(meter.AmountsOf(node.Status.Allocatable), node.Labels)
		all.Count(&n, 1)
	}
	return all.DollarsPerHour()
}

// MostGPUs returns the most thousandths of GPUs that each node had.
func MostGPUs(o *Outcome) []int64 {
	_, most := gpuCapacity(o, period{})
	return most
}
