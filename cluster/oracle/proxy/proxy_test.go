package proxy

import (
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	upstream "k8s.io/kubernetes/pkg/proxy"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/kubeproxy"
)

const node, balancerIP, healthPort = "n0", "198.18.0.1", 32000

func pick[T any](t *rapid.T, label string, from ...T) T {
	return rapid.SampledFrom(from).Draw(t, label)
}

func drawService(t *rapid.T) *corev1.Service {
	s := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: "d", Name: "web"}, Spec: corev1.ServiceSpec{
		Type:      pick(t, "type", corev1.ServiceTypeLoadBalancer, corev1.ServiceTypeNodePort, corev1.ServiceTypeClusterIP),
		ClusterIP: "10.96.0.5", InternalTrafficPolicy: new(pick[corev1.ServiceInternalTrafficPolicy](t, "internal", "Cluster", "Local")),
		Ports: []corev1.ServicePort{{Name: "a", Port: 80, Protocol: "TCP"}, {Name: "b", Port: 53, Protocol: "UDP"}},
	}}
	if s.Spec.Type == corev1.ServiceTypeClusterIP {
		return s
	}
	s.Spec.Ports[0].NodePort, s.Spec.Ports[1].NodePort = 30080, 30053
	s.Spec.ExternalTrafficPolicy = pick[corev1.ServiceExternalTrafficPolicy](t, "external", "Cluster", "Local")
	s.Spec.ExternalIPs = pick(t, "externalIPs", nil, []string{"192.0.2.1"})
	if s.Spec.Type == corev1.ServiceTypeLoadBalancer {
		s.Status.LoadBalancer.Ingress = []corev1.LoadBalancerIngress{{IP: balancerIP, IPMode: new(pick[corev1.LoadBalancerIPMode](t, "mode", "VIP", "Proxy"))}}
		if s.Spec.ExternalTrafficPolicy == "Local" {
			s.Spec.HealthCheckNodePort = healthPort
		}
	}
	return s
}

// drawSlices repeats addresses only within a slice, since upstream visits slices in the order of a map.
func drawSlices(t *rapid.T) (all []*discoveryv1.EndpointSlice) {
	zoneHints, nodeHints := pick(t, "zone hints", true, false), pick(t, "node hints", false, true)
	condition := func(name string) *bool { return pick(t, name, new(true), new(false), nil) }
	for i := range rapid.IntRange(0, 3).Draw(t, "slices") {
		s := &discoveryv1.EndpointSlice{
			ObjectMeta:  metav1.ObjectMeta{Namespace: "d", Name: fmt.Sprint("web-", i), Labels: map[string]string{discoveryv1.LabelServiceName: "web"}},
			AddressType: pick[discoveryv1.AddressType](t, "family", "IPv4", "IPv4", "IPv4", "FQDN"),
			Ports: []discoveryv1.EndpointPort{
				{Name: new("a"), Port: pick(t, "port", new(int32(8080)), new(int32(8081)), nil), Protocol: new(corev1.ProtocolTCP)},
				{Name: new("b"), Port: new(int32(53)), Protocol: new(corev1.ProtocolUDP)},
			}[:pick(t, "ports", 2, 1)],
		}
		for range rapid.IntRange(0, 5).Draw(t, "endpoints") {
			e := discoveryv1.Endpoint{
				Addresses: []string{fmt.Sprintf("10.0.%d.%d", i, rapid.IntRange(1, 8).Draw(t, "address"))},
				NodeName:  pick(t, "node", new(node), new("n1"), nil), Hints: &discoveryv1.EndpointHints{},
				Conditions: discoveryv1.EndpointConditions{Ready: condition("ready"), Serving: condition("serving"), Terminating: condition("terminating")},
			}
			if zone := pick(t, "for zone", "x", "y", "x", "y", ""); zoneHints && zone != "" {
				e.Hints.ForZones = []discoveryv1.ForZone{{Name: zone}}
			}
			if name := pick(t, "for node", node, "n1", node, "n1", ""); nodeHints && name != "" {
				e.Hints.ForNodes = []discoveryv1.ForNode{{Name: name}}
			}
			s.Endpoints = append(s.Endpoints, e)
		}
		all = append(all, s)
	}
	return all
}

