package nodefit

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	resourcehelpers "k8s.io/component-helpers/resource"
)

type request struct {
	name   corev1.ResourceName
	amount int64
	// shortage is what the scheduler says about a node with less.
	shortage string
}

// Amount returns a quantity as a whole number; CPU is in thousandths.
func Amount(name corev1.ResourceName, q resource.Quantity) int64 {
	if name == corev1.ResourceCPU {
		return q.MilliValue()
	}
	return q.Value()
}

// Request returns the Amount of a resource that the pod requests.
func (p *Pod) Request(name corev1.ResourceName) int64 {
	for _, r := range p.requests() {
		if r.name == name {
			return r.amount
		}
	}
	return 0
}

func (p *Pod) requests() []request {
	if p.requested == nil {
		p.requested = requestsOf(p.Pod)
	}
	return p.requested
}

func requestsOf(pod *corev1.Pod) (all []request) {
	quantities := resourcehelpers.PodRequests(pod, resourcehelpers.PodResourcesOptions{})
	for _, name := range slices.Sorted(maps.Keys(quantities)) {
		if amount := Amount(name, quantities[name]); amount > 0 {
			all = append(all, request{name, amount, "Insufficient " + string(name)})
		}
	}
	return append(all, request{corev1.ResourcePods, 1, "Too many pods"})
}

// room has the Amount that is left of each resource.
type room map[corev1.ResourceName]int64

func roomOf(n *corev1.Node) room {
	all := room{}
	for name, q := range n.Status.Allocatable { //sim:unordered builds another map
		all[name] = Amount(name, q)
	}
	return all
}

func (r room) subtract(pods []*Pod) {
	for _, p := range pods {
		for _, wanted := range p.requests() {
			r[wanted.name] -= wanted.amount
		}
	}
}
