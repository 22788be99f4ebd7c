package ingress

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// objects is what a table is built from: the caches of a controller, or the store.
type objects interface {
	// all returns the objects of a kind, in any order.
	all(kind string) []api.Object
	// get returns an object, or nil.
	get(kind, namespace, name string) api.Object
	slicesOf(s *corev1.Service) []*discoveryv1.EndpointSlice
}

// builder builds the table for some classes.
type builder struct {
	objects
	classes []string
}

func (b builder) newTable() table { return table{b.servers(), b.routeRules()} }

// oldestFirst returns the objects of a kind in the order in which they win conflicts. Creation times are whole seconds, so that objects
// of one file often have the same. byKey orders these.
func (b builder) oldestFirst(kind string, byKey func(a, b string) int) []api.Object {
	return slices.SortedFunc(slices.Values(b.all(kind)), func(x, y api.Object) int {
		return cmp.Or(cmp.Compare(x.GetCreationTimestamp().Unix(), y.GetCreationTimestamp().Unix()), byKey(api.KeyOf(x), api.KeyOf(y)))
	})
}

// portFinder returns the index of the port of a Service that a backend names, or -1.
type portFinder func(s *corev1.Service, port networkingv1.ServiceBackendPort) int

// tcpPort finds a TCP port by its number or name.
func tcpPort(s *corev1.Service, port networkingv1.ServiceBackendPort) int {
	return slices.IndexFunc(s.Spec.Ports, func(p corev1.ServicePort) bool {
		return p.Protocol == corev1.ProtocolTCP && (p.Port == port.Number || port.Name != "" && p.Name == port.Name)
	})
}

func udpPort(s *corev1.Service, port networkingv1.ServiceBackendPort) int {
	return slices.IndexFunc(s.Spec.Ports, func(p corev1.ServicePort) bool { return p.Protocol == corev1.ProtocolUDP && p.Port == port.Number })
}

// nginxPort finds the first TCP port that has the number or name, also as its targetPort (controller.go, serviceEndpoints).
func nginxPort(s *corev1.Service, port networkingv1.ServiceBackendPort) int {
	if s.Spec.Type == corev1.ServiceTypeExternalName {
		return tcpPort(s, port)
	}
	return slices.IndexFunc(s.Spec.Ports, func(p corev1.ServicePort) bool {
		byNumber := port.Number != 0 && (p.Port == port.Number || p.TargetPort.IntVal == port.Number)
		byName := port.Name != "" && (p.Name == port.Name || p.TargetPort.StrVal == port.Name)
		return p.Protocol == corev1.ProtocolTCP && (byNumber || byName)
	})
}

// hasPort reports whether a backend can use a port of a Service. An ExternalName Service need not list a port that is given by number.
func hasPort(s *corev1.Service, port networkingv1.ServiceBackendPort, find portFinder) bool {
	return find(s, port) >= 0 || s.Spec.Type == corev1.ServiceTypeExternalName && port.Number != 0
}

// backend returns the ready endpoints of a Service's port.
func (b builder) backend(namespace, name string, port networkingv1.ServiceBackendPort, find portFinder) backend {
	to := backend{service: api.Key(namespace, name), port: port, weight: 1}
	s, ok := b.get(api.Services.Kind, namespace, name).(*corev1.Service)
	if !ok || !hasPort(s, port, find) {
		to.invalid = reasonNotFound
		return to
	}
	if s.Spec.Type == corev1.ServiceTypeExternalName {
		to.external = endpoint{address: s.Spec.ExternalName, port: externalPort(s, port)}
		return to
	}
	wanted := &s.Spec.Ports[find(s, port)]
	for _, slice := range b.slicesOf(s) {
		at := slices.IndexFunc(slice.Ports, func(p discoveryv1.EndpointPort) bool { return p.Port != nil && api.Deref(p.Name, "") == wanted.Name })
		for i := range slice.Endpoints {
			if e := &slice.Endpoints[i]; at >= 0 && len(e.Addresses) > 0 && api.Deref(e.Conditions.Ready, true) {
				to.endpoints = append(to.endpoints, endpoint{e.Addresses[0], *slice.Ports[at].Port, api.Deref(e.TargetRef, corev1.ObjectReference{}).Name})
			}
		}
	}
	return to
}
