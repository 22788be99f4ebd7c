// Package cluster puts a whole Kubernetes together on simulated machines.
//
// New takes a Topology and places, on machines of a simulation: the store's members and the API servers on the
// control-plane hosts, a load balancer before the API servers, on each control-plane host a scheduler and a controller
// manager of which the elected one works, and on every node a kubelet, a container runtime and a kube-proxy. From
// then on everything happens through the simulation.
//
//	s := sim.New(sim.Config{Seed: 1})
//	defer s.Close()
//	c, err := cluster.New(s, cluster.Topology{NodePools: []cluster.NodePool{{Name: "web", Count: 3}}})
//	...
//	err = s.Run(sim.Time(time.Minute))
//
// Whoever acts on the cluster does so as an operator would: through Kubectl, a client on a workstation outside of the
// cluster, or by pulling the plug of a Node or a control-plane machine. Whoever looks at it does so through Store,
// which shows what is committed, whatever any cache believes.
//
// # What the digest of a run covers
//
// Every message with its whole content: requests with body, selectors, patch and options, answers, errors, watch events,
// what API servers and the store's members say to each other. Every commit of the store, whatever its keys and values. Every
// decision of the scheduler, and every call of a container runtime. An object of the API is hashed once when it is written:
// from then on name and resource version say which one a message carries. Entries of raft's log are known by index and term
// in the same way. Not covered, since only its effects can be seen, is what a component keeps in its memory.
//
// # Compatibility
//
// Most users need only New, Topology, Cluster, Node and Store. The exported API of this package and of those below it stays
// compatible, except in folders named internal.
package cluster
