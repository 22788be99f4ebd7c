package twin

import (
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// firstNodePort begins the API server's default range.
const firstNodePort = 30000

// completeServices gives each Service an IPv4 address and the node ports that it needs. The simulated network has no IPv6.
func (b *builder) completeServices() {
	services := all[*corev1.Service](b, api.Services)
	addresses, ports := map[string]*corev1.Service{}, map[int32]bool{}
	for _, s := range services {
		if ip := ownAddress(s); addresses[ip] == nil {
			addresses[ip] = s
		}
		for _, p := range s.Spec.Ports {
			ports[p.NodePort] = true
		}
		ports[s.Spec.HealthCheckNodePort] = true
	}
	nextAddress, nextPort := netip.AddrFrom4([4]byte{10, 96, 1, 0}), int32(firstNodePort)
	allocatePort := func(port *int32) {
		for ; *port == 0; nextPort++ {
			if !ports[nextPort] {
				*port = nextPort
			}
		}
	}
	for _, s := range services {
		if s.Spec.Type == corev1.ServiceTypeExternalName {
			continue
		}
		ip := ownAddress(s)
		for ip != corev1.ClusterIPNone && (ip == "" || addresses[ip] != s) {
			if nextAddress = nextAddress.Next(); addresses[nextAddress.String()] == nil {
				ip = nextAddress.String()
				addresses[ip] = s
			}
		}
		b.setAddress(s, ip)
		for i := range s.Spec.Ports {
			if s.Spec.Type == corev1.ServiceTypeNodePort || s.Spec.Type == corev1.ServiceTypeLoadBalancer && *s.Spec.AllocateLoadBalancerNodePorts {
				allocatePort(&s.Spec.Ports[i].NodePort)
			}
		}
		if s.Spec.Type == corev1.ServiceTypeLoadBalancer && s.Spec.ExternalTrafficPolicy == corev1.ServiceExternalTrafficPolicyLocal {
			allocatePort(&s.Spec.HealthCheckNodePort)
		}
	}
	for _, slice := range all[*discoveryv1.EndpointSlice](b, api.EndpointSlices) {
		if slice.AddressType == discoveryv1.AddressTypeIPv6 {
			b.remove(slice)
		}
	}
}

// ownAddress returns the IPv4 address of a Service, "None", or "".
func ownAddress(s *corev1.Service) string {
	for _, text := range api.Append(s.Spec.ClusterIPs, s.Spec.ClusterIP) {
		if ip, err := netip.ParseAddr(text); text == corev1.ClusterIPNone || err == nil && ip.Is4() {
			return text
		}
	}
	return ""
}

func (b *builder) setAddress(s *corev1.Service, ip string) {
	s.Spec.ClusterIP, s.Spec.ClusterIPs = ip, []string{ip}
	if ip == corev1.ClusterIPNone && len(s.Spec.Selector) == 0 && len(s.Spec.IPFamilies) > 0 { // Any cluster accepts its families.
		return
	}
	if slices.Contains(s.Spec.IPFamilies, corev1.IPv6Protocol) {
		b.note(withoutIPv6, s)
	}
	s.Spec.IPFamilies = []corev1.IPFamily{corev1.IPv4Protocol}
	if api.Deref(s.Spec.IPFamilyPolicy, "") != corev1.IPFamilyPolicyPreferDualStack {
		s.Spec.IPFamilyPolicy = new(corev1.IPFamilyPolicySingleStack)
	}
}
