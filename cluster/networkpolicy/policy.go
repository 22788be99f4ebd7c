package networkpolicy

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// subject is a flow with the objects that it refers to.
type subject struct {
	flow
	pod           *corev1.Pod
	peer          *corev1.Pod // nil if no pod is known to have the peer's address
	peerNamespace labels.Set
}

// isolatedBy reports whether a policy applies to the pod in the flow's direction.
func (s *subject) isolatedBy(p *networkingv1.NetworkPolicy) bool {
	return p.Namespace == s.pod.Namespace && slices.Contains(p.Spec.PolicyTypes, s.Direction) &&
		api.Selects(&p.Spec.PodSelector, s.pod.Labels)
}

func (s *subject) allowedBy(p *networkingv1.NetworkPolicy) bool {
	if s.Direction == networkingv1.PolicyTypeIngress {
		return slices.ContainsFunc(p.Spec.Ingress, func(r networkingv1.NetworkPolicyIngressRule) bool { return s.matches(r.From, r.Ports) })
	}
	return slices.ContainsFunc(p.Spec.Egress, func(r networkingv1.NetworkPolicyEgressRule) bool { return s.matches(r.To, r.Ports) })
}

func (s *subject) matches(peers []networkingv1.NetworkPolicyPeer, ports []networkingv1.NetworkPolicyPort) bool {
	return (len(peers) == 0 || slices.ContainsFunc(peers, s.matchesPeer)) && (len(ports) == 0 || slices.ContainsFunc(ports, s.matchesPort))
}

func (s *subject) matchesPeer(p networkingv1.NetworkPolicyPeer) bool {
	switch {
	case p.IPBlock != nil:
		return s.inRange(p.IPBlock.CIDR) && !slices.ContainsFunc(p.IPBlock.Except, s.inRange)
	case s.peer == nil, p.PodSelector != nil && !api.Selects(p.PodSelector, s.peer.Labels):
		return false
	case p.NamespaceSelector == nil:
		return s.peer.Namespace == s.pod.Namespace
	}
	return api.Selects(p.NamespaceSelector, s.peerNamespace)
}

func (s *subject) inRange(cidr string) bool {
	block, err := api.ParseRange(cidr)
	ip, _ := netip.ParseAddr(s.Peer) // No range contains an invalid address.
	return err == nil && block.Contains(ip)
}

func (s *subject) matchesPort(p networkingv1.NetworkPolicyPort) bool {
	switch {
	case api.Deref(p.Protocol, corev1.ProtocolTCP) != s.Protocol:
		return false
	case p.Port == nil:
		return true
	case p.Port.Type == intstr.Int:
		return p.Port.IntVal <= s.Port && s.Port <= api.Deref(p.EndPort, p.Port.IntVal)
	}
	server := s.pod
	if s.Direction == networkingv1.PolicyTypeEgress {
		server = s.peer
	}
	return server != nil && slices.ContainsFunc(slices.Concat(server.Spec.Containers, server.Spec.InitContainers), func(c corev1.Container) bool {
		return slices.ContainsFunc(c.Ports, func(named corev1.ContainerPort) bool {
			return named.Name == p.Port.StrVal && named.ContainerPort == s.Port && named.Protocol == s.Protocol
		})
	})
}

// Validate returns an error if a policy's types, selectors or address ranges cannot be evaluated.
func Validate(p *networkingv1.NetworkPolicy) error {
	for _, t := range p.Spec.PolicyTypes {
		if t != networkingv1.PolicyTypeIngress && t != networkingv1.PolicyTypeEgress {
			return fmt.Errorf("its policy type %q is neither Ingress nor Egress", t)
		}
	}
	peers := []networkingv1.NetworkPolicyPeer{{PodSelector: &p.Spec.PodSelector}}
	for _, r := range p.Spec.Ingress {
		peers = append(peers, r.From...)
	}
	for _, r := range p.Spec.Egress {
		peers = append(peers, r.To...)
	}
	for _, peer := range peers {
		if err := validatePeer(peer); err != nil {
			return fmt.Errorf("it is invalid: %w", err)
		}
	}
	return nil
}

func validatePeer(p networkingv1.NetworkPolicyPeer) error {
	if (p.IPBlock == nil) == (p.PodSelector == nil && p.NamespaceSelector == nil) {
		return errors.New("a peer must have either selectors or an ipBlock")
	}
	if p.IPBlock != nil {
		for _, cidr := range append([]string{p.IPBlock.CIDR}, p.IPBlock.Except...) {
			if _, err := api.ParseRange(cidr); err != nil {
				return fmt.Errorf("%q is not a CIDR range", cidr)
			}
		}
	}
	_, pods := metav1.LabelSelectorAsSelector(p.PodSelector)
	_, namespaces := metav1.LabelSelectorAsSelector(p.NamespaceSelector)
	return cmp.Or(pods, namespaces)
}

// AllowsAddress reports whether a client that is no pod may connect to a TCP port of a pod. isolating has the keys of the policies that
// select the pod.
func AllowsAddress(policies []*networkingv1.NetworkPolicy, pod *corev1.Pod, client string, port int32) (isolating []string, allowed bool) {
	s := &subject{flow: flow{Direction: networkingv1.PolicyTypeIngress, Peer: client, Port: port, Protocol: corev1.ProtocolTCP}, pod: pod}
	for _, p := range policies {
		if s.isolatedBy(p) {
			isolating, allowed = append(isolating, api.KeyOf(p)), allowed || s.allowedBy(p)
		}
	}
	return isolating, allowed || len(isolating) == 0
}
