// Package fit answers two questions about a cluster: how many more replicas of a workload fit (Replicas), and which nodes are enough for
// today's pods (Nodes).
//
// # More replicas
//
// Replicas starts the cluster with preemption, autoscalers and CronJobs turned off, and creates copies of the workload's pod through the
// API server until one does not fit. So admission, quotas, volumes and the scheduler (those of Kubernetes v1.36) decide, and this package
// has no filters of its own. kubernetes-sigs/cluster-capacity counts in the same way, with a scheduler alone. Scaling the workload itself
// was rejected: an ordered StatefulSet waits for each pod to become ready, and a controller reports a refusal only as text.
//
//	replicas.go    Replicas, and the run
//	workload.go    finds the workload
//	pattern.go     makes its further pods
//	fill.go        creates them
//	count.go       sums up, and makes the notes
//	room.go        the result; renderroom.go prints it
//
// # Fewer nodes
//
// Nodes looks for a sizing: a type and a number of nodes for each pool. Simulations are expensive, so bounds propose the sizings: sums of
// needs that the nodes must offer as they are, without their largest node, and without each zone. A bound never asks for more than
// today's nodes offer. Only a drill can accept a sizing. While the search goes on, the drill has only the losses of zones; the winner then
// gets those of its nodes, roll-outs and upgrades, and if it fails, the search continues.
//
// A pod needs its requests, or its measured usage where that is more. Raising the requests in the simulation was rejected, because the
// real scheduler does not know the usage. So the scheduler places the pods, and each node's sum is checked afterwards.
//
//	nodes.go       Nodes, and the drills
//	pools.go       the pools, their other types, and what those cost
//	groups.go      the pods, and where they may run
//	usage.go       what they were measured to use
//	dormant.go     the pods of CronJobs and of workloads that are scaled to zero
//	placement.go   where the scheduler has put the pods
//	worse.go       compares placements and drills with today's
//	bounds.go      the bounds
//	search.go      which sizings are simulated
//	plan.go        the result; renderplan.go prints it, and answer.go writes it for --cluster
package fit
