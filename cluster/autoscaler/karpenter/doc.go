// Package karpenter simulates Karpenter v1.14.1 (sigs.k8s.io/karpenter), with the labels and node sizes of its provider for AWS v1.14.1.
//
// A NodePool has offerings: kinds of nodes that it can launch, each with a zone and a price. NodePools come from two places:
//
//	objects.go   NodePools and node classes in the API (nodepool.go, nodeclass.go). Their offerings are made from a table of instance types
//	             (offerings.go, instancetypes.go, ec2.go)
//	settings.go  one NodePool whose offerings are the groups of the fleet
//
// Both kinds go through the same loops:
//
//	provision.go    batches pending pods (pods.go), packs them onto as few new nodes as possible (plan.go), and launches the cheapest
//	consolidate.go  removes empty nodes, replaces drifted ones (drift.go), and removes nodes whose pods fit elsewhere or on one cheaper
//	                node, among the candidates (candidates.go) and within the budgets (budgets.go). It rests after a search in
//	                vain (rest.go)
//	lifecycle.go    finds nodes that expire, are interrupted, or lose their NodePool
//	static.go       keeps the number of nodes of NodePools with replicas
//	terminate.go    drains nodes
//
// Upstream narrows sets of requirements while it packs pods. This package narrows a list of concrete nodes instead, so that it can share
// the simulation of scheduling with the cluster autoscaler. NodeClaims are not API objects. notes.go says what a run assumed, and
// cmd/fauxkube/docs/autoscaling-reference.md lists what else differs from upstream.
//
// # Decisions
//
// With the default settings:
//
//   - adds nodes: for pending pods and for evictable pods on draining nodes, after collecting them for 1 to 10 s. It prefers spot, and then
//     the cheapest type that fits. It first treats preferences as requirements, and drops them one at a time if nothing fits. Pods that
//     still wait are placed again in each batch, on the starting nodes in a random order, which can cause one more launch.
//   - stock-out: it takes the next offering, and avoids the failed one for 3 minutes.
//   - removes nodes: in this order, within the budgets: empty nodes, drifted ones, groups of nodes whose pods fit elsewhere or on one
//     cheaper node, and then single such nodes. It begins with the nodes that save the most relative to the priority and pod-deletion-cost
//     of their pods. Nodes older than expireAfter are removed regardless of budgets.
//   - consolidation: moves no pod to a node whose consolidateAfter has not passed yet. If a replacement is allowed to be a spot instance,
//     it must be one. After a search in vain, it searches again only when a pod is bound or deleted, a node or a NodePool changes, or 5
//     minutes have passed.
//   - is blocked by: PodDisruptionBudgets, and karpenter.sh/do-not-disrupt with "true" or a duration. If the NodePool has a
//     terminationGracePeriod, these do not stop the replacement of a drifted node, and a drain ends after that period.
//   - taints: karpenter.sh/disrupted.
package karpenter
