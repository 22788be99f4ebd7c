// Package autoscaler contains what the two node autoscalers, packages clusterautoscaler and karpenter, have in common.
//
// Both decide by simulating scheduling: would the pending pods fit on a new node, and would the pods of this node fit on the others?
// Neither binds pods. The scheduler does that later, and may choose differently.
//
//	state.go     State follows the cluster through informers, and the instances through package fleet
//	snapshot.go  a Snapshot is a cheap copy of the nodes and their pods, on which moves are tried
//	pod.go       the scheduling constraints of a pod
//	fit.go       whether a pod fits on a node
//	actions.go   taints and evictions
//	handler.go   a node termination handler, which drains spot nodes in clusters without Karpenter
//
// Package cluster/api/nodefit decides where a pod fits, and lists what that ignores. Pods with resource claims fit nowhere.
package autoscaler
