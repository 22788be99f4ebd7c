package registry

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// The ranges from which cluster IPs and node ports are allocated: kubeadm's default --service-cluster-ip-range, which
// the recordings also use, and the API server's default --service-node-port-range.
const (
	serviceNetwork   = 10<<24 | 96<<16
	serviceNetBits   = 12
	firstNodePort    = 30000
	nodePorts        = 2768
	allocateAttempts = 64
	// staticShare is the number of addresses at the start of the range that are allocated only when the rest is full.
	// This avoids conflicts with addresses chosen by users (services/ipallocator: min(max(16, size/16), 256)).
	staticShare = 256
)

// allocateService allocates a service's cluster IP and node ports and sets its IP family fields. The server's cache may
// not contain the latest allocations; see addresses.go in package apiserver for how conflicts are resolved.
func allocateService(ctx *Context, obj, old api.Object) field.ErrorList {
	s := obj.(*corev1.Service)
	if s.Spec.Type == corev1.ServiceTypeExternalName {
		s.Spec.ClusterIP, s.Spec.ClusterIPs, s.Spec.IPFamilies, s.Spec.IPFamilyPolicy = "", nil, nil, nil
		return nil
	}
	if s.Spec.ClusterIP == "" && len(s.Spec.ClusterIPs) > 0 {
		s.Spec.ClusterIP = s.Spec.ClusterIPs[0]
	} else if s.Spec.ClusterIP != "" && len(s.Spec.ClusterIPs) == 0 {
		s.Spec.ClusterIPs = []string{s.Spec.ClusterIP}
	}
	if errs := checkFamilies(s); len(errs) > 0 {
		return errs
	}
	if old != nil && allAllocated(s, old.(*corev1.Service)) {
		return nil
	}
	taken := serviceUse{allServices{ctx.Lookup}, s.UID, map[int32]bool{}}
	if indexed, ok := ctx.Lookup.(AllocationLookup); ok {
		taken.AllocationLookup = indexed
	}
	errs := allocateAddress(ctx, s, old, taken)
	defaultFamilies(s)
	if needsHealthCheck(s) {
		errs = append(errs, allocateHealthCheck(ctx, s, taken)...)
	}
	if needsNodePort(s) {
		return append(errs, allocatePorts(ctx, s, taken)...)
	}
	if old != nil && needsNodePort(old.(*corev1.Service)) {
		for i := range s.Spec.Ports {
			s.Spec.Ports[i].NodePort = 0
		}
	}
	return errs
}

// allAllocated reports whether an update keeps all addresses and ports, as most updates do.
func allAllocated(s, old *corev1.Service) bool {
	if s.Spec.Type != old.Spec.Type || s.Spec.ClusterIP == "" || s.Spec.ClusterIP != old.Spec.ClusterIP || len(s.Spec.ClusterIPs) == 0 ||
		len(s.Spec.IPFamilies) == 0 || s.Spec.IPFamilyPolicy == nil {
		return false
	}
	if port := s.Spec.HealthCheckNodePort; needsHealthCheck(s) && (port == 0 || port != old.Spec.HealthCheckNodePort) {
		return false
	}
	if !needsNodePort(s) {
		return true
	}
	for _, p := range s.Spec.Ports {
		if p.NodePort == 0 {
			return false
		}
	}
	return sameNodePorts(s, old)
}

// serviceUse says which addresses and ports other services use.
type serviceUse struct {
	AllocationLookup
	service types.UID
	// own are ports that were allocated for another purpose of this service.
	own map[int32]bool
}

func (u serviceUse) address(ip string) bool { return u.AddressInUse(ip, u.service) }

func (u serviceUse) port(port int32) bool { return u.own[port] || u.NodePortInUse(port, u.service) }

// AllocationLookup is implemented by a Lookup that need not visit all services to say whether any but one uses a cluster IP or a node port.
type AllocationLookup interface {
	AddressInUse(ip string, except types.UID) bool
	NodePortInUse(port int32, except types.UID) bool
}

// allServices is the AllocationLookup for any other Lookup.
type allServices struct{ Lookup }

func (l allServices) AddressInUse(ip string, except types.UID) bool {
	return l.contains(except, func(s *corev1.ServiceSpec) bool { return slices.Contains(s.ClusterIPs, ip) })
}

func (l allServices) NodePortInUse(port int32, except types.UID) bool {
	return l.contains(except, func(s *corev1.ServiceSpec) bool {
		return s.HealthCheckNodePort == port || slices.ContainsFunc(s.Ports, func(p corev1.ServicePort) bool { return p.NodePort == port })
	})
}

