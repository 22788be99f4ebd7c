package framework

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	resourcehelper "k8s.io/component-helpers/resource"
)

// The assumed requests of containers without requests when nodes are scored. They make sure that such pods are also
// spread (pkg/scheduler/util/pod_resources.go).
const (
	DefaultMilliCPURequest = 100
	DefaultMemoryRequest   = 200 * 1024 * 1024
)

// Demand is a positive request for the resource in a column.
type Demand struct {
	Column int
	Amount int64
}

// Request contains a pod's resource requests in the forms needed for scheduling.
type Request struct {
	// Demands contains the requests that Filter compares, sorted by column.
	Demands []Demand
	// Amounts contains the same requests by column. They are added to the node's total.
	Amounts Vector
	// NonZeroCPU and NonZeroMemory are added to the node's totals of the same name.
	NonZeroCPU, NonZeroMemory int64
	// Containers is the sum of the containers' requests, with the defaults above for containers without requests.
	// NodeResourcesFit uses it for scoring. It differs from the other fields only for pods with pod-level resources.
	Containers Vector
}

// RequestOf computes a pod's requests. For in-place resizing, it considers the actual and allocated resources in the
// pod's status.
func (s *Symbols) RequestOf(pod *corev1.Pod) Request {
	if r, ok := s.plainRequest(pod); ok {
		return r
	}
	return s.generalRequest(pod)
}

// plainRequest is a fast path for pods whose request is the sum of their containers' requests.
func (s *Symbols) plainRequest(pod *corev1.Pod) (Request, bool) {
	if !isPlain(pod) {
		return Request{}, false
	}
	var r Request
	amounts := make(Vector, firstScalarColumn, firstScalarColumn+2)
	for i := range pod.Spec.Containers {
		requests := pod.Spec.Containers[i].Resources.Requests
		cpu, memory := int64(DefaultMilliCPURequest), int64(DefaultMemoryRequest)
		//sim:unordered each entry has its own column
		for name, quantity := range requests {
			switch name {
			case corev1.ResourceCPU:
				milli, exact := exactMilli(quantity)
				if !exact {
					return Request{}, false
				}
				cpu = milli
				amounts[ColumnCPU] += milli
			case corev1.ResourceMemory, corev1.ResourceEphemeralStorage:
				amount, exact := quantity.AsInt64()
				if !exact {
					return Request{}, false
				}
				if name == corev1.ResourceMemory {
					memory = amount
					amounts[ColumnMemory] += amount
				} else {
					amounts[ColumnEphemeralStorage] += amount
				}
			default:
				if !s.addScalar(&amounts, name, quantity) {
					return Request{}, false
				}
			}
		}
		r.NonZeroCPU += cpu
		r.NonZeroMemory += memory
	}
	r.Amounts = amounts
	r.Demands = demandsOf(amounts)
	r.Containers = slices.Clone(amounts)
	r.Containers[ColumnCPU], r.Containers[ColumnMemory] = r.NonZeroCPU, r.NonZeroMemory
	return r, true
}

// addScalar adds a quantity if its resource is a scalar. It returns false if the scalar is new or the quantity needs rounding.
func (s *Symbols) addScalar(v *Vector, name corev1.ResourceName, quantity resource.Quantity) bool {
	column, known := s.scalars[name]
	if !known {
		return !IsScalar(name)
	}
	for len(*v) <= column {
		*v = append(*v, 0)
	}
	amount, exact := quantity.AsInt64()
	(*v)[column] += amount
	return exact
}

// isPlain reports whether the pod's request is the sum of its containers' requests. Resources in the pod's status do
// not matter as long as they equal those in the spec.
func isPlain(pod *corev1.Pod) bool {
	if len(pod.Spec.InitContainers) > 0 || pod.Spec.Resources != nil || pod.Spec.Overhead != nil || pod.Status.Resources != nil {
		return false
	}
	for i := range pod.Status.ContainerStatuses {
		if status := &pod.Status.ContainerStatuses[i]; status.Resources != nil && !isAsAsked(pod, i, status) {
			return false
		}
	}
	return true
}

