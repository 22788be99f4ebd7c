package statefulset

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// wantedPods are the pods that were found to be as one generation of a set wants them, with the claims that each had then.
type wantedPods struct {
	set        types.UID
	generation int64
	claims     map[*corev1.Pod][]seenClaim
}

// seenClaim is a claim as the informer had it. object is nil if it had none.
type seenClaim struct {
	name   string
	object api.Object
}

// wantedPodsOf returns what earlier syncs have found. It starts anew when most of that is about earlier versions of pods.
func (s *pass) wantedPodsOf(key string, pods int) *wantedPods {
	known := s.wantedBySet[key]
	if known == nil || known.set != s.set.UID || known.generation != s.set.Generation || len(known.claims) > 2*pods {
		known = &wantedPods{set: s.set.UID, generation: s.set.Generation, claims: map[*corev1.Pod][]seenClaim{}}
		s.wantedBySet[key] = known
	}
	return known
}

// isAsWanted reports whether a pod has its name and volumes, and its claims have their owners.
func (s *pass) isAsWanted(pod *corev1.Pod) bool {
	hasChanged := func(c seenClaim) bool { return s.seeClaim(c.name) != c }
	if claims, known := s.wanted.claims[pod]; known && !slices.ContainsFunc(claims, hasChanged) {
		return true
	}
	if !hasIdentity(s.set, pod) || !hasStorage(s.set, pod) || !s.claimOwnersAreCurrent(pod) {
		return false
	}
	var claims []seenClaim
	s.claims(pod, func(wanted, _ *corev1.PersistentVolumeClaim) { claims = append(claims, s.seeClaim(wanted.Name)) })
	s.wanted.claims[pod] = claims
	return true
}

func (s *pass) seeClaim(name string) seenClaim {
	object, _ := s.claimInformer.Get(s.set.Namespace, name)
	return seenClaim{name: name, object: object}
}