func (l allServices) contains(except types.UID, uses func(*corev1.ServiceSpec) bool) (found bool) {
	l.Each(api.Services, "", func(o api.Object) bool {
		found = found || o.GetUID() != except && uses(&o.(*corev1.Service).Spec)
		return !found
	})
	return found
}

func allocateAddress(ctx *Context, s *corev1.Service, old api.Object, taken serviceUse) field.ErrorList {
	switch {
	case s.Spec.ClusterIP == corev1.ClusterIPNone:
	case s.Spec.ClusterIP == "":
		s.Spec.ClusterIP = drawAddress(ctx, taken)
	case old != nil && s.Spec.ClusterIP == old.(*corev1.Service).Spec.ClusterIP: // It may come from a cluster with another range.
	default:
		if errs := checkAddress(s.Spec.ClusterIP, taken); len(errs) > 0 {
			return errs
		}
	}
	if len(s.Spec.ClusterIPs) == 0 {
		s.Spec.ClusterIPs = []string{s.Spec.ClusterIP}
	}
	return nil
}

func drawAddress(ctx *Context, taken serviceUse) string {
	const size = 1 << (32 - serviceNetBits)
	for range allocateAttempts {
		n := staticShare + ctx.Random()%(size-staticShare-1)
		if ip := addressAt(uint32(n)); !taken.address(ip) {
			return ip
		}
	}
	for n := uint32(1); n < size-1; n++ {
		if ip := addressAt(n); !taken.address(ip) {
			return ip
		}
	}
	return ""
}

func addressAt(n uint32) string {
	a := serviceNetwork + n
	return netip.AddrFrom4([4]byte{byte(a >> 24), byte(a >> 16), byte(a >> 8), byte(a)}).String()
}

func checkAddress(ip string, taken serviceUse) field.ErrorList {
	path := field.NewPath("spec", "clusterIPs").Index(0)
	addr, err := netip.ParseAddr(ip)
	if err != nil {
		return field.ErrorList{field.Invalid(path, ip, "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)")}
	}
	network := netip.PrefixFrom(netip.AddrFrom4([4]byte{serviceNetwork >> 24, serviceNetwork >> 16 & 0xff, 0, 0}), serviceNetBits)
	fail := func(why string) field.ErrorList {
		return field.ErrorList{field.Invalid(path, []string{ip}, "failed to allocate IP "+ip+": "+why)}
	}
	switch {
	case addr.Is4() && !network.Contains(addr):
		return fail(fmt.Sprintf("the provided IP (%s) is not in the valid range. The range of valid IPs is %s", ip, network))
	case taken.address(ip):
		return fail("provided IP is already allocated")
	}
	return nil
}

func allocatePorts(ctx *Context, s *corev1.Service, taken serviceUse) field.ErrorList {
	var errs field.ErrorList
	mine := make(map[int32]corev1.Protocol)
	for i := range s.Spec.Ports {
		p := &s.Spec.Ports[i]
		path := field.NewPath("spec", "ports").Index(i).Child("nodePort")
		switch {
		case p.NodePort == 0:
			p.NodePort = drawPort(ctx, taken, mine)
		case p.NodePort < firstNodePort || p.NodePort >= firstNodePort+nodePorts:
			errs = append(errs, field.Invalid(path, p.NodePort, fmt.Sprintf("provided port is not in the valid range. The range of valid ports is %d-%d",
				firstNodePort, firstNodePort+nodePorts-1)))
		case taken.port(p.NodePort):
			errs = append(errs, field.Invalid(path, p.NodePort, "provided port is already allocated"))
		}
		mine[p.NodePort] = p.Protocol
	}
	return errs
}

// allocateHealthCheck allocates the port at which load balancers ask a node whether it has endpoints.
func allocateHealthCheck(ctx *Context, s *corev1.Service, taken serviceUse) field.ErrorList {
	mine := make(map[int32]corev1.Protocol)
	for _, p := range s.Spec.Ports {
		mine[p.NodePort] = p.Protocol
	}
	port := &s.Spec.HealthCheckNodePort
	if *port == 0 {
		*port = drawPort(ctx, taken, mine)
	}
	if taken.port(*port) {
		return field.ErrorList{field.Invalid(specPath.Child("healthCheckNodePort"), *port, "provided port is already allocated")}
	}
	taken.own[*port] = true
	return nil
}

func drawPort(ctx *Context, taken serviceUse, mine map[int32]corev1.Protocol) int32 {
	for offset, start := uint64(0), ctx.Random()%nodePorts; offset < nodePorts; offset++ {
		port := int32(firstNodePort + (start+offset)%nodePorts)
		if _, used := mine[port]; !used && !taken.port(port) {
			return port
		}
	}
	return 0
}
