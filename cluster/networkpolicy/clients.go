package networkpolicy

import (
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Clients returns the keys of the policies that isolate a port of a pod, and the peers that they let connect to it. Both are empty if
// everybody may connect.
func Clients(policies []*networkingv1.NetworkPolicy, pod *corev1.Pod, port int32, protocol corev1.Protocol) (isolating []string, peers []networkingv1.NetworkPolicyPeer) {
	s := &subject{flow: flow{Direction: networkingv1.PolicyTypeIngress, Port: port, Protocol: protocol}, pod: pod}
	for _, p := range policies {
		if pod.Spec.HostNetwork || !s.isolatedBy(p) {
			continue
		}
		isolating = append(isolating, api.KeyOf(p))
		for _, r := range p.Spec.Ingress {
			switch {
			case !s.matches(nil, r.Ports):
			case len(r.From) == 0:
				return nil, nil
			default:
				peers = append(peers, r.From...)
			}
		}
	}
	return isolating, peers
}

// Selects reports whether a peer in a policy for the pod server matches the pod client, whose namespace has the given labels.
func Selects(peer networkingv1.NetworkPolicyPeer, server, client *corev1.Pod, namespace labels.Set) bool {
	s := &subject{flow: flow{Peer: client.Status.PodIP}, pod: server, peer: client, peerNamespace: namespace}
	return s.matchesPeer(peer)
}
