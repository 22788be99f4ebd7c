package ingress

import (
	"strings"
	"testing"
)

// The first object of each case is inspected.
func TestWhatInspectionsFind(t *testing.T) {
	class := func(name, text string) string {
		return strings.Replace(text, "ingressClassName: nginx", "ingressClassName: "+name, 1)
	}
	route := func(kind, rule string) string {
		return gatewayObject(kind, "r", "parentRefs: [{name: g}], rules: [{"+rule+"}]")
	}
	for _, c := range []struct {
		objects            []string
		paths              int
		problem, unchecked string
	}{
		{[]string{ingressOf("i", "", "default a", "h/p Prefix b:8080")}, 2, "", ""},
		{[]string{ingressOf("i", "", "h/p Prefix wbe")}, 0, "h/p: the backend Service default/wbe does not exist; the namespace has a, b, c, empty", ""},
		{[]string{class("traefik", ingressOf("i", "", "h/ Prefix a:8080"))}, 0, "has no TCP port 8080; it has http 80/TCP", "the class traefik is not simulated"},
		{[]string{class("null", ingressOf("i", "", "h/ Prefix a"))}, 1, "", "it has no class"},
		{[]string{ingressOf("i", "limit-rps=5", "h/ Prefix a")}, 1, "", "limit-rps"},
		{[]string{ingressOf("i", "auth-type=basic auth-secret=s", "h/ Prefix a")}, 1, `auth-secret "s" does not exist`, "auth-type"},
		{[]string{ingressOf("i", "auth-type=basic auth-secret=default/s", "h/ Prefix a"), "{apiVersion: v1, kind: Secret, metadata: {name: s}}"}, 1, "", "auth-type"},
		{[]string{class("alb, tls: [{secretName: s}]", ingressOf("i", "", "h/ Prefix a"))}, 1, "", "no manifest has the Secret default/s"},
		{[]string{ingressOf("i", "server-snippet=x", "h/ Prefix a")}, 1, "", "rejects an Ingress with the annotation server-snippet"},
		{[]string{ingressOf("i", "", "h/p Prefix a"), ingressOf("j", "", "h/p Exact b")}, 1, "", "default/j also has h/p"},
		{[]string{ingressOf("i", "use-regex=true", "h/(?!x) ImplementationSpecific a")}, 1, "", "regular expression"},
		{[]string{ingressOf("i", "use-regex=true", "h/(.*) Prefix a")}, 1, "", "admission webhook"},
		{[]string{ingressOf("i", "permanent-redirect=https://x", "h/ Prefix unused")}, 0, "", "redirects all requests"},
		{[]string{ingressOf("i@2", "", "h/ Prefix a"), ingressOf("j@1", "", "h/ Prefix b")}, 1, "Ingress default/j has this host and path", ""},
		{[]string{ingressOf("i", "canary=true", "h/x Prefix b"), ingressOf("j", "", "h/ Prefix a")}, 1, "it is a canary", ""},
		{[]string{ingressOf("i", "canary=true", "h/ Prefix b"), ingressOf("j", "", "h/ Prefix a")}, 1, "", ""},
		{[]string{`{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: i, annotations: {alb.ingress.kubernetes.io/actions.redirect: "{}"}},
			spec: {ingressClassName: alb, defaultBackend: {service: {name: redirect, port: {name: use-annotation}}}}}`}, 0, "", "is an action"},

		{[]string{routeOf("r", "", "> a"), gatewayOf("")}, 1, "", ""},
		{[]string{routeOf("r", "", "> a")}, 1, "", "no manifest has its Gateway default/g"},
		{[]string{routeOf("r", "", "> a"), gatewayObject(kindGateway, "edge", "")}, 1, "no route names default/edge", ""},
		{[]string{routeOf("r", "x", "> a"), gatewayOf("hostname: z")}, 1, reasonNoHostname, ""},
		{[]string{route(kindRoute, "backendRef: [{name: a, port: 80}]"), gatewayOf("")}, 0, "no backend with a weight", `unknown field "backendRef"`},
		{[]string{route(kindRoute, "filters: [{type: RequestRedirect, requestRedirect: {scheme: https}}]"), gatewayOf("")}, 0, "", "the filter RequestRedirect is not simulated"},
		{[]string{route(kindRoute, "backendRefs: [{name: a, namespace: other, port: 80}]"), gatewayOf("")}, 0, "no ReferenceGrant in namespace other", ""},
		{[]string{route(kindRoute, "backendRefs: [{name: x, group: x.test, kind: Bucket}]"), gatewayOf("")}, 0, "", "not a Service"},
		{[]string{route(kindGRPCRoute, "matches: [{method: {service: s}}], backendRefs: [{name: a, port: 80}]"), gatewayOf("")}, 1, "", "the kind GRPCRoute"},
		{[]string{route(kindTCPRoute, "backendRefs: [{name: a, port: 80}]"), gatewayOf("")}, 1, reasonNotAllowed, "the kind TCPRoute"},
		{[]string{route(kindUDPRoute, "backendRefs: [{name: a, port: 80}]")}, 0, "has no UDP port 80", "the kind UDPRoute"},
		{[]string{routeOf("r", "x", "> a"), routeOf("q", "x", "path: {value: /} > b"), gatewayOf("")}, 1, "HTTPRoute default/q has the same host and match", ""},
		{[]string{routeOf("r", "x", "> a"), routeOf("q", "x", "> b")}, 1, "HTTPRoute default/q has the same", "no manifest has its Gateway"},
		{[]string{routeOf("q", "x", "> a"), routeOf("r", "x", "> b"), gatewayOf("")}, 1, "", ""},
		{[]string{routeOf("r", "x, z", "> a"), routeOf("q", "x", "> b"), gatewayOf("")}, 1, "", "gets some of its requests"},
		{[]string{routeOf("r", "", "> a", "headers: [{name: h, value: v}] > b"), gatewayOf("")}, 2, "", ""},
		{[]string{strings.Replace(routeOf("r", "x", "> a"), "name: g", "name: g, sectionName: l0", 1), gatewayOf("", "hostname: x")}, 1, "a more specific listener", ""},
		{[]string{routeOf("r", "", "path: {value: api} > a"), gatewayOf("")}, 1, `rejects the path "api"`, ""},
		{[]string{route(kindRoute, "filters: [{type: RequestRedirect}], backendRefs: [{name: a, port: 80}]"), gatewayOf("")}, 1, "together with backendRefs", ""},
		{[]string{route(kindRoute, "timeouts: {request: 1s, backendRequest: 2s}"), gatewayOf("")}, 0, "longer than the request time-out", ""},
		{[]string{gatewayOf("tls: {certificateRefs: [{name: s, namespace: other}]}")}, 0, reasonNotPermitted, ""},
		{[]string{gatewayOf("tls: {certificateRefs: [{name: s, namespace: other}]}"), `{apiVersion: gateway.networking.k8s.io/v1, kind: ReferenceGrant,
			metadata: {name: x, namespace: other}, spec: {from: [{group: gateway.networking.k8s.io, kind: Gateway, namespace: default}], to: [{kind: Secret}]}}`},
			0, "", "no manifest has the Secret other/s"},
		{[]string{strings.Replace(gatewayOf("", "hostname: x"), "HTTP", "TCP", 1)}, 0, "listeners l0 and l1", ""},
		{[]string{gatewayOf("", "")}, 0, "listeners l0 and l1", ""},
	} {
		s := newStore(t, c.objects...)
		found := NewInspector(s).Inspect(s.objects[0])
		says := func(got, want string) bool { return strings.Contains(got, want) && (got == "") == (want == "") }
		if len(found.Paths) != c.paths || !says(found.Problem, c.problem) || !says(strings.Join(found.Unchecked, "; "), c.unchecked) {
			t.Errorf("%s: %d paths, problem %q, unchecked %q; want %d, %q, %q", c.objects[0], len(found.Paths), found.Problem, found.Unchecked, c.paths, c.problem, c.unchecked)
		}
	}
}

