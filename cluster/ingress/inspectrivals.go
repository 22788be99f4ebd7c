package ingress

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// claim stands for the requests that a match of an HTTPRoute asks for on one listener. Of the rules with the same claim, the first rule
// of the oldest route gets all requests.
type claim struct{ listener, host, match string }

// claimant is a rule of a route.
type claimant struct {
	route api.Object
	index int
	rule  routeRule
}

// claimsOf returns the claims of a rule. isolated says that more specific listeners take all its hosts.
func (n *Inspector) claimsOf(o api.Object, spec *routeSpec, r *routeRule) (all []claim, isolated bool) {
	matches := r.Matches
	if len(matches) == 0 {
		matches = []match{{}}
	}
	for _, parent := range spec.ParentRefs {
		home := cmp.Or(parent.Namespace, o.GetNamespace())
		var hosts []listenerHost
		if gateway := n.get(kindGateway, home, parent.Name); gateway != nil && parent.isGateway() {
			listeners, _ := decodeSpec[gatewaySpec](gateway, false) // The inspection of the Gateway reports the error.
			hosts = n.attach(o, spec, parent, &listeners).hosts
		} else {
			for _, host := range intersect("", spec.Hostnames) {
				hosts = append(hosts, listenerHost{listener: fmt.Sprint(parent.Kind, parent.SectionName, parent.Port), host: host})
			}
		}
		for _, h := range hosts {
			if slices.ContainsFunc(h.taken, func(pattern string) bool { return matchesHost(pattern, h.host) }) {
				isolated = true
				continue
			}
			for _, m := range matches {
				if m.Path.Type, m.Path.Value = cmp.Or(m.Path.Type, "PathPrefix"), cmp.Or(m.Path.Value, "/"); m.Path.Type == "PathPrefix" {
					m.Path.Value = strings.TrimSuffix(m.Path.Value, "/")
				}
				all = append(all, claim{api.Key(home, parent.Name) + " " + h.listener, h.host, fmt.Sprint(m)})
			}
		}
	}
	return all, isolated && len(all) == 0
}

// winners returns the rule that gets the requests of each claim.
func (n *Inspector) winners() map[claim]claimant {
	if n.claims != nil {
		return n.claims
	}
	n.claims = map[claim]claimant{}
	for _, o := range n.oldestFirst(kindRoute, strings.Compare) {
		spec, _ := decodeSpec[routeSpec](o, false) // Its own inspection reports the error.
		for at, r := range spec.rules() {
			claims, _ := n.claimsOf(o, &spec, &r)
			for _, c := range claims {
				if _, taken := n.claims[c]; !taken {
					n.claims[c] = claimant{o, at, r}
				}
			}
		}
	}
	return n.claims
}

// checkRivals fails a rule all of whose requests go to rules that do something else with them. If only some do, it adds a note.
func (n *Inspector) checkRivals(own claimant, spec *routeSpec, name string, found *Inspection) {
	claims, isolated := n.claimsOf(own.route, spec, &own.rule)
	var rivals []claimant
	for _, c := range claims {
		w := n.winners()[c]
		if w.route.GetNamespace() != own.route.GetNamespace() || !reflect.DeepEqual(w.rule.BackendRefs, own.rule.BackendRefs) {
			rivals = append(rivals, w)
		}
	}
	switch {
	case isolated:
		found.fail("%s: its hostnames belong to a more specific listener, to which the route is not attached", name)
	case len(rivals) == 0:
	case len(rivals) == len(claims):
		found.fail("%s: rules[%d] of HTTPRoute %s has the same host and match, and gets the requests", name, rivals[0].index, api.KeyOf(rivals[0].route))
	default:
		found.leaveOut("%s: rules[%d] of HTTPRoute %s gets some of its requests, since it has the same host and match", name, rivals[0].index, api.KeyOf(rivals[0].route))
	}
}
