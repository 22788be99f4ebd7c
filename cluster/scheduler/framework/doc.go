// Package framework defines the scheduling framework of Kubernetes v1.37: the extension points, the data that plugins
// get, and the results that they return.
//
// # Extension points
//
// A pod passes the extension points in this order:
//
//	PreEnqueue   can the pod enter the active queue?                  (called by the queue)
//	PreFilter    examine the pod; restrict the nodes; skip Filter     (once per attempt)
//	Filter       can the pod run on this node?                        (per node, until enough were found)
//	PostFilter   no node is feasible: can preemption help?            (once, on failure)
//	PreScore     examine the feasible nodes; skip Score
//	Score        rate a node; 0 to 100 after NormalizeScore
//	Reserve      a node was chosen: reserve what the pod needs
//	Permit       allow, deny or delay the pod
//	PreBind, Bind, PostBind                                           (concurrently with the next attempts)
//
// Everything up to Permit is a sequential computation on a Snapshot. The Cycle contains the pod, the snapshot, and the
// state that plugins keep between extension points.
//
// # Faster variants of Filter and Score
//
// Every Filter and Score plugin can evaluate a single NodeInfo. This is the reference implementation. It is used for
// dry runs on modified nodes, and by plugins written for k8s.io/kube-scheduler/framework. A plugin can additionally
// offer a faster variant with the same results:
//
//   - ObjectFilter, ObjectScorer: the result depends only on the node object and on some of the pod's fields, such as
//     tolerations or selectors. The runtime caches it for each such class of pods until the node object changes.
//   - ColumnFilter, ColumnScorer: the result is computed from the snapshot's columns (one slice per resource, indexed
//     by the node's slot) without accessing the NodeInfo.
//   - LocalFilter, LocalScorer: the result depends on the NodeInfo and on no other node. The runtime caches it for each
//     class of pods until the node or its pods change.
//   - SieveFilter, PartitionScorer: the result depends on other nodes too. The plugin says which of many nodes pass, and
//     which get equal scores, so that only one of those is scored.
//
// Property tests check for each plugin that all variants return the same results.
//
// # Slots, columns, statuses
//
// Each node has a slot, a small integer that does not change while the node exists. Data used in hot loops is stored in
// slices indexed by slot. Each resource has a column in a Vector. Symbols assigns numbers to resource and image names,
// separately for each scheduler. A Status is immutable and can be shared; frequent ones are allocated only once.
package framework
