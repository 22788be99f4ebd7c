package autoscaler

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
)

// Inherit tells the autoscaler of a node that ran before the simulation began, with its pods. It must be called before the informers
// start.
//
// With settled, the real autoscaler is assumed to have had a reason to keep the node, which the simulation may not know: other prices,
// other arguments, a reservation. That lasts until the node loses one of these pods, other than those of Jobs and DaemonSets.
func (s *State) Inherit(node string, pods []*corev1.Pod, settled bool) {
	s.initialized[node] = s.Clock()
	if !settled {
		return
	}
	if s.settled == nil {
		s.settled, s.settlers = map[string]bool{}, map[types.UID]string{}
		s.Pods.OnEvent(client.Handler{Delete: func(o api.Object) { delete(s.settled, s.settlers[o.GetUID()]) }})
	}
	s.settled[node] = true
	for _, pod := range pods {
		owner := api.ControllerOf(&pod.ObjectMeta)
		if !api.IsPodTerminal(pod) && pod.DeletionTimestamp == nil && (owner == nil || owner.Kind != api.Jobs.Kind && owner.Kind != api.DaemonSets.Kind) {
			s.settlers[pod.UID] = node
		}
	}
}

// IsSettled reports whether a node must not be removed to save money: see Inherit.
func (s *State) IsSettled(node string) bool { return s.settled[node] }
