package usage

import (
	corev1 "k8s.io/api/core/v1"
	resourcehelper "k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/workloads/prices"
)

// rateOf returns what a node costs and draws.
func rateOf(node *corev1.Node, has amounts) prices.Rate {
	n := prices.Node{CPUMilli: has.cpu, MemoryBytes: has.memory, GPUMilli: has.gpu, GPUModel: gpu.ModelOf(node.Labels)}
	return n.Rate().WithLabels(node.Labels)
}

// milliwatts is the power of a node of which so many millionths are requested.
func milliwatts(r prices.Rate, share int64) int64 {
	return r.IdleMilliwatts + (r.MaxMilliwatts-r.IdleMilliwatts)*min(share, million)/million
}

const million = 1_000_000

// amounts are thousandths of a CPU, bytes, and thousandths of a GPU.
type amounts struct{ cpu, memory, gpu int64 }

func (a *amounts) add(b amounts, sign int64) {
	a.cpu += sign * b.cpu
	a.memory += sign * b.memory
	a.gpu += sign * b.gpu
}

// holds reports whether b fits into a.
func (a amounts) holds(b amounts) bool {
	return a.cpu >= b.cpu && a.memory >= b.memory && a.gpu >= b.gpu
}

// scarce picks the resource that the figures are about: GPUs where there are any, else CPUs.
func (a amounts) scarce(gpus bool) int64 {
	if gpus {
		return a.gpu
	}
	return a.cpu
}

func (g *GPUs) capacityOf(node *corev1.Node) amounts {
	list := node.Status.Allocatable
	return amounts{cpu: list.Cpu().MilliValue(), memory: list.Memory().Value(), gpu: g.OfNode(node)}
}

// requestOf is what a pod asks for, without its claims.
func (g *GPUs) requestOf(pod *corev1.Pod) amounts {
	list := resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{})
	return amounts{cpu: list.Cpu().MilliValue(), memory: list.Memory().Value(), gpu: g.requested(pod, list)}
}
