// Package clients counts the requests that clients would lose during a trial, and finds the workloads that others depend on.
//
// Survey finds the entries (Services, Ingresses and routes) and the dependencies of a cluster. A Meter then follows one run. It sends no
// requests: between two changes an entry loses a constant share, which the meter multiplies by the time. A cluster at rest costs nothing.
// Only built programs get a sample of real requests, which decides what becomes of the share that they accept.
//
//	survey.go        entries
//	uncounted.go     losses that cannot be counted
//	retries.go       how often ingress controllers try
//	dependencies.go  DNS, webhooks and servers of volumes; controllers.go has ingress controllers
//	meter.go         follows changes, and adds up
//	routing.go       where requests go; balancer.go has load balancers
//	backend.go       whether a pod answers; starts.go has what drills assume of new pods
//	programs.go      the ports of built programs; check.go tries them without a fault
//	samples.go       real requests to them during a trial; exchange.go sends one
//	rules.go         which outages count, in drills and hunts
//
// Twins run no kube-proxy, load balancer or ingress controller, since these cost time for each node. The meter therefore delays the
// committed EndpointSlices as they would, lets kubeproxy.Table choose the endpoints, and asks the container runtime whether these listen.
// Its timers are events of the simulation, so a run with a meter has another digest than one without.
//
// One port of each Service is measured. Requests take no time, and clients are on no particular node: session affinity and NetworkPolicies
// have no effect, and what depends on internalTrafficPolicy or topology hints is Uncounted.
package clients
