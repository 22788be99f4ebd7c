package servicelb

import (
	"net/netip"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
)

const (
	// createTime is what a cloud needs for a load balancer. Assumed: a few seconds where only its name is awaited, as on
	// AWS, 40 seconds or so where every part is, as on Google Cloud.
	createTime = 20 * time.Second
	deleteTime = 10 * time.Second
)

var addresses = netip.MustParsePrefix("198.18.0.0/15")

// cloud remembers the addresses that it gave out, since the Services' statuses show them only later.
type cloud struct {
	promised map[types.UID]netip.Addr
	forgets  bool // a planted bug
}

// address returns the Service's address: the one that it has, the one that it asks for, or the lowest that is free.
func (c *cloud) address(s *corev1.Service, all []api.Object) netip.Addr {
	if ip, ok := addressOf(s); ok {
		return ip
	}
	if ip, ok := c.promised[s.UID]; ok {
		return ip
	}
	ip, err := netip.ParseAddr(s.Spec.LoadBalancerIP)
	if err != nil || ip.IsUnspecified() { // kube-vip takes 0.0.0.0 for DHCP.
		ip = c.lowestFree(all)
	}
	c.promised[s.UID] = ip
	return ip
}

func (c *cloud) lowestFree(all []api.Object) netip.Addr {
	taken := make(map[netip.Addr]bool, len(all))
	for _, o := range all {
		if ip, ok := addressOf(o.(*corev1.Service)); ok {
			taken[ip] = true
		}
	}
	for _, ip := range c.promised { //sim:unordered builds a set
		taken[ip] = true
	}
	ip := addresses.Addr().Next()
	for taken[ip] && !c.forgets {
		ip = ip.Next()
	}
	return ip
}

func addressOf(s *corev1.Service) (netip.Addr, bool) {
	for _, ingress := range s.Status.LoadBalancer.Ingress {
		if ip, err := netip.ParseAddr(ingress.IP); err == nil {
			return ip, true
		}
	}
	return netip.Addr{}, false
}
