// Package coredns simulates CoreDNS 1.14.2, the DNS server of a cluster, as kubeadm installs it.
//
//	manifests.go  the objects that kubeadm creates: Deployment, Service, ConfigMap, ServiceAccount
//	nodelocal.go  the objects of NodeLocal DNSCache, which is the same server with another Corefile on each node
//	corefile.go   the configuration
//	server.go     the program in the pods: what it watches, and what queries cost
//	plugins.go    the way of a query: cache, rewrite, hosts, kubernetes, forward
//	cache.go      the cache plugin
//	forward.go    the forward plugin, with its health checks
//	records.go    the records of the kubernetes plugin (no side effects)
//
// Each pod has its own server, whose knowledge may lag behind the API. Until it has synced, it is not ready and responds with
// SERVFAIL to names that it does not know. After SIGTERM it keeps answering for the lameduck time.
//
// A query takes the CPU time of coredns.query, within the container's limit, and holds memory until it is answered. An overloaded
// server therefore answers late, then drops queries, or is killed if its memory limit is reached first.
//
// The forward plugin skips a server that has failed three health checks, until it responds again. If all have failed, it makes one attempt
// of 2 s. A SERVFAIL from a server is cached for 5 s, but one that results from a time-out is not.
//
// Not modelled: TXT, NS and SOA records, truncation and TCP, and the capacity of caches. The objects leave out the
// ClusterRole and its binding, which are among the default roles of the API server.
package coredns
