package lint

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/networkpolicy"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// blockedClients returns the workloads that NetworkPolicies newly keep from a Service which they name in a variable or an argument.
// The program may never connect to that Service, and a policy of the network's plugin may admit it.
func (d *Change) blockedClients() []Mistake {
	return onlyNew(d.blockedIn(d.Before), d.blockedIn(d.After))
}

// network has what decides in one version whether a pod can connect to another.
type network struct {
	policies  []*networkingv1.NetworkPolicy
	workloads []api.Object
	// namespaces has the labels of the namespaces that the manifests have. Those of others are not known.
	namespaces map[string]labels.Set
}

func (d *Change) blockedIn(version []api.Object) (all []Mistake) {
	n := network{policies: ofType[*networkingv1.NetworkPolicy](version), namespaces: map[string]labels.Set{}}
	if len(n.policies) == 0 {
		return nil
	}
	n.workloads = slices.DeleteFunc(slices.Clone(version), func(o api.Object) bool { return !isLastingWorkload(o) })
	written, services := byRef(d.Written), ofType[*corev1.Service](version)
	for _, namespace := range ofType[*corev1.Namespace](version) {
		if written[refs.Of(namespace)] != nil {
			n.namespaces[namespace.Name] = namespace.Labels
		}
	}
	for _, o := range n.workloads {
		client, read := podOf(o), settingsOf(o, nil)
		for _, s := range services {
			i := slices.IndexFunc(read, func(v setting) bool { return namesHost(v.Text, client.Namespace, s) })
			if i < 0 || client.Spec.HostNetwork || selects(s, client) { // A program often names itself without connecting.
				continue
			}
			action, keys := "reaching", n.denying(client, s)
			if keys == nil {
				action, keys = "asking DNS for", n.denyingDNS(client)
			}
			if keys != nil {
				policy, service := refs.To(api.NetworkPolicies, keys[0]), refs.Of(s)
				const format = "is kept by %s from %s %s, which it names in %s"
				text := fmt.Sprintf(format, refs.Title(policy), action, refs.Title(service), read[i].Where)
				all = append(all, Mistake{Object: refs.Of(o), Part: service.String(), Others: []reports.Ref{policy, service}, Text: text})
			}
		}
	}
	return all
}

// denyingDNS returns the keys of policies if they keep a pod from port 53, and from port 5353 of OpenShift's servers.
func (n network) denyingDNS(client *corev1.Pod) []string {
	dns := networkpolicy.Connection{Direction: networkingv1.PolicyTypeEgress, Pod: client, Port: 5353, Protocol: corev1.ProtocolUDP}
	if client.Namespace == metav1.NamespaceSystem || networkpolicy.Denying(n.policies, dns) == nil {
		return nil
	}
	dns.Port = 53
	return networkpolicy.Denying(n.policies, dns)
}

// denying returns the keys of policies if they keep a client from all ports of all pods of a Service.
func (n network) denying(client *corev1.Pod, s *corev1.Service) (keys []string) {
	for _, o := range n.workloads {
		server := podOf(o)
		if !selects(s, server) {
			continue
		}
		for _, port := range s.Spec.Ports {
			side := func(direction networkingv1.PolicyType, pod, peer *corev1.Pod) []string {
				c := networkpolicy.Connection{Direction: direction, Pod: pod, Peer: peer, Port: numberOf(port, server)}
				c.Protocol = cmp.Or(port.Protocol, corev1.ProtocolTCP)
				if known, isKnown := n.namespaces[peer.Namespace]; isKnown {
					c.PeerNamespace = known
				}
				return networkpolicy.Denying(n.policies, c)
			}
			keys = slices.Concat(side(networkingv1.PolicyTypeIngress, server, client), side(networkingv1.PolicyTypeEgress, client, server))
			if len(keys) == 0 || server.Spec.HostNetwork {
				return nil
			}
		}
	}
	return keys
}