func TestListenerSetsAreInspected(t *testing.T) {
	set := func(listener string) string {
		return gatewayObject(kindListenerSet, "s", "parentRef: {name: g}, listeners: [{name: m, protocol: HTTP, port: 80, "+listener+"}]")
	}
	route := func(host string) string {
		return gatewayObject(kindRoute, "r",
			"parentRefs: [{kind: ListenerSet, name: s}], hostnames: ["+host+"], rules: [{backendRefs: [{name: a, port: 80}]}]")
	}
	open := strings.Replace(gatewayOf(""), "listeners:", "allowedListeners: {namespaces: {from: Same}}, listeners:", 1)
	for _, c := range []struct {
		objects []string
		problem string
	}{
		{objects: []string{set("hostname: x"), open}},
		{objects: []string{set("hostname: x")}},
		{objects: []string{set("hostname: x"), gatewayOf("")}, problem: "allowedListeners"},
		{objects: []string{set(""), open}, problem: "cannot be told apart from the listener l0"},
		{objects: []string{route("x"), set("hostname: x"), open}},
		{objects: []string{route("z"), set("hostname: x"), open}, problem: reasonNoHostname},
	} {
		s := newStore(t, c.objects...)
		got := NewInspector(s).Inspect(s.objects[0]).Problem
		if !strings.Contains(got, c.problem) || (got == "") != (c.problem == "") {
			t.Errorf("%v: got %q, want %q", c.objects, got, c.problem)
		}
	}
}
