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
// which shows what is committed, whatever any cache believes. Real programs, in pods or in the control plane, are run by
// package hosting/containers: Cluster.Containers leads to their faults and to what they have done.
//
// # What the digest of a run covers
//
// Every message with its whole content: requests with body, selectors, patch and options, answers, errors, watch events,
// what API servers and the store's members say to each other. Every commit of the store, whatever its keys and values. Every
// decision of the scheduler, and every call of a container runtime. An object of the API is hashed once when it is written:
// from then on name and resource version say which one a message carries. Entries of raft's log are known by index and term
// in the same way. Not covered, since only its effects can be seen, is what a component keeps in its memory. Nor is the order of
// the addresses in a stored Endpoints object, or in an update of its controller.
//
// # Compatibility
//
// Most users need only New, Topology, Cluster, Node and Store. The exported API of this package and of those below it stays
// compatible, except in folders named internal.
//
// # Steady periods
//
// Heartbeats are left out in steady periods (steady.go). Readers see the time of the last renewal of a Lease, and that of the last
// report of a node. Compactions are always simulated. Most of the work that is left out has no timer either (sim.Dormant). It is worked
// out, with the same draws, when somebody reads its results or the period ends:
//
//   - Kubelets renew their Leases in this way, and check their status only when it has changed or a report is due.
//   - A report that only renews the times of the conditions is left out if the kubelet has made one since the last disturbance. All are
//     made while there is a webhook or a binding of an admission policy, and once a real controller has watched nodes.
//   - While an expression of time or metrics is watched, renewals keep their timers and all reports are made. Each evaluates it.
//   - The node controller looks at no node while all are ready and renew their Leases. Its passes still take their time.
//   - A watch whose resource does not change gets no bookmarks from two minutes after the last disturbance on. If it was opened after that
//     disturbance, its restarts are only counted. A rare event or a failpoint of watches turns that off.
//   - After 15 minutes without a disturbance, candidates for leader sleep until the period ends, or until the Lease could expire.
//
// A steady period begins when none of the following has happened for 12 s. Any of them ends it at once:
//
//   - a fault that can affect heartbeats, a process that ends, or a change of etcd's leader or members;
//   - a request that takes more than 250 ms, gets no answer, or is rejected for load;
//   - a change of an object, unless changes are tolerated. Then only those count that can make a heartbeat fail or wait: those of Leases,
//     namespaces, permissions, admission and flow control;
//   - a control-plane host that uses half of its cores (a quarter, while heartbeats are left out). An overloaded control plane therefore
//     gets every heartbeat;
//   - a node on which work waits more than 100 ms for a core, as while a single core unpacks an image;
//   - etcd being so full that ten minutes of renewals could bring it to half of its quota.
//
// Changes are tolerated during the boot, in hunts and in drills of imported clusters, where nobody measures latencies. They are also
// tolerated with 24 to 500 nodes, if the renewals take less than a twentieth of the time of etcd's disks, and the scenario has no fault
// and no measure of the API servers or of etcd. Few requests would wait for a heartbeat there. Smaller clusters are cheap with all their
// heartbeats, unless they replay a table of jobs: then there is no lower limit.
//
// After a change of a workload, 2 s are enough, because it cannot make a heartbeat fail. Workloads are pods, Events, endpoints, disruption
// budgets, horizontal autoscalers, custom objects, and the objects of the groups apps and batch. The 12 s still apply to the parameters of
// admission policies, and to all objects once a webhook has been called for a Lease. The request that ends a period does not compete with
// heartbeats, so it can be slightly too fast.
//
// No period begins while a fault affects the network, a clock, a watch or a control-plane host, or after serve has begun to accept clients.
// None begins once an admission policy has been evaluated for a Lease, or once a match condition that names object has decided about one.
// None begins once a Lease has passed a webhook that runs in a pod or does not give the default response. A cluster with a webhook for all
// resources is therefore as slow as with --all-heartbeats.
//
// A real controller prevents steady periods only while it watches Leases. A Lease that it reads shows the time of the last renewal. It
// still sends its own renewals. One that changes only renewTime is answered without an API server, after the time that the last real one
// took, and keeps its resourceVersion. A renewal is simulated in full if a real controller has read or written the Lease since the last
// one, or while a fault of controllers is in place. So a candidate for leader gets the usual conflicts.
//
// The holder itself can miss a conflict, because its copies of the Lease have the same version. An update from an old copy conflicts only
// if the copy has its managedFields and is from an earlier second. A patch or a deletion that names the version does not conflict, nor does
// the same update once the Lease has been read after the conflict. A holder that puts the current resourceVersion into an old copy can get
// a conflict that a real API server would not give.
//
// No heartbeat is left out if the scenario could observe it, which means that it has:
//
//   - an expression that reads Leases, or names lastHeartbeatTime;
//   - an expression or measure of a metric apiserver_*, etcd_*, rest_client_* or store_*, or of a metric whose name is computed. Objectives
//     change nothing. Nor do measures of the two latencies that are estimated, except in hunts and drills of imported clusters, and for API
//     calls if the scenario begins with more than 100 nodes, or sets the network's latency or a distribution of CPU times;
//   - a restore of etcd, whose effect depends on the revision;
//   - a planted bug.
//
// There are also no steady periods if the scenario:
//
//   - changes etcd-compaction-interval, or the timing of etcd's or the components' elections;
//   - sets a cost or latency that exceeds 100 ms once in 20,000 times, other than the rows *.gc;
//   - has a disk on which one flush in ten takes 10 ms.
//
// Reports add these estimates for what was left out:
//
//   - API requests: each request that was left out.
//   - CPU times of the control plane and its clients: the cost table's times for these requests and for the background work.
//   - CPU time of the kubelets: the cost table's times for the probes and periodic syncs of idle pods.
//   - fsyncs, etcd_disk_wal_fsync_duration_seconds: one flush for each write and member, from the disk's distribution. A busy etcd would
//     join some of them.
//   - apiserver_request_sli_duration_seconds: the latencies of the heartbeats that were simulated in the calm time before steady periods.
//     The slowest 2 % of the flushes, and the waits behind them, come from the disk's distribution. Reports of nodes get the median of the
//     simulated ones.
//
// Even if work and messages take no time, runs with and without heartbeats can differ:
//
//   - Events of one instant can change their order, such as the probes of two pods that started together.
//   - etcd's logs lack the revisions of renewals, so a watch cache can be current where it would have had to ask etcd for progress. After a
//     fault of a control-plane host, an API server can then notice a broken connection later (29 s in one case), a leader can be elected
//     later, and checks can pause for longer.
//
// # Programs that share watches
//
// Each node's kube-proxy, and its agent for NetworkPolicies, gets every change of the objects that it watches. From 24 equal programs on,
// those of one zone that use the same API server follow one of them, as long as there is no fault (client.Mirrors). The API server and the
// cost table count the leader's watch and work once for each follower. A follower still selects endpoints by itself.
//
// Before any fault has an effect, and when a node's cores are saturated, each follower takes over its leader's state and opens its own
// watches. It can follow again 3 s later, if no fault affects the network, a clock or the control plane, its connection has worked
// since, and it has the leader's objects. Nothing is shared in hunts, on control-plane hosts, on slowed machines, or if no steady periods
// are possible. Sharing ends for good when flow control changes, or when a ClusterRole or a ClusterRoleBinding is changed or deleted.
//
// A follower's rules change in the same instant as its leader's, and not up to a few milliseconds apart. Its syncs do not occupy the cores
// of its machine, and its messages take no bandwidth.
//
// # Costs
//
// Requests, responses and events also cost by their size. The scheduler divides some work among its parallelism workers, up to the number
// of cores. That is all loops of spreading and affinity, except for merging their results, and half of the other work on nodes. This share
// was fitted on two cores; nothing was measured on more.
//
// If a scenario sets scheduler.filter, scheduler.score, scheduler.preempt or apiserver.list to zero, the rows whose names begin with it are
// free too, unless the scenario sets them. In the same way, a zero for scheduler.cycle makes the scheduler's rows for plugins and garbage collection free, and one
// for apiserver.decode makes apiserver.gc free.
//
// If a scenario sets kubeproxy.sync, that is the whole cost of a sync: kube-proxy's other rows are free, unless the scenario sets them.
// etcd.apply.batched follows a scenario's etcd.apply, unless the scenario sets both.
package cluster
