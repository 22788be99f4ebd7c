package rollouts

import (
	"cmp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// The checks of a VirtualService follow rollout/trafficrouting/istio/istio.go.

type virtualService struct{ HTTP, TLS, TCP []istioRoute }

type istioRoute struct {
	Name  string
	Match []portMatch
	Route []struct {
		Destination struct{ Host, Subset string }
	}
}

func (r referrer) checkIstio(t routing) (first *problem) {
	refs := t.Istio.VirtualServices
	if one := t.Istio.VirtualService; one != nil {
		refs = []virtualServiceRef{*one}
	}
	for _, ref := range refs {
		name, namespace := strings.TrimSuffix(ref.Name, ".cluster.local"), r.namespace
		if dot := strings.LastIndex(name, "."); dot >= 0 {
			name, namespace = name[:dot], name[dot+1:]
		}
		first = cmp.Or(first, r.with(virtualServices, namespace, name, func(o api.Object) *problem {
			if p := r.checkVirtualService(t, ref, specOf[virtualService](o)); p != nil {
				return refuse(true, "", "VirtualService %q %s", name, p.text)
			}
			return nil
		}))
	}
	return first
}

func (r referrer) checkVirtualService(t routing, ref virtualServiceRef, v virtualService) *problem {
	http, unknownName := httpRoutes(t, ref.Routes, v.HTTP)
	tls, unknownTLS := portRoutes("tlsRoutes", ref.TLSRoutes, v.TLS)
	tcp, unknownTCP := portRoutes("tcpRoutes", ref.TCPRoutes, v.TCP)
	return cmp.Or(
		refuse(v.HTTP == nil && v.TLS == nil && v.TCP == nil, "", "has no HTTP, TLS or TCP routes"),
		unknownName, unknownTLS, unknownTCP,
		each("", slices.Concat(http, tls, tcp), func(route istioRoute) *problem { return r.checkDestinations(t.Istio, route) }),
	)
}

// httpRoutes returns the routes whose weights the controller would change.
func httpRoutes(t routing, names []string, all []istioRoute) (chosen []istioRoute, first *problem) {
	if all == nil {
		return nil, nil
	}
	for _, name := range names {
		i := slices.IndexFunc(all, func(r istioRoute) bool { return r.Name == name })
		if i < 0 {
			return nil, refuse(true, "", "has no HTTP route %q", name)
		}
		chosen = append(chosen, all[i])
	}
	if len(names) > 0 {
		return chosen, nil
	}
	own := slices.DeleteFunc(slices.Clone(all), func(r istioRoute) bool { return t.manages(r.Name) })
	chosen = slices.DeleteFunc(slices.Clone(all), func(r istioRoute) bool { return len(all) > 1 && r.Name != "" })
	return chosen, refuse(len(own) > 1, "", "has several HTTP routes, so the Rollout must name them in routes")
}

// portRoutes is httpRoutes for TLS and TCP.
func portRoutes(field string, wanted []portMatch, all []istioRoute) (chosen []istioRoute, first *problem) {
	if all == nil || len(wanted) == 0 {
		return all, refuse(len(all) > 1, "", "has several routes of one protocol, so the Rollout must name them in %s", field)
	}
	for _, m := range wanted {
		matching := slices.DeleteFunc(slices.Clone(all), func(r istioRoute) bool { return !m.selects(r) })
		if len(matching) == 0 {
			return nil, refuse(true, "", "has no route that matches %s", field)
		}
		chosen = append(chosen, matching...)
	}
	return chosen, nil
}

// selects reports whether a route has only this port, and the same hosts.
func (m portMatch) selects(r istioRoute) bool {
	var hosts []string
	for _, own := range r.Match {
		if string(own.Port) != string(m.Port) {
			return false
		}
		hosts = append(hosts, own.SNIHosts...)
	}
	set := func(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
	return (len(r.Match) > 0 || m.Port == nil) && slices.Equal(set(hosts), set(m.SNIHosts))
}

// checkDestinations requires a route to lead to both the stable and the new pods.
func (r referrer) checkDestinations(istio *istioRouting, route istioRoute) *problem {
	var hosts, subsets []string
	for _, to := range route.Route {
		host, _, _ := strings.Cut(to.Destination.Host, ".")
		hosts, subsets = append(hosts, host), append(subsets, to.Destination.Subset)
	}
	need := func(have []string, what, name string) *problem {
		return refuse(name == "" || !slices.Contains(have, name), "", "has a route without a destination for the %s %q", what, name)
	}
	if rule := istio.DestinationRule; rule != nil {
		return cmp.Or(need(subsets, "subset", rule.CanarySubsetName), need(subsets, "subset", rule.StableSubsetName))
	}
	c := r.Strategy.Canary
	stable, next := c.StableService, c.CanaryService
	if pair := read[pingPong](c.PingPong); stable+next == "" {
		stable, next = pair.PingService, pair.PongService
	}
	return cmp.Or(need(hosts, "Service", string(next)), need(hosts, "Service", string(stable)))
}
