package ingress

import (
	"cmp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// gateway returns the spec of a Gateway, and whether the controller handles it.
func (b builder) gateway(namespace, name string) (gatewaySpec, bool) {
	o := b.get(kindGateway, namespace, name)
	if o == nil {
		return gatewaySpec{}, false
	}
	spec, err := specOf[gatewaySpec](o)
	return spec, err == nil && slices.Contains(b.classes, spec.GatewayClassName)
}

func (r *reference) isGateway() bool {
	return cmp.Or(r.Group, gatewayGroup) == gatewayGroup && cmp.Or(r.Kind, kindGateway) == kindGateway
}

// attachment is the relation of a route to a Gateway.
type attachment struct {
	parent  reference
	hosts   []listenerHost
	refusal string // the reason if there are no hosts
}

// listenerHost is a host name for which a listener uses a route; see routeMatch.
type listenerHost struct {
	listener, host string
	taken          []string
}

// attachments returns those to the controller's Gateways.
func (b builder) attachments(route api.Object, spec *routeSpec) (all []attachment) {
	for _, parent := range spec.ParentRefs {
		if gateway, handled := b.gateway(cmp.Or(parent.Namespace, route.GetNamespace()), parent.Name); handled && parent.isGateway() {
			all = append(all, b.attach(route, spec, parent, &gateway))
		}
	}
	return all
}

func (b builder) attach(route api.Object, spec *routeSpec, parent reference, gateway *gatewaySpec) attachment {
	a := attachment{parent: parent, refusal: reasonNoParent}
	for i := range gateway.Listeners {
		switch l := &gateway.Listeners[i]; {
		case cmp.Or(parent.SectionName, l.Name) != l.Name, cmp.Or(parent.Port, l.Port) != l.Port, gateway.conflictOf(l) != nil:
		case b.admits(l, cmp.Or(parent.Namespace, route.GetNamespace()), route):
			a.refusal = reasonNoHostname
			for _, host := range intersect(l.Hostname, spec.Hostnames) {
				a.hosts = append(a.hosts, listenerHost{l.Name, host, gateway.moreSpecific(l)})
			}
		case a.refusal == reasonNoParent:
			a.refusal = reasonNotAllowed
		}
	}
	if len(a.hosts) > 0 {
		a.refusal = ""
	}
	return a
}

// conflictOf returns another listener that a connection could also belong to, or nil. Neither of the two is accepted (GatewaySpec.Listeners).
func (g *gatewaySpec) conflictOf(l *listener) *listener {
	for i := range g.Listeners {
		other := &g.Listeners[i]
		protocols := []string{l.Protocol, other.Protocol}
		overTCP := slices.Contains(protocols, "TCP") && !slices.Contains(protocols, "UDP")
		if other != l && other.Port == l.Port && (overTCP || other.Protocol == l.Protocol && other.Hostname == l.Hostname) {
			return other
		}
	}
	return nil
}

// moreSpecific returns the host names of the listeners that take precedence over one: a request belongs to one listener only.
func (g *gatewaySpec) moreSpecific(l *listener) (hosts []string) {
	for i := range g.Listeners {
		if other := &g.Listeners[i]; other.Port == l.Port && hostRank(other.Hostname) > hostRank(l.Hostname) && g.conflictOf(other) == nil {
			hosts = append(hosts, other.Hostname)
		}
	}
	return hosts
}

// carries reports whether the protocol of a listener suits a kind of route. Protocols of implementations are assumed to.
func (l *listener) carries(kind string) bool {
	switch l.Protocol {
	case "HTTP", "HTTPS":
		return kind == kindRoute || kind == kindGRPCRoute
	case "TLS":
		return kind == kindTLSRoute || kind == kindTCPRoute
	case "TCP":
		return kind == kindTCPRoute
	case "UDP":
		return kind == kindUDPRoute
	}
	return true
}

// admits reports whether a listener of a Gateway in the namespace home accepts a route.
func (b builder) admits(l *listener, home string, route api.Object) bool {
	kind := api.ResourceOf(route).Kind
	names := func(r reference) bool { return r.Kind == kind && cmp.Or(r.Group, gatewayGroup) == gatewayGroup }
	allowed := &l.AllowedRoutes
	return l.carries(kind) && (len(allowed.Kinds) == 0 || slices.ContainsFunc(allowed.Kinds, names)) &&
		b.allows(allowed.Namespaces, home, route.GetNamespace())
}

// allows reports whether an object in the namespace home accepts those of another namespace. By default it accepts those of its own.
func (b builder) allows(allowed allowedNamespaces, home, namespace string) bool {
	if allowed.From != "Selector" {
		return allowed.From == "All" || home == namespace
	}
	selector, err := metav1.LabelSelectorAsSelector(allowed.Selector)
	o := b.get(api.Namespaces.Kind, "", namespace)
	return err == nil && o != nil && selector.Matches(labels.Set(o.GetLabels()))
}

// intersect returns the host names that both a listener and a route accept.
func intersect(listener string, route []string) (both []string) {
	if len(route) == 0 {
		return []string{listener}
	}
	for _, host := range route {
		if matchesHost(listener, host) {
			both = append(both, host)
		} else if matchesHost(host, listener) {
			both = append(both, listener)
		}
	}
	return both
}
