package noderoute

import (
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/cloud"
	"github.com/fauxkube/fauxkube/cluster/controller/internal/podranges"
)

// plan is what has to change so that every pod range has its route.
type plan struct {
	remove []cloud.Route
	create []creation
	// judged are the nodes whose condition says whether they have their routes.
	judged []judgement
}

// creation is a route that is missing.
type creation struct {
	node  *corev1.Node
	route cloud.Route
	err   error // the cloud's answer
}

// judgement is about a node with pod ranges or, if the ranges were taken from it, with routes.
type judgement struct {
	node *corev1.Node
	// missing are indices of creations.
	missing []int
}

// planFor compares nodes with routes. cluster is the range of all pods' addresses; other routes are somebody else's.
func planFor(nodes []*corev1.Node, routes []cloud.Route, cluster netip.Prefix) plan {
	var p plan
	wanted, exists, targets := map[cloud.Route]bool{}, map[cloud.Route]bool{}, map[string]bool{}
	for _, r := range routes {
		exists[r], targets[r.Node] = true, true
	}
	for _, node := range nodes {
		if len(node.Spec.PodCIDRs) == 0 && !targets[node.Name] {
			continue // It waits for its range.
		}
		j := judgement{node: node}
		for _, cidr := range node.Spec.PodCIDRs {
			r := cloud.Route{CIDR: cidr, Node: node.Name}
			wanted[r] = true
			if !exists[r] {
				j.missing = append(j.missing, len(p.create))
				p.create = append(p.create, creation{node: node, route: r})
			}
		}
		p.judged = append(p.judged, j)
	}
	for _, r := range routes {
		if !wanted[r] && (isResponsible(r, cluster) || cluster == podranges.Default && isResponsible(r, podranges.Overflow)) {
			p.remove = append(p.remove, r)
		}
	}
	return p
}

// isResponsible reports whether a route begins or ends within the cluster's range.
func isResponsible(r cloud.Route, cluster netip.Prefix) bool {
	to, err := netip.ParsePrefix(r.CIDR)
	return err == nil && (cluster.Contains(to.Masked().Addr()) || cluster.Contains(last(to)))
}

// last is the last address of a range.
func last(p netip.Prefix) netip.Addr {
	address := p.Addr().AsSlice()
	for bit := p.Bits(); bit < 8*len(address); bit++ {
		address[bit/8] |= 0x80 >> (bit % 8)
	}
	a, _ := netip.AddrFromSlice(address)
	return a
}

// hasRoutes reports, once the cloud has answered, whether packets reach all pods of a node.
func (p *plan) hasRoutes(j judgement) bool {
	return len(j.node.Spec.PodCIDRs) > 0 && !slices.ContainsFunc(j.missing, func(i int) bool { return p.create[i].err != nil })
}
