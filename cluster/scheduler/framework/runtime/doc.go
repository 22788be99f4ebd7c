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
// Results that depend only on the node object and some of the pod's fields, such as tolerations and selectors, are
// cached until the node object changes. All pods of a Deployment share these results. Everything else is computed from
// the snapshot's columns. Property tests compare this with a simple implementation that evaluates each node separately.
package runtime
