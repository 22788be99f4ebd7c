// Package apiserver simulates kube-apiserver: everything that happens to a request between the network and etcd.
//
//	network -> flow control -> decode -> [ read: cache or etcd ] -> encode -> network
//	                                  -> [ write: admission, strategy (registry) -> etcd ]
//
// Several servers run behind a load balancer. Each has its own watch cache for every resource, which it fills by
// watching etcd. Two servers may therefore return different results, within the guarantees of the request:
//
//	get and list, resourceVersion unset   consistent. A get reads etcd. A list asks etcd only for its current revision, waits
//	                                      until the cache has reached it (and requests progress notifications), and reads
//	                                      from etcd if that takes more than 3 s
//	"0"                                   any cached state, even an old one
//	a revision                            at least that revision; after waiting for 3 s, "Too large resource version"
//	exact, or a continue token            exactly that revision: from the cache's history if it reaches back, else from etcd
//	watch                                 from the cache, after a revision; 410 "too old" if the history begins later.
//	                                      WatchList (sendInitialEvents) first sends the state, consistent like a list
//
// # Implementation
//
// A request is a state machine (type call or watching). It advances in callbacks from the network, the machine's cores
// and etcd. There are no tasks. Each step charges its CPU time to the machine. The sub-packages have no side effects:
// fairness implements API Priority and Fairness, watchcache caches objects and filters events, storage does conditional
// writes, ownership merges for server-side apply, and registry defines the behaviour of each kind. This package connects them:
//
//	server.go    the server's components; receives calls and streams
//	call.go      the life of a unary request: seats, timeout, CPU time, response, metrics, audit
//	authorize.go impersonation and authorization, which package authorization decides
//	read.go      get and list
//	write.go     all writing verbs and deletecollection; operation.go is a single conditional write
//	webhooks.go  a write waits for admission webhooks; webhookcall.go posts a review
//	conversion*.go calls the conversion webhooks of custom resources
//	watching.go  the life of a watch
//	cacher.go    a resource's cache and its watch on etcd; fresh.go lets reads wait for a revision
//	compactor.go compacts etcd's history every five minutes
//	definition*.go decides which custom resources are served, and deletes their objects with them
//	demand.go    starts the cache of a rarely used resource when somebody asks for it; defaults.go then writes its default objects
//	flowcontrol.go, apiservices.go and ipaddresses.go describe such objects; derived.go serves bindings and componentstatuses
//	bootstrap*.go creates the default namespaces, the priority classes and the kubernetes service
//
// # Not modelled
//
// Authentication (a request names its user; package scenarios/serve/session authenticates clients from outside), aggregation,
// and encodings. Request and response bodies are passed by reference, with the size that they would have.
package apiserver
