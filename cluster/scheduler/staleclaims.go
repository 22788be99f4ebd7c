package scheduler

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim/marks"
)

// staleClaim marks the bug that the library's scenario stale-claim shows (kubernetes 128164). This file only observes it.
var staleClaim = marks.New("scheduler: a pod was placed for a claim that had been deleted")

// watchStaleClaims checks each claim that goes away.
func (s *Scheduler) watchStaleClaims() {
	s.lastUsers = map[uid]*corev1.Pod{}
	s.known.claims.OnEvent(client.Handler{
		Update: func(before, after api.Object) {
			if before.GetUID() != after.GetUID() {
				s.claimDeleted(before)
			}
		},
		Delete: s.claimDeleted,
	})
}

// noteClaims remembers for which claims a pod was placed.
func (s *Scheduler) noteClaims(pod *corev1.Pod) {
	for i := range pod.Spec.Volumes {
		name, _ := api.ClaimOf(pod, &pod.Spec.Volumes[i])
		if name == "" {
			continue
		}
		claim, known := s.known.claims.Get(pod.Namespace, name)
		if known {
			s.lastUsers[claim.GetUID()] = pod
		}
	}
}

// claimDeleted sets the mark if the claim's pod is still there. A finalizer keeps a claim while a pod on a node uses it, so the claim
// was deleted before the pod was bound.
func (s *Scheduler) claimDeleted(claim api.Object) {
	placed := s.lastUsers[claim.GetUID()]
	if placed == nil {
		return
	}
	delete(s.lastUsers, claim.GetUID())
	current := s.known.Pod(placed.Namespace, placed.Name)
	if current != nil && current.UID == placed.UID && current.DeletionTimestamp == nil {
		staleClaim.Reach(s.process)
	}
}
