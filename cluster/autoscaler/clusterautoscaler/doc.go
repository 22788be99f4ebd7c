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
// cmd/fauxkube/docs/autoscaling-reference.md lists what differs from upstream.
//
// # Decisions
//
// With the default arguments:
//
//   - scans: every 10 s, when a pod becomes unschedulable, and at once after a scale-up or scale-down. Nothing happens while more than 3
//     nodes and 45 % of all are not ready.
//   - adds nodes: to one group in each scan, for pods that fit on no existing or upcoming node. It waits until at least one of these pods
//     is 2 s old (30 s with GPUs), and honours pod-scale-up-delay.
//   - new nodes: are expected to look like a healthy node of their group, with its labels, taints and DaemonSets, but without startup and
//     status taints.
//   - upcoming nodes: are nodes that it has requested; it waits up to 15 minutes for them. When a group replaces a lost instance by itself,
//     that node does not count as upcoming, so the lost pods can cause a second launch.
//   - expanders: least-waste, least-nodes, most-pods, random, and priority, which reads the ConfigMap
//     kube-system/cluster-autoscaler-priority-expander.
//   - stock-out, time-out: it avoids the group for 5 to 30 minutes.
//   - removes nodes: that have had at most 50 % utilization for 10 minutes (20 if not ready), if their pods fit on existing nodes; not
//     within 10 minutes of a scale-up, and not with scale-down-disabled.
//   - taints: DeletionCandidateOfClusterAutoscaler while a node is unneeded, then ToBeDeletedByClusterAutoscaler.
//   - drains: one node at a time. It honours enable-ds-eviction and delay-deletion annotations. If an eviction is refused for 2 minutes,
//     the node stays; other nodes are not delayed.
package clusterautoscaler
