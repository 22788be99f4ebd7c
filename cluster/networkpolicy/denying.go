package networkpolicy

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Connection is one side of a connection between pods whose real addresses may be unknown.
type Connection struct {
	// Pod is the server for Ingress, and the client for Egress.
	Direction networkingv1.PolicyType
	Pod       *corev1.Pod
	// Peer is nil for an unknown pod of another namespace. PeerNamespace is nil if the labels of its namespace are not known.
	Peer          *corev1.Pod
	PeerNamespace labels.Set
	Port          int32
	Protocol      corev1.Protocol
	// PeerAddress is empty if it is not known.
	PeerAddress string
}

// Denying returns the keys of the policies that isolate a pod, if it is certain that none allows the connection.
func Denying(policies []*networkingv1.NetworkPolicy, c Connection) (keys []string) {
	s := &subject{pod: c.Pod, peer: c.Peer, peerNamespace: c.PeerNamespace}
	s.flow = flow{Direction: c.Direction, Peer: c.PeerAddress, Port: c.Port, Protocol: c.Protocol}
	for _, p := range policies {
		if !s.isolatedBy(p) {
			continue
		}
		if s.mayBeAllowedBy(p) {
			return nil
		}
		keys = append(keys, api.KeyOf(p))
	}
	return keys
}

func (s *subject) mayBeAllowedBy(p *networkingv1.NetworkPolicy) bool {
	if s.Direction == networkingv1.PolicyTypeIngress {
		return slices.ContainsFunc(p.Spec.Ingress, func(r networkingv1.NetworkPolicyIngressRule) bool {
			return s.mayMatch(r.From, r.Ports)
		})
	}
	return slices.ContainsFunc(p.Spec.Egress, func(r networkingv1.NetworkPolicyEgressRule) bool { return s.mayMatch(r.To, r.Ports) })
}

func (s *subject) mayMatch(peers []networkingv1.NetworkPolicyPeer, ports []networkingv1.NetworkPolicyPort) bool {
	isUnknown := func(p networkingv1.NetworkPolicyPeer) bool {
		return p.IPBlock != nil && s.Peer == "" || p.NamespaceSelector != nil && s.peerNamespace == nil
	}
	if slices.ContainsFunc(peers, isUnknown) {
		peers = nil
	}
	isNamed := func(p networkingv1.NetworkPolicyPort) bool { return p.Port != nil && p.Port.StrVal != "" }
	if s.peer == nil && slices.ContainsFunc(ports, isNamed) {
		ports = nil
	}
	return s.matches(peers, ports)
}
