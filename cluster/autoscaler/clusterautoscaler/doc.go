// Package clusterautoscaler simulates the Kubernetes cluster autoscaler. It follows version 1.36.1 of github.com/kubernetes/autoscaler,
// and comments name files and functions of that repository's folder cluster-autoscaler.
//
// Every scan first looks for pods that fit on no existing or upcoming node. It estimates how many nodes of each group they need, lets the
// expander choose a group, and grows it. It then looks for unneeded nodes: their utilization is low, and their pods fit elsewhere. A node
// that stays unneeded for long enough is tainted, drained and terminated. The cloud's controllers then delete its Node.
//
//	controller.go    when scans run, and their steps (loop, core/static_autoscaler.go)
//	groups.go        health, outstanding scale-ups and back-off of node groups (clusterstate)
//	view.go          the nodes and pods that a scan works with, and the templates of new nodes
//	scaleup.go       which pods need nodes, and how many (core/podlistprocessor, core/scaleup, estimator)
//	expanders.go     which group grows (expander)
//	totals.go        limits on the CPUs and memory of the whole cluster (resourcequotas)
//	unneeded.go      which nodes could go (core/scaledown/planner, core/scaledown/eligibility)
//	drainability.go  which pods keep their node (simulator/drainability)
//	scaledown.go     taints and the removal of nodes (core/scaledown/actuation)
//	drain.go         evictions
//
// cmd/fauxkube/docs/autoscaling.md lists what differs from upstream.
package clusterautoscaler
