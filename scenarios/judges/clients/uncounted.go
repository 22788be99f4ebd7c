package clients

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// Unknown says why a meter cannot count all lost requests of a workload.
type Unknown string

// Values of Unknown.
const (
	HookLength  Unknown = "the length of the preStop hook is unknown"
	ClientNodes Unknown = "internalTrafficPolicy is Local, and the nodes of the clients are unknown"
	ClientZones Unknown = "trafficDistribution or topology-mode keeps requests near their clients, whose places are unknown"
	StartHook   Unknown = "it is unknown whether the postStart hook waits until the program listens"
)

// Uncounted is a workload that may lose more requests than a meter counts.
type Uncounted struct {
	Workload reports.Ref
	Why      Unknown
}

// IsNodeLocal reports whether clients in the cluster reach only those pods of a Service that are on their own node.
func IsNodeLocal(s *corev1.Service) bool {
	policy := api.Deref(s.Spec.InternalTrafficPolicy, "")
	return policy == corev1.ServiceInternalTrafficPolicyLocal && s.Spec.ClusterIP != corev1.ClusterIPNone
}

func (s *surveyor) findUncounted(c *cluster.Cluster) {
	parts := slicesByService(s.store)
	for _, t := range s.targets {
		if t.surveyed.Spec.ClusterIP == corev1.ClusterIPNone && len(t.routes) == 0 { // Its clients choose the pods themselves.
			continue
		}
		for _, e := range endpointsOf(parts[t.key], t.port.Name) {
			pod, exists := s.store.Get(api.Pods, api.Key(t.surveyed.Namespace, e.TargetRef.Name))
			if !exists {
				continue
			}
			if endingOf(c, pod.(*corev1.Pod), e.port) == unknownHook {
				s.addUncounted(pod, HookLength)
			}
			if IsNodeLocal(t.surveyed) {
				s.addUncounted(pod, ClientNodes)
			} else if e.Hints != nil && t.surveyed.Spec.ClusterIP != corev1.ClusterIPNone {
				s.addUncounted(pod, ClientZones)
			}
			spec := &pod.(*corev1.Pod).Spec
			if container := containerAt(spec, e.port); hasWaitingHook(container) && !isProbed(spec, container, e.port) {
				s.addUncounted(pod, StartHook)
			}
		}
	}
}

func (s *surveyor) addUncounted(pod api.Object, why Unknown) {
	if u := (Uncounted{health.OwnerOf(s.store, pod).Ref, why}); !slices.Contains(s.Uncounted, u) {
		s.Uncounted = append(s.Uncounted, u)
	}
}
