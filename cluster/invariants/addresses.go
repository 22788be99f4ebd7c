package invariants

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// unique maps values that must be unique to their owners.
type unique map[string]string

// take assigns a value to an owner. If it already belongs to another one, it returns that owner.
func (u unique) take(value, owner string) (other string, taken bool) {
	other, taken = u[value]
	u[value] = owner
	return other, taken && other != owner
}

// release removes the assignment of a value to its owner.
func (u unique) release(value, owner string) {
	if u[value] == owner {
		delete(u, value)
	}
}

// checkPodRanges checks that each node has its own pod CIDR. Exception: a new leader of the controller managers may
// assign a range that its predecessor has just assigned to another node.
func checkPodRanges(c *Checker, broken report) {
	ranges, assigned := unique{}, map[string]sim.Time{} // when nodes got their ranges
	paused := c.pausedBy(c.unsteady(&c.managers, steadyAfter))
	on(c, api.Nodes, func(old, new *corev1.Node) {
		if old != nil && new != nil && api.Shared(old.Spec.PodCIDRs, new.Spec.PodCIDRs) {
			return
		}
		if old != nil {
			for _, r := range old.Spec.PodCIDRs {
				ranges.release(r, old.Name)
			}
		}
		if new == nil {
			delete(assigned, old.Name)
			return
		}
		assigned[new.Name] = c.now
		for _, r := range new.Spec.PodCIDRs {
			if other, taken := ranges.take(r, new.Name); taken && (!paused() || c.managers.predates(assigned[other])) {
				broken(new, "its pod CIDR %s also belongs to node %s", r, other)
			}
		}
	})
}

// checkServiceAddresses checks that Services do not share addresses or node ports. Exception: users can request a
// shared load-balancer address (loadBalancerIP). A Service keeps that address when its request is removed.
func checkServiceAddresses(c *Checker, broken report) {
	addresses := unique{}
	requested := map[string]bool{} // the Services whose load balancers have got their addresses on request
	on(c, api.Services, func(old, new *corev1.Service) {
		if new == nil {
			delete(requested, api.KeyOf(old))
		} else if new.Spec.LoadBalancerIP != "" {
			requested[api.KeyOf(new)] = true
		} else if new.Spec.Type != corev1.ServiceTypeLoadBalancer && len(new.Status.LoadBalancer.Ingress) == 0 {
			delete(requested, api.KeyOf(new))
		}
		if old != nil && new != nil && api.Shared(old.Spec.ClusterIPs, new.Spec.ClusterIPs) && api.Shared(old.Spec.Ports, new.Spec.Ports) &&
			api.Shared(old.Status.LoadBalancer.Ingress, new.Status.LoadBalancer.Ingress) {
			return
		}
		for _, a := range addressesOf(old, false) {
			addresses.release(a, api.KeyOf(old))
		}
		for _, a := range addressesOf(new, new != nil && requested[api.KeyOf(new)]) {
			if other, taken := addresses.take(a, api.KeyOf(new)); taken {
				broken(new, "its %s also belongs to service %s", a, other)
			}
		}
	})
}

func addressesOf(s *corev1.Service, hasRequested bool) (all []string) {
	if s == nil {
		return nil
	}
	for _, ip := range s.Spec.ClusterIPs {
		if ip != corev1.ClusterIPNone {
			all = append(all, "cluster address "+ip)
		}
	}
	for i := range s.Spec.Ports {
		if port := s.Spec.Ports[i].NodePort; port != 0 {
			all = append(all, fmt.Sprintf("node port %d", port))
		}
	}
	if !hasRequested {
		for _, ingress := range s.Status.LoadBalancer.Ingress {
			all = append(all, "load balancer's address "+ingress.IP)
		}
	}
	return all
}
