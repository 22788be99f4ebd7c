package meter

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/workloads/prices"
)

// Amounts are thousandths of a CPU, bytes of memory, and thousandths of a GPU.
type Amounts struct{ CPU, Memory, GPU int64 }

// AmountsOf returns the CPUs, memory and whole GPUs in a list.
func AmountsOf(list corev1.ResourceList) Amounts {
	_, gpus := gpu.CountOf(list)
	return Amounts{CPU: list.Cpu().MilliValue(), Memory: list.Memory().Value(), GPU: int64(gpus) * gpu.Whole}
}

// Add adds b, or subtracts it if sign is -1.
func (a *Amounts) Add(b Amounts, sign int64) {
	a.CPU += sign * b.CPU
	a.Memory += sign * b.Memory
	a.GPU += sign * b.GPU
}

// Holds reports whether b fits into a.
func (a Amounts) Holds(b Amounts) bool {
	return a.CPU >= b.CPU && a.Memory >= b.Memory && a.GPU >= b.GPU
}

// Scarce returns the resource that shares are about: GPUs if capacity has any, and otherwise CPUs.
func (a Amounts) Scarce(capacity Amounts) int64 {
	if capacity.GPU > 0 {
		return a.GPU
	}
	return a.CPU
}

// Rate estimates the cost and power of a node of this size.
func (a Amounts) Rate(gpuModel string) prices.Rate {
	var r prices.Rate
	add := func(unit prices.Rate, thousandths int64) {
		r.MicroDollarsPerHour += unit.MicroDollarsPerHour * thousandths
		r.IdleMilliwatts += unit.IdleMilliwatts * thousandths
		r.MaxMilliwatts += unit.MaxMilliwatts * thousandths
	}
	add(prices.CPU, a.CPU)
	add(prices.Memory, a.Memory*1000>>30)
	add(prices.GPU(gpuModel), a.GPU)
	r.MicroDollarsPerHour /= 1000
	r.IdleMilliwatts /= 1000
	r.MaxMilliwatts /= 1000
	return r
}
