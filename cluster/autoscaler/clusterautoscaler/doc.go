// Package clusterautoscaler simulates the Kubernetes cluster autoscaler (github.com/kubernetes/autoscaler).
//
// Every scan first looks for pods that fit on no existing or upcoming node. It estimates how many nodes of each group they need, lets the
// expander choose a group, and grows it. A scan that adds nothing looks for unneeded nodes: their utilization is low, and their pods fit
// elsewhere. A node that stays unneeded for long enough is tainted, drained and terminated. The cloud's controllers then delete its Node.
//
// cmd/fauxkube/docs/autoscaling.md lists what differs from upstream.
package clusterautoscaler
