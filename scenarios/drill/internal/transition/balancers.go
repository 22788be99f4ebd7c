package transition

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/networkpolicy"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// Denial says that NetworkPolicies now keep all clients of a load balancer from a port that was open to some.
type Denial struct {
	Service reports.Ref
	Port    int32
	// Policies are those that isolate its pods, followed by those that did before. Workloads were behind it.
	Policies, Workloads []reports.Ref
}

// Denials returns at most one for each Service. The run itself judges the policies behind Ingresses and routes.
func (r *Record) Denials() (all []Denial) {
	for _, s := range r.services {
		for _, p := range s.ports {
			present, exists := s.present(p.original)
			if !exists || !isBalanced(s.original) || !isBalanced(s.object) || p.wasDenied {
				continue
			}
			if policies, denied := r.denying(s, present); denied {
				all = append(all, Denial{refs.Of(s.object), present.Port, refs.Distinct(append(policies, p.policies...)), p.workloads})
				break
			}
		}
	}
	return all
}

func isBalanced(s *corev1.Service) bool { return s.Spec.Type == corev1.ServiceTypeLoadBalancer }

// denying returns the policies that isolate the pods of a port, and whether they admit no client of a load balancer to any of them.
func (r *Record) denying(s *service, of corev1.ServicePort) (isolating []reports.Ref, denied bool) {
	if !isBalanced(s.object) {
		return nil, false
	}
	policies := api.Items[*networkingv1.NetworkPolicy](r.cluster.Store().List(api.NetworkPolicies, s.object.Namespace, nil))
	backends := r.backends(s, of)
	for _, b := range backends {
		keys, peers := networkpolicy.Clients(policies, b.pod, b.port, of.Protocol)
		if len(keys) == 0 || slices.ContainsFunc(peers, mayBeBalancer) {
			return selecting(policies, b.pod), false
		}
		for _, key := range keys {
			isolating = append(isolating, refs.To(api.NetworkPolicies, key))
		}
	}
	return isolating, len(backends) > 0
}

func selecting(policies []*networkingv1.NetworkPolicy, pod *corev1.Pod) (all []reports.Ref) {
	for _, p := range policies {
		if api.Selects(&p.Spec.PodSelector, pod.Labels) {
			all = append(all, refs.Of(p))
		}
	}
	return all
}

// mayBeBalancer reports whether requests from outside may come from a peer. Some load balancers are pods in a namespace of their own.
func mayBeBalancer(peer networkingv1.NetworkPolicyPeer) bool {
	return peer.NamespaceSelector != nil || peer.IPBlock != nil
}
