// Package alone runs a table of jobs against a scheduler and its nodes, without the rest of a cluster.
//
// The scheduler is that of a whole cluster (scheduler.StartAlone). This package does the work of the Job controller and the kubelets:
//
//	run.go       submits the jobs, and decides when the run is over
//	attempts.go  creates a job's pods, and deletes them when it has finished or is interrupted
//	failures.go  lets nodes fail
//	nodes.go     checks each placement, and tells the queue which jobs cannot fit at present
//	gauges.go    measures the use of the nodes over time
//
// Jobs that end at an instant leave before those of that instant arrive, and the scheduler decides after both. A job computes while all
// its members have nodes. If one is preempted, the job loses all its pods and its work since the last checkpoint. It gets new pods when
// the scheduler is idle.
//
// Rejected: a small API server behind the usual informers. Watches and status updates are most of the cost of a whole cluster.
package alone