func track(s *corev1.Service, parts []*discoveryv1.EndpointSlice) (upstream.ServicePortMap, upstream.EndpointsMap) {
	services, slices := upstream.NewServiceChangeTracker(corev1.IPv4Protocol, nil, nil), upstream.NewEndpointsChangeTracker(corev1.IPv4Protocol, node, nil, nil)
	services.Update(nil, s)
	for _, part := range parts {
		slices.EndpointSliceUpdate(part, false)
	}
	ports, endpoints := upstream.ServicePortMap{}, upstream.EndpointsMap{}
	ports.Update(services)
	endpoints.Update(slices)
	return ports, endpoints
}

// connections returns all ways to a port, and whether each follows the policy Local.
func connections(p upstream.ServicePort) map[kubeproxy.Connection]bool {
	all := map[kubeproxy.Connection]bool{{Address: p.ClusterIP().String(), Port: int32(p.Port()), Protocol: p.Protocol()}: p.InternalPolicyLocal()}
	for _, outside := range []bool{false, true} {
		local := outside && p.ExternalPolicyLocal()
		for _, ip := range slices.Concat(p.ExternalIPs(), p.LoadBalancerVIPs()) {
			all[kubeproxy.Connection{Address: ip.String(), Port: int32(p.Port()), Protocol: p.Protocol(), Outside: outside}] = local
		}
		if p.NodePort() != 0 {
			all[kubeproxy.Connection{NodePort: true, Port: int32(p.NodePort()), Protocol: p.Protocol(), Outside: outside}] = local
		}
	}
	return all
}

func expected(p upstream.ServicePort, endpoints []upstream.Endpoint, zone string, local bool) (addresses []string, v kubeproxy.Verdict) {
	chosen, onNode, _, hasAny := upstream.CategorizeEndpoints(endpoints, p, node, map[string]string{corev1.LabelTopologyZone: zone})
	if local {
		chosen = onNode
	}
	for _, e := range chosen {
		addresses = append(addresses, e.String())
	}
	switch {
	case !hasAny:
		return nil, kubeproxy.Reject
	case len(chosen) == 0:
		return nil, kubeproxy.Drop
	}
	return addresses, kubeproxy.Forward
}

func TestEndpointsEqualUpstreams(t *testing.T) {
	seen := map[kubeproxy.Verdict]int{}
	rapid.Check(t, func(t *rapid.T) {
		s, parts, zone := drawService(t), drawSlices(t), pick(t, "zone", "x", "z", "")
		table := kubeproxy.NewTable([]*corev1.Service{s}, func(*corev1.Service) []*discoveryv1.EndpointSlice { return parts })
		ports, endpoints := track(s, parts)
		rules := 0
		for name, p := range ports {
			for c, local := range connections(p) {
				want, wanted := expected(p, endpoints[name], zone, local)
				candidates, verdict := table.Candidates(c, node, zone)
				var got []string
				for _, e := range candidates {
					got = append(got, fmt.Sprintf("%s:%d", e.IP, e.Port))
				}
				if verdict != wanted || !slices.Equal(got, want) {
					t.Fatalf("%+v: verdict %d with %v; upstream has %d with %v", c, verdict, got, wanted, want)
				}
				if seen[verdict]++; !c.Outside {
					rules++
				}
			}
			want := p.HealthCheckNodePort() != 0 && endpoints.LocalReadyEndpoints()[name.NamespacedName] > 0
			if got := table.HasLocalEndpoint(healthPort, node); got != want {
				t.Fatalf("the health check passes: %v; upstream: %v", got, want)
			}
		}
		if table.Ports() != rules {
			t.Fatalf("%d rules; upstream has %d", table.Ports(), rules)
		}
	})
	if !t.Failed() && seen[kubeproxy.Forward]*seen[kubeproxy.Reject]*seen[kubeproxy.Drop] == 0 {
		t.Error("the random cases lack one of the verdicts")
	}
	t.Logf("%d connections forwarded, %d rejected, %d dropped", seen[kubeproxy.Forward], seen[kubeproxy.Reject], seen[kubeproxy.Drop])
}
