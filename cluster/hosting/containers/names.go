package containers

import (
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/coredns"
	"github.com/fauxkube/fauxkube/cluster/dns"
	"github.com/fauxkube/fauxkube/cluster/networkpolicy"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
)

// assumedNameServer is the dns.Transport of a built program in a cluster without CoreDNS. It answers from the store.
type assumedNameServer struct{ outgoing }

// assumedNameServerPod has what NetworkPolicies select CoreDNS by.
var assumedNameServerPod = &corev1.Pod{
	ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceSystem, Labels: map[string]string{"k8s-app": "kube-dns"}},
	Spec: corev1.PodSpec{Containers: []corev1.Container{
		{Ports: []corev1.ContainerPort{{Name: "dns", ContainerPort: dns.Port, Protocol: corev1.ProtocolUDP}}},
	}},
}

func (s assumedNameServer) Ask(client, address string, port int32, payload any, _ int, _ time.Duration, done func(any, error)) {
	if denying := s.denyingPolicies(client); len(denying) > 0 {
		s.runner.sockets.Used = true
		names := strings.Join(denying, " or ")
		done(nil, fmt.Errorf("%w: NetworkPolicy %s does not allow egress to UDP port 53", podnetwork.ErrTimeout, names))
		return
	}
	answer := coredns.AnswerFrom(s.cluster.Objects, payload.(dns.Question), s.cluster.NameDraws)
	s.sockets.Host.AskAssumed(client, address, port, payload, answer, done)
}

func (s assumedNameServer) denyingPolicies(client string) []string {
	if !s.cluster.HasPolicies() {
		return nil
	}
	pod, _ := s.spec()
	system, exists := s.cluster.Store.Get(api.Namespaces, metav1.NamespaceSystem)
	if pod == nil || pod.Spec.HostNetwork || !exists {
		return nil
	}
	policies := api.Items[*networkingv1.NetworkPolicy](s.cluster.Store.List(api.NetworkPolicies, pod.Namespace, nil))
	return networkpolicy.Denying(policies, networkpolicy.Connection{
		Direction: networkingv1.PolicyTypeEgress, Pod: pod, Peer: assumedNameServerPod, PeerNamespace: system.GetLabels(),
		Port: dns.Port, Protocol: corev1.ProtocolUDP,
		PeerAddress: client, // CoreDNS would have an address from the same range.
	})
}
