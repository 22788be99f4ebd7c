// Package ingress simulates a controller for Ingresses and the Gateway API: a reverse proxy in pods behind a load balancer. Its names,
// defaults and annotations are those of ingress-nginx.
//
//	manifests.go     the objects that install it, with definitions of the Gateway API's kinds
//	controller.go    the program in the pods: watches, and applies a new table after a delay
//	table.go         which rule a request matches
//	ingresses.go     the rules of Ingresses
//	options.go       their annotations, and the controller's ConfigMap
//	externalname.go  backends whose addresses come from DNS
//	gateways.go      the rules of HTTPRoutes
//	proxy.go         sends a request to the endpoints of a rule
//	status.go        writes addresses and conditions
//	support.go       what is not simulated
//
// The proxy connects to pods directly, not through kube-proxy, and keeps its connections. Requests are GETs without headers or
// a query. There is no TLS: all HTTP and HTTPS listeners of all Gateways share the controller's address and ports.
//
// The proxy charges CPU time for ingress.request.
package ingress
