package kubeproxy

import (
	"net/netip"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// Endpoint is an endpoint of a service port.
type Endpoint struct {
	IP   string
	Port int32
	Node string
	Zone string

	Ready       bool
	Serving     bool
	Terminating bool
	// ForZones and ForNodes are the topology hints of the endpoint.
	ForZones, ForNodes []string
}

// Port contains everything that determines the endpoint for connections to a service port. It is immutable.
type Port struct {
	Service   string // namespace/name
	Name      string
	Protocol  corev1.Protocol
	Endpoints []Endpoint // sorted by address, then port

	InternalLocal bool // internalTrafficPolicy: Local
	ExternalLocal bool // externalTrafficPolicy: Local
	// Affinity is the timeout of session affinity; 0 disables it.
	Affinity time.Duration
}

// Table contains the rules for all services. It is immutable and shared by all proxies that have seen the same objects.
type Table struct {
	addresses map[address]*Port // cluster, external and load-balancer addresses
	nodePorts map[nodePort]*Port
	external  map[address]bool // whether the address is for traffic from outside the cluster
	// sources are the clients that may use an address of a load balancer, if not all may.
	sources map[address][]netip.Prefix
	// healthChecks are the ports of the Services that have a healthCheckNodePort, by its number.
	healthChecks map[int32][]*Port
}

type address struct {
	ip       string
	port     int32
	protocol corev1.Protocol
}

type nodePort struct {
	port     int32
	protocol corev1.Protocol
}

// ServiceAt returns the namespace/name of a Service that has an address, whatever its ports are; "" if there is none.
// The table may be nil, as it is after a reboot until the proxy has written its rules.
func (t *Table) ServiceAt(ip string) (service string) {
	if t == nil {
		return ""
	}
	for a, port := range t.addresses { //sim:unordered it takes the greatest
		if a.ip == ip {
			service = max(service, port.Service)
		}
	}
	return service
}

// Ports returns the number of rules.
func (t *Table) Ports() int { return len(t.addresses) + len(t.nodePorts) }

// NewTable builds a table. slicesOf returns a service's slices sorted by name.
func NewTable(services []*corev1.Service, slicesOf func(*corev1.Service) []*discoveryv1.EndpointSlice) *Table {
	t := &Table{
		addresses: map[address]*Port{}, nodePorts: map[nodePort]*Port{}, external: map[address]bool{}, sources: map[address][]netip.Prefix{},
		healthChecks: map[int32][]*Port{},
	}
	for _, s := range services {
		if !proxied(s) {
			continue
		}
		parts := slicesOf(s)
		for i := range s.Spec.Ports {
			t.add(s, &s.Spec.Ports[i], parts)
		}
	}
	return t
}

// proxied reports whether a service has a virtual address.
func proxied(s *corev1.Service) bool {
	return s.Spec.Type != corev1.ServiceTypeExternalName && s.Spec.ClusterIP != "" && s.Spec.ClusterIP != corev1.ClusterIPNone
}

func (t *Table) add(s *corev1.Service, port *corev1.ServicePort, parts []*discoveryv1.EndpointSlice) {
	p := &Port{Service: api.KeyOf(s), Name: port.Name, Protocol: port.Protocol, Endpoints: endpoints(port, parts)}
	p.InternalLocal = s.Spec.InternalTrafficPolicy != nil && *s.Spec.InternalTrafficPolicy == corev1.ServiceInternalTrafficPolicyLocal
	p.ExternalLocal = s.Spec.ExternalTrafficPolicy == corev1.ServiceExternalTrafficPolicyLocal
	if s.Spec.SessionAffinity == corev1.ServiceAffinityClientIP {
		p.Affinity = affinityTimeout
		if c := s.Spec.SessionAffinityConfig; c != nil && c.ClientIP != nil && c.ClientIP.TimeoutSeconds != nil {
			p.Affinity = time.Duration(*c.ClientIP.TimeoutSeconds) * time.Second
		}
	}
	ips := s.Spec.ClusterIPs
	if len(ips) == 0 {
		ips = []string{s.Spec.ClusterIP}
	}
	for _, ip := range ips {
		t.addresses[address{ip, port.Port, port.Protocol}] = p
	}
	outside := slices.Clone(s.Spec.ExternalIPs)
	ranges := SourceRanges(s)
	for _, ingress := range s.Status.LoadBalancer.Ingress {
		if api.Deref(ingress.IPMode, corev1.LoadBalancerIPModeVIP) != corev1.LoadBalancerIPModeVIP {
			continue
		}
		outside = append(outside, ingress.IP)
		if len(ranges) > 0 {
			t.sources[address{ingress.IP, port.Port, port.Protocol}] = ranges
		}
	}
	for _, ip := range outside {
		a := address{ip, port.Port, port.Protocol}
		t.addresses[a], t.external[a] = p, true
	}
	if check := s.Spec.HealthCheckNodePort; check != 0 {
		t.healthChecks[check] = append(t.healthChecks[check], p)
	}
	if port.NodePort != 0 {
		t.nodePorts[nodePort{port.NodePort, port.Protocol}] = p
	}
}

// SourceRanges returns the addresses whose connections the load balancer of a Service accepts; none means all.
func SourceRanges(s *corev1.Service) (ranges []netip.Prefix) {
	for _, text := range s.Spec.LoadBalancerSourceRanges {
		if r, err := api.ParseRange(strings.TrimSpace(text)); err == nil { // The API server has checked them.
			ranges = append(ranges, r.Masked())
		}
	}
	return ranges
}

// Accepts reports whether source ranges, if there are any, include a client.
func Accepts(ranges []netip.Prefix, client string) bool {
	if len(ranges) == 0 {
		return true
	}
	ip, err := netip.ParseAddr(client)
	return err == nil && slices.ContainsFunc(ranges, func(r netip.Prefix) bool { return r.Contains(ip) })
}

// affinityTimeout is the default of sessionAffinityConfig.clientIP.timeoutSeconds.
const affinityTimeout = 10800 * time.Second

// endpoints returns the endpoints of a service port. If an address is in several slices, which can happen temporarily
// when it moves, the last one in which it is not terminating takes precedence.
func endpoints(port *corev1.ServicePort, parts []*discoveryv1.EndpointSlice) []Endpoint {
	var out []Endpoint
	places := map[address]int{}
	for _, slice := range parts {
		number := portNumber(port, slice)
		if number == 0 || slice.AddressType != discoveryv1.AddressTypeIPv4 {
			continue
		}
		for i := range slice.Endpoints {
			e := endpoint(&slice.Endpoints[i], number)
			to := address{ip: e.IP, port: e.Port}
			if at, known := places[to]; !known {
				places[to] = len(out)
				out = append(out, e)
			} else if !e.Terminating {
				out[at] = e
			}
		}
	}
	slices.SortFunc(out, func(a, b Endpoint) int {
		if c := strings.Compare(a.IP, b.IP); c != 0 {
			return c
		}
		return int(a.Port - b.Port)
	})
	return out
}

// portNumber returns the port of a slice with the same name as the service port.
func portNumber(port *corev1.ServicePort, slice *discoveryv1.EndpointSlice) int32 {
	for _, p := range slice.Ports {
		if p.Port != nil && api.Deref(p.Name, "") == port.Name && api.Deref(p.Protocol, corev1.ProtocolTCP) == port.Protocol {
			return *p.Port
		}
	}
	return 0
}

func endpoint(e *discoveryv1.Endpoint, port int32) Endpoint {
	out := Endpoint{
		Port: port, Node: api.Deref(e.NodeName, ""), Zone: api.Deref(e.Zone, ""),
		Ready: api.Deref(e.Conditions.Ready, true), Terminating: api.Deref(e.Conditions.Terminating, false),
	}
	out.Serving = api.Deref(e.Conditions.Serving, true)
	if len(e.Addresses) > 0 {
		out.IP = e.Addresses[0]
	}
	if e.Hints != nil {
		for _, z := range e.Hints.ForZones {
			out.ForZones = append(out.ForZones, z.Name)
		}
		for _, n := range e.Hints.ForNodes {
			out.ForNodes = append(out.ForNodes, n.Name)
		}
	}
	return out
}

// fingerprint identifies a set of object versions. It is a sum of hashes, so that it can be updated in constant time.
type fingerprint struct {
	sum   uint64
	count int
}

func (f *fingerprint) add(o api.Object) {
	f.sum += versionHash(o)
	f.count++
}

func (f *fingerprint) remove(o api.Object) {
	f.sum -= versionHash(o)
	f.count--
}

func versionHash(o api.Object) uint64 {
	return sim.Mix(sim.HashString(string(o.GetUID())), api.ParseRV(o.GetResourceVersion())+1)
}

// recent is the number of tables in the cache. All proxies are usually within this number of versions.
const recent = 32

// tables is a simulation's cache of tables.
type tables struct {
	byState map[fingerprint]*Table
	order   []fingerprint
}

func (c *tables) get(f fingerprint, build func() *Table) *Table {
	if t := c.byState[f]; t != nil {
		return t
	}
	t := build()
	c.byState[f] = t
	if c.order = append(c.order, f); len(c.order) > recent {
		delete(c.byState, c.order[0])
		c.order = slices.Delete(c.order, 0, 1)
	}
	return t
}