// isAsAsked reports whether a container's actual resources equal those in its spec. Statuses are usually in the order
// of the containers.
func isAsAsked(pod *corev1.Pod, at int, status *corev1.ContainerStatus) bool {
	containers := pod.Spec.Containers
	if at >= len(containers) || containers[at].Name != status.Name {
		at = slices.IndexFunc(containers, func(c corev1.Container) bool { return c.Name == status.Name })
	}
	if at < 0 {
		return true // A status without a container does not count.
	}
	asked := containers[at].Resources.Requests
	return sameList(asked, status.Resources.Requests) && sameList(asked, status.AllocatedResources)
}

func (s *Symbols) generalRequest(pod *corev1.Pod) Request {
	options := resourcehelper.PodResourcesOptions{UseStatusResources: true, InPlacePodLevelResourcesVerticalScalingEnabled: true}
	requests := resourcehelper.PodRequests(pod, options)
	amounts, _ := s.Vector(requests)

	nonZero := options
	nonZero.NonMissingContainerRequests = missingDefaults(pod, requests)
	nonZeroRequests := requests
	if len(nonZero.NonMissingContainerRequests) > 0 {
		nonZeroRequests = resourcehelper.PodRequests(pod, nonZero)
	}

	containers, _ := s.Vector(resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{
		SkipPodLevelResources:       true,
		NonMissingContainerRequests: defaultRequests(),
	}))
	return Request{
		Demands:       demandsOf(amounts),
		Amounts:       amounts,
		NonZeroCPU:    nonZeroRequests.Cpu().MilliValue(),
		NonZeroMemory: nonZeroRequests.Memory().Value(),
		Containers:    containers,
	}
}

// missingDefaults returns the default requests that apply to a pod's containers. If the pod has pod-level requests,
// they exclude the resources that it specifies.
func missingDefaults(pod *corev1.Pod, requests corev1.ResourceList) corev1.ResourceList {
	defaults := defaultRequests()
	if resourcehelper.IsPodLevelRequestsSet(pod) {
		maps.DeleteFunc(defaults, func(name corev1.ResourceName, _ resource.Quantity) bool {
			_, stated := requests[name]
			return stated
		})
	}
	return defaults
}

func defaultRequests() corev1.ResourceList {
	return corev1.ResourceList{
		corev1.ResourceCPU:    *resource.NewMilliQuantity(DefaultMilliCPURequest, resource.DecimalSI),
		corev1.ResourceMemory: *resource.NewQuantity(DefaultMemoryRequest, resource.BinarySI),
	}
}

func demandsOf(v Vector) []Demand {
	n := 0
	for _, amount := range v {
		if amount > 0 {
			n++
		}
	}
	if n == 0 {
		return nil
	}
	demands := make([]Demand, 0, n)
	for column, amount := range v {
		if amount > 0 {
			demands = append(demands, Demand{Column: column, Amount: amount})
		}
	}
	return demands
}

// orderedScalars returns the names of a list's scalar resources in sorted order, so that columns have the same numbers
// in every run.
func orderedScalars(list corev1.ResourceList) []corev1.ResourceName {
	var scalars []corev1.ResourceName
	//sim:unordered sorted below
	for name := range list {
		switch name {
		case corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage, corev1.ResourcePods:
		default:
			if IsScalar(name) {
				scalars = append(scalars, name)
			}
		}
	}
	slices.Sort(scalars)
	return scalars
}

// IsResizeDeferred reports whether the pod's kubelet has deferred its resize.
func IsResizeDeferred(pod *corev1.Pod) bool {
	return pod.Spec.NodeName != "" && resourcehelper.IsPodResizeDeferred(pod)
}

// ScoredRequest is like Request.Containers, except that the pod's own requests go before those of its containers.
func (s *Symbols) ScoredRequest(pod *corev1.Pod) Vector {
	options := resourcehelper.PodResourcesOptions{NonMissingContainerRequests: defaultRequests()}
	amounts, _ := s.Vector(resourcehelper.PodRequests(pod, options))
	return amounts
}
