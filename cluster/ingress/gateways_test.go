package ingress

import (
	"strings"
	"testing"
	"time"
)

func TestWhereRoutesSendRequests(t *testing.T) {
	open := gatewayOf("")
	route := func(spec string) string { return gatewayObject(kindRoute, "r", spec) }
	backends := func(refs string) string {
		return route("parentRefs: [{name: g}], rules: [{backendRefs: [" + refs + "]}]")
	}
	inOther := func(text string) string {
		return strings.Replace(text, "metadata: {", "metadata: {namespace: other, ", 1)
	}
	foreign := inOther(route("parentRefs: [{name: g, namespace: default}], rules: [{backendRefs: [{name: a, port: 80}]}]"))
	grant := func(to string) string {
		return inOther(gatewayObject(kindGrant, "x", "from: [{group: "+gatewayGroup+", kind: HTTPRoute, namespace: default}], to: [{kind: Service, "+to+"}]"))
	}
	const remote = "{name: a, namespace: other, port: 80}"
	checkRouting(t, []routingCase{
		{"exact paths, then longer ones", []string{open, routeOf("r", "", "> a", "path: {value: /x} > b", "path: {type: Exact, value: /x} > c")}, "h/=a h/x=c h/x/=b h/xy=a"},
		{"the last slash of a prefix is ignored", []string{open, routeOf("r", "", "path: {value: /x} > a", "path: {value: /x/} > b", "path: {value: /y/} > c")}, "h/x/z=a h/y=c"},
		{"a method takes precedence", []string{open, routeOf("r", "", "> a", "method: POST > c", "method: GET > b")}, "h/=b"},
		{"requests have no headers", []string{open, routeOf("r", "", "headers: [{name: x, value: z}] > b", "> a")}, "h/=a"},
		{"the first rule wins", []string{open, routeOf("r", "", "> a", "> b")}, "h/=a"},
		{"the older route wins", []string{open, routeOf("x@2", "", "> a"), routeOf("z@1", "", "> b")}, "h/=b"},
		{"then the first name", []string{open, routeOf("z", "", "> a"), routeOf("x", "", "> b")}, "h/=b"},
		{
			"the more specific host wins", []string{open, routeOf("q", "'*.d'", "path: {value: /p} > a"), routeOf("r", "'*.x.d'", "> b"), routeOf("s", "w.x.d", "> c")},
			"w.x.d/p=c v.x.d/p=b u.v.d/p=a d/p=404",
		},

		{"hosts are limited by the listener", []string{gatewayOf("hostname: '*.d'"), routeOf("r", "x.d, x.e", "> a")}, "x.d/=a x.e/=404"},
		{
			"a request belongs to the most specific listener",
			[]string{gatewayOf("hostname: '*.d'", "hostname: x.d"), route("parentRefs: [{name: g, sectionName: l0}], rules: [{backendRefs: [{name: a, port: 80}]}]")},
			"w.d/=a x.d/=404",
		},
		{"listeners in conflict are not accepted", []string{gatewayOf("hostname: x", "hostname: x", "hostname: z"), routeOf("r", "", "> a")}, "x/=404 z/=a"},
		{"another port", []string{open, route("parentRefs: [{name: g, port: 443}], rules: [{backendRefs: [{name: a, port: 80}]}]")}, "h/=404"},
		{"another kind", []string{gatewayOf("allowedRoutes: {kinds: [{kind: GRPCRoute}]}"), routeOf("r", "", "> a")}, "h/=404"},
		{"another namespace", []string{open, foreign}, "h/=404"},
		{"all namespaces", []string{gatewayOf("allowedRoutes: {namespaces: {from: All}}"), foreign}, "h/=other/a"},
		{"selected namespaces", []string{gatewayOf("allowedRoutes: {namespaces: {from: Selector, selector: {matchLabels: {team: other}}}}"), foreign, routeOf("a", "", "> b")}, "h/=other/a"},

		{"weights", []string{open, backends("{name: a, port: 80}, {name: c, port: 80, weight: 0}, {name: b, port: 80}")}, "h/=a|b"},
		{"an invalid backend keeps its share", []string{open, backends("{name: a, port: 80}, {name: a, port: 8080}")}, "h/=a|500"},
		{"so does one without endpoints", []string{open, backends("{name: empty, port: 80}, {name: a, port: 80}")}, "h/=503|a"},
		{"the default rule has no backend", []string{open, route("parentRefs: [{name: g}]")}, "h/=500"},
		{"no grant", []string{open, backends(remote)}, "h/=500"},
		{"a grant", []string{open, backends(remote), grant("group: ''")}, "h/=other/a"},
		{"a grant for something else", []string{open, backends(remote), grant("name: b"), grant("group: x")}, "h/=500"},
	})
}

func TestTimeOutsOfRoutes(t *testing.T) {
	for timeouts, want := range map[string]time.Duration{
		"": time.Minute, "request: 2m": 2 * time.Minute, "request: 9s, backendRequest: 2s": 2 * time.Second, "request: 9s, backendRequest: 0s": 9 * time.Second, "request: 0s": noTimeout,
	} {
		s := newStore(t, gatewayOf(""), gatewayObject(kindRoute, "r", "parentRefs: [{name: g}], rules: [{timeouts: {"+timeouts+"}}]"))
		if got := s.table().find("h", "/").timeout; got != want {
			t.Errorf("%q: %v, want %v", timeouts, got, want)
		}
	}
}
