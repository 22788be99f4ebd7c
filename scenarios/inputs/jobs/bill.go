package jobs

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/workloads/prices"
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

// bill returns what the nodes cost and consume while they have a pod. Power rises from the idle to the busy figure with the requested
// share of a node's GPUs, or of its CPUs if it has none.
func bill(o *Outcome, span period) (dollars, kilowattHours float64) {
	_, gpus := gpuCapacity(o, span)
	periods, requested := make([][]period, len(o.Nodes)), make([]float64, len(o.Nodes))
	for s := range o.stays {
		p, holds := period{span.clip(s.From), span.clip(s.To)}, s.Holds.CPU
		if gpus[s.Node] > 0 {
			holds = s.Holds.GPU
		}
		periods[s.Node] = append(periods[s.Node], p)
		requested[s.Node] += resourceHours(holds, p.to-p.from)
	}
	for i, node := range o.Nodes {
		size := pricedSize(node, gpus[i])
		rate, inUse := size.Rate().WithLabels(node.Labels), covered(periods[i]).Hours()
		busy := min(inUse, requested[i]*gpu.Whole/float64(cmp.Or(size.GPUMilli, size.CPUMilli, 1)))
		dollars += float64(rate.MicroDollarsPerHour) * inUse / 1e6
		kilowattHours += float64(rate.IdleMilliwatts)*inUse/1e6 + float64(rate.MaxMilliwatts-rate.IdleMilliwatts)*busy/1e6
	}
	return dollars, kilowattHours
}

func pricedSize(node *corev1.Node, milliGPUs int64) prices.Node {
	has := node.Status.Allocatable
	return prices.Node{
		CPUMilli: has.Cpu().MilliValue(), MemoryBytes: has.Memory().Value(), GPUMilli: milliGPUs, GPUModel: gpu.ModelOf(node.Labels),
	}
}

// DollarsPerHour returns the price of all nodes, whether or not they are in use.
func DollarsPerHour(nodes []*corev1.Node) float64 {
	var micro int64
	for _, node := range nodes {
		_, gpus := gpu.CountOf(node.Status.Allocatable)
		micro += pricedSize(node, int64(gpus)*gpu.Whole).Rate().WithLabels(node.Labels).MicroDollarsPerHour
	}
	return float64(micro) / 1e6
}

// covered returns the length of the union of periods, which it sorts.
func covered(periods []period) (length time.Duration) {
	slices.SortFunc(periods, func(a, b period) int { return cmp.Compare(a.from, b.from) })
	var end time.Duration
	for _, p := range periods {
		length += max(0, p.to-max(p.from, end))
		end = max(end, p.to)
	}
	return length
}
