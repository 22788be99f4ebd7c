// Package alone runs a table of jobs against a scheduler and its nodes, without the rest of a cluster.
//
// The scheduler is that of a whole cluster (scheduler.StartAlone). This package does the work of the Job controller and the kubelets:
//
//	run.go     creates a job's pods when it is submitted, and deletes them when it has finished or is preempted
//	nodes.go   checks each placement, and tells the queue which jobs cannot fit at present
//	gauges.go  measures the use of the nodes over time
//
// Jobs that end at an instant leave before those of that instant arrive, and the scheduler decides after both. A job computes while all
// its members have nodes. If one is preempted, the job loses its work and all its pods, and gets new ones when the scheduler is idle.
//
// Rejected: a small API server behind the usual informers. Watches and status updates are most of the cost of a whole cluster.
package alone
