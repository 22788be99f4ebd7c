package requests

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/dns"
	"github.com/fauxkube/fauxkube/cluster/kubeproxy"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/sim"
)

// fromOutside returns where a client outside of the cluster connects to: a node port.
func fromOutside(c *cluster.Cluster, draws *sim.Stream, host string, port int32) (string, int32, error) {
	store, client := c.Store(), c.Outside().IP
	if o, ok := store.Get(api.Nodes, host); ok {
		return nodeIP(o.(*corev1.Node)), port, nil
	}
	name, namespace, _ := strings.Cut(host, ".")
	o, ok := store.Get(api.Services, api.Key(namespace, name))
	if !ok {
		return "", 0, fmt.Errorf("%w: %s is neither a node nor a Service", dns.ErrNotFound, host)
	}
	s := o.(*corev1.Service)
	at := slices.IndexFunc(s.Spec.Ports, func(p corev1.ServicePort) bool { return p.Port == port })
	if len(s.Status.LoadBalancer.Ingress) == 0 || at < 0 || s.Spec.Ports[at].NodePort == 0 {
		return "", 0, fmt.Errorf("%w: Service %s has no load balancer with port %d", podnetwork.ErrRefused, api.KeyOf(s), port)
	}
	if !kubeproxy.Accepts(kubeproxy.SourceRanges(s), client) {
		return "", 0, fmt.Errorf("the loadBalancerSourceRanges of Service %s leave out %s: %w", api.KeyOf(s), client, podnetwork.ErrTimeout)
	}
	nodes := healthy(c, s)
	if len(nodes) == 0 {
		return "", 0, fmt.Errorf("the load balancer of Service %s has %w", api.KeyOf(s), podnetwork.ErrNoEndpoints)
	}
	return nodes[draws.Int63n(purposeChoice, int64(len(nodes)))], s.Spec.Ports[at].NodePort, nil
}

// healthy returns the addresses of the nodes to which the load balancer of a Service sends connections.
func healthy(c *cluster.Cluster, s *corev1.Service) []string {
	local := map[string]bool{}
	if s.Spec.ExternalTrafficPolicy == corev1.ServiceExternalTrafficPolicyLocal {
		of := labels.SelectorFromSet(labels.Set{discoveryv1.LabelServiceName: s.Name})
		for _, o := range c.Store().List(api.EndpointSlices, s.Namespace, of) {
			for _, e := range o.(*discoveryv1.EndpointSlice).Endpoints {
				local[api.Deref(e.NodeName, "")] = api.Deref(e.Conditions.Ready, true) || local[api.Deref(e.NodeName, "")]
			}
		}
	}
	var all []string
	for _, n := range c.Nodes() {
		o, ok := c.Store().Get(api.Nodes, n.Name)
		if ok && api.IsNodeReady(o.(*corev1.Node)) && api.TakesBalancedTraffic(o.(*corev1.Node)) && (s.Spec.ExternalTrafficPolicy != corev1.ServiceExternalTrafficPolicyLocal || local[n.Name]) {
			all = append(all, nodeIP(o.(*corev1.Node)))
		}
	}
	return all
}

func nodeIP(n *corev1.Node) string {
	for _, a := range n.Status.Addresses {
		if a.Type == corev1.NodeInternalIP {
			return a.Address
		}
	}
	return ""
}
