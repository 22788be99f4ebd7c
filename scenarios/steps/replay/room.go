package replay

import (
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
)

// roomLog has what decides the room for jobs, besides the pods that are measured. jobs.Explain needs it.
type roomLog struct {
	offers []jobs.Offer
	// last has the present offer of each node.
	last         map[int32]jobs.Offer
	background   []jobs.Stay
	backgroundOf map[types.UID]int
	constraints  map[string]*jobs.Constraints
	// down has the nodes whose machines a Player has crashed.
	down map[int32]bool
}

func newRoomLog() roomLog {
	return roomLog{
		last: map[int32]jobs.Offer{}, backgroundOf: map[types.UID]int{},
		constraints: map[string]*jobs.Constraints{}, down: map[int32]bool{},
	}
}

// offer records the state of a node, unless the change does not concern jobs.
func (r *roomLog) offer(o jobs.Offer) {
	if r.down[o.Node] {
		o.Object, o.GPUs = nil, 0
	}
	before := r.last[o.Node]
	if before.GPUs != o.GPUs || !takesTheSame(before.Object, o.Object) {
		r.last[o.Node] = o
		r.offers = append(r.offers, o)
	}
}

func takesTheSame(a, b *corev1.Node) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.Spec.Unschedulable == b.Spec.Unschedulable && slices.Equal(a.Spec.Taints, b.Spec.Taints) && maps.Equal(a.Labels, b.Labels) &&
		maps.EqualFunc(a.Status.Allocatable, b.Status.Allocatable, resource.Quantity.Equal)
}

// constraintsOf returns the same value for templates that accept the same nodes.
func (r *roomLog) constraintsOf(spec *corev1.PodSpec) *jobs.Constraints {
	where := corev1.PodSpec{NodeSelector: spec.NodeSelector, Affinity: spec.Affinity, Tolerations: spec.Tolerations}
	key, _ := where.Marshal() // Generated code, which cannot fail.
	c := r.constraints[string(key)]
	if c == nil {
		c = &jobs.Constraints{Affinity: nodeaffinity.GetRequiredNodeAffinity(&corev1.Pod{Spec: where}), Tolerations: where.Tolerations}
		r.constraints[string(key)] = c
	}
	return c
}

// addTo gives an outcome the log until now, with times that count from origin.
func (r *roomLog) addTo(o *jobs.Outcome, origin, now time.Duration) {
	for _, offer := range r.offers {
		offer.At -= origin
		o.Offers = append(o.Offers, offer)
	}
	for _, s := range r.background {
		s.From, s.To = s.From-origin, min(s.To, now)-origin
		o.Background = append(o.Background, s)
	}
}
