// Package ingress simulates a controller for Ingresses and the Gateway API: a reverse proxy in pods behind a load balancer. Its names,
// defaults, annotations and the precedence of Ingresses follow ingress-nginx v1.15.1, without its admission webhook. Routes follow the
// specification of Gateway API v1.6.1.
//
//	manifests.go     the objects that install it, with definitions of the Gateway API's kinds
//	controller.go    the program in the pods: watches, and applies a new table after a delay
//	table.go         which rule a request matches
//	backends.go      the endpoints of a Service's port
//	ingresses.go     the servers and locations of Ingresses
//	options.go       their annotations, and the controller's ConfigMap
//	externalname.go  backends whose addresses come from DNS
//	gateways.go      the rules of HTTPRoutes
//	listeners.go     which listeners of a Gateway use a route
//	proxy.go         sends a request to the endpoints of a rule
//	status.go        writes addresses and conditions
//	support.go       what is not simulated
//	validation.go    routes that the Gateway API rejects
//	diagnose.go      objects that lead nowhere, and what is assumed about them
//	inspect*.go      where requests go in a cluster without this controller
//
// The proxy connects to pods directly, not through kube-proxy, and keeps its connections. Requests are GETs without headers or
// a query. There is no TLS: all HTTP and HTTPS listeners of all Gateways share the controller's address and ports.
//
// A default backend serves the hosts that its Ingress was the first to name, or all other hosts if that Ingress has no rules. use-regex, or
// a rewrite-target other than the path, turns all paths of the host into case-insensitive regular expressions. A canary's weight applies to
// all paths to the primary Ingress's Service, and only while both Services have endpoints.
//
// The proxy charges CPU time for ingress.request.
//
// An Inspector serves runs of plain manifests. Installing the controller for these was rejected: its pods would take part in drills and
// hunts, collide with manifests that install ingress-nginx, and meet NetworkPolicies with other labels than the user's controller has.
package ingress
