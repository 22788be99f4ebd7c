package coredns

import (
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/dns"
)

// directory is what the server knows of the cluster.
type directory interface {
	hasNamespace(name string) bool
	service(namespace, name string) *corev1.Service // nil if there is none
	slices(namespace, service string) []*discoveryv1.EndpointSlice
	// withAddress returns the Services that have an address or, if there are none, the EndpointSlices that may have it.
	withAddress(address string) []api.Object
}

// request is a name of the cluster in its parts: endpoint.service.namespace.svc or _port._protocol.service.namespace.svc. A pod's
// name is ip-with-dashes.namespace.pod.
type request struct {
	endpoint, port, protocol string
	service, namespace, kind string
}

// parse splits a name below the cluster's domain. It returns false for names that cannot exist.
func parse(name string) (r request, ok bool) {
	labels := strings.Split(name, ".")
	take := func() string {
		if len(labels) == 0 {
			return ""
		}
		last := labels[len(labels)-1]
		labels = labels[:len(labels)-1]
		return last
	}
	r.kind, r.namespace, r.service = take(), take(), take()
	switch len(labels) {
	case 0:
	case 1:
		r.endpoint = labels[0]
	case 2:
		r.port, r.protocol = strings.TrimPrefix(labels[0], "_"), strings.TrimPrefix(labels[1], "_")
	default:
		return r, false
	}
	return r, r.kind == "svc" || r.kind == "pod"
}

// target is what a name stands for: an address with a port, or the name of something outside of the cluster.
type target struct {
	name, address string
	port          int32
	alias         string
}

// maxAliases is how many aliases are followed (plugin/backend_lookup.go).
const maxAliases = 8

// answer returns the records of a name below the cluster's domain, as the kubernetes plugin does. An alias is followed as long as it
// stays below that domain.
func answer(d directory, q dns.Question) *dns.Response {
	response, name := &dns.Response{}, q.Name
	for range maxAliases {
		inner, inside := strings.CutSuffix(name, "."+dns.ClusterDomain)
		if !inside {
			break
		}
		targets, exists := find(d, inner)
		if !exists {
			response.Code = dns.NameError
			break
		}
		if len(targets) == 0 || targets[0].alias == "" {
			response.Records = append(response.Records, recordsOf(name, q.Type, targets)...)
			break
		}
		if q.Type == dns.SRV {
			break // Not implemented in CoreDNS.
		}
		response.Records = append(response.Records, dns.Record{Name: name, Type: dns.CNAME, Value: strings.TrimSuffix(targets[0].alias, ".")})
		name = strings.TrimSuffix(targets[0].alias, ".")
	}
	return response
}

// pointers returns the PTR records of a name in the reverse zone: the Service with that address, or its ready endpoints.
func pointers(d directory, name string) (all []dns.Record) {
	address, ok := dns.AddressOf(name)
	if !ok {
		return nil
	}
	add := func(labels ...string) {
		all = append(all, dns.Record{Name: name, Type: dns.PTR, Value: strings.Join(labels, ".") + ".svc." + dns.ClusterDomain})
	}
	for _, o := range d.withAddress(address) {
		slice, ok := o.(*discoveryv1.EndpointSlice)
		if !ok {
			add(o.GetName(), o.GetNamespace())
			continue
		}
		for i := range slice.Endpoints {
			if e := &slice.Endpoints[i]; api.Deref(e.Conditions.Ready, true) && slices.Contains(e.Addresses, address) {
				add(hostname(e), slice.Labels[discoveryv1.LabelServiceName], slice.Namespace)
			}
		}
	}
	return all
}

// find returns what a name without the cluster's domain stands for, and whether it exists.
func find(d directory, name string) ([]target, bool) {
	r, ok := parse(name)
	switch {
	case !ok || r.namespace != "" && !d.hasNamespace(r.namespace):
		return nil, false
	case r.service == "":
		return nil, true
	case r.kind == "pod":
		return podTarget(name, r)
	}
	s := d.service(r.namespace, r.service)
	switch {
	case s == nil:
		return nil, false
	case s.Spec.Type == corev1.ServiceTypeExternalName:
		return []target{{alias: s.Spec.ExternalName}}, r.endpoint == "" && r.port == ""
	case s.Spec.ClusterIP == corev1.ClusterIPNone || r.endpoint != "":
		found := endpointTargets(r, d.slices(r.namespace, r.service))
		return found, len(found) > 0
	}
	found := serviceTargets(r, s)
	return found, len(found) > 0
}

// podTarget is the address in a pod's name. With "pods insecure", nobody checks whether there is such a pod.
func podTarget(name string, r request) ([]target, bool) {
	ip, err := netip.ParseAddr(strings.ReplaceAll(r.service, "-", "."))
	if err != nil {
		return nil, false
	}
	return []target{{name: name, address: ip.String()}}, true
}

func serviceTargets(r request, s *corev1.Service) []target {
	var all []target
	for i := range s.Spec.Ports {
		port := &s.Spec.Ports[i]
		if !r.wants(port.Name, port.Protocol) {
			continue
		}
		for _, ip := range s.Spec.ClusterIPs {
			all = append(all, target{name: s.Name + "." + s.Namespace + ".svc", address: ip, port: port.Port})
		}
	}
	return all
}

// endpointTargets are the ready endpoints of a Service, or the one that the request names.
func endpointTargets(r request, parts []*discoveryv1.EndpointSlice) []target {
	var all []target
	for _, slice := range parts {
		ports := slice.Ports
		if len(ports) == 0 { // A headless Service without ports.
			ports = []discoveryv1.EndpointPort{{}}
		}
		for i := range slice.Endpoints {
			e := &slice.Endpoints[i]
			if !api.Deref(e.Conditions.Ready, true) || len(e.Addresses) == 0 || r.endpoint != "" && r.endpoint != hostname(e) {
				continue
			}
			for _, port := range ports {
				if r.wants(api.Deref(port.Name, ""), api.Deref(port.Protocol, corev1.ProtocolTCP)) {
					name := hostname(e) + "." + r.service + "." + r.namespace + ".svc"
					all = append(all, target{name: name, address: e.Addresses[0], port: api.Deref(port.Port, 0)})
				}
			}
		}
	}
	return all
}

// hostname is the endpoint's label in names: pods of a StatefulSet have their own, others their address with dashes.
func hostname(e *discoveryv1.Endpoint) string {
	if name := api.Deref(e.Hostname, ""); name != "" {
		return name
	}
	return strings.ReplaceAll(e.Addresses[0], ".", "-")
}

// wants reports whether the request is about a port: about all unless it names one.
func (r request) wants(name string, protocol corev1.Protocol) bool {
	return (r.port == "" || strings.EqualFold(r.port, name)) && (r.protocol == "" || strings.EqualFold(r.protocol, string(protocol)))
}

// recordsOf returns the records of one type, each once. Clusters have no IPv6 addresses.
func recordsOf(name string, t dns.Type, targets []target) []dns.Record {
	var all []dns.Record
	for _, target := range targets {
		record := dns.Record{Name: name, Type: t, Value: target.address}
		switch {
		case t == dns.SRV && target.port != 0:
			record.Value, record.Port = target.name+"."+dns.ClusterDomain, target.port
		case t != dns.A:
			continue
		}
		if !slices.Contains(all, record) {
			all = append(all, record)
		}
	}
	return all
}
