// Package runtime runs the plugins of a profile. It determines their order and weights, skips plugins that have asked
// for it, and uses the fastest variant that each plugin offers.
//
// Framework contains a profile's plugins by extension point. Algorithm implements upstream's schedulePod, which
// determines the nodes to examine and selects one:
//
//	PreFilter                       restricts the nodes, or rejects the pod
//	nominated node first            if preemption has made room there
//	Filter from the rotating start  until numFeasibleNodesToFind nodes are feasible
//	PreScore, Score, NormalizeScore weighted sum
//	the tie-breaking rule           among the nodes with the highest score
//
// The result depends only on the snapshot, the pod and the start index. It does not require an API server, so other
// packages use it to compare schedulers on snapshots.
//
// Results that depend only on the node object and some of the pod's fields, such as tolerations and selectors, are cached
// until the node object changes (classes.go). Results that also depend on the node's pods, such as those for requests, are
// cached until the node changes in any way (sift.go, ratings.go). All pods of a Deployment share these results, so plugins
// run only for nodes that have changed. For each other node that upstream would examine, an attempt reads a few numbers:
// sift.go finds the feasible nodes without recording why others are not, and cells.go scores only one of all nodes that no
// plugin tells apart. If a plugin lacks the variants for this, it is called for each node, as are all others.
//
// Property tests compare this with a simple implementation that evaluates each node separately.
package runtime
