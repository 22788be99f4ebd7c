// Package policies implements scheduling policies for GPU clusters, as alternatives to kube-scheduler's scoring. It
// contains the policies compared in "Beware of Fragmentation: Scheduling GPU-Sharing Workloads with Fragmentation
// Gradient Descent" (Weng et al., USENIX ATC 2023), and first fit by name.
//
// A policy is a function of a Node and a Pod. Both use the units of the published traces: thousandths of CPUs and GPUs,
// and bytes. The policy computes the node's score, where higher is better, and chooses the GPUs on the selected node.
// Filtering and tie-breaking are independent of the policy. Chooser implements them, and selects the first of several
// equal nodes by name. kube-scheduler selects a random one, which changes the ranking of these policies.
//
// # Exact results
//
// Scores are integers truncated from floating-point expressions. A difference in the last digit can therefore change
// the choice among nodes, and so all later placements. To reproduce the published results on every processor, the
// expressions use the published order of operations, each product is rounded separately (without fused multiply-add),
// and the sigmoid function is a table of thresholds; see gradientScore.
//
// # Performance
//
// A Chooser caches the scores for each type of pod, and updates them only for nodes that have changed. Policies do not
// need to take this into account.
//
// # Add a policy
//
// A policy decides where a pod runs. To decide which job starts next, add a discipline to package jobqueue.
//
//  1. Write a type that implements [Policy], as in simple.go, and add it to builders in policy.go. Its scores must be from 0 to 100.
//     Otherwise give it a method normalise, so that they are scaled to that range.
//  2. cluster/scheduler/plugins/gpushare/plugin.go: give it the name of a plugin, for a KubeSchedulerConfiguration.
//  3. cluster/costs.go: add a row scheduler.policy.NAME, the simulated CPU time for each node that it scores.
//  4. scenarios/format/scenario.go: add the name to the values of the field Policy, and run make generate.
//  5. policies_test.go: add rows to the table of scores that are worked out by hand.
//
// fauxkube compare, its help and random scenarios then know it, and compare openb runs it by default. The default list for synthetic
// workloads is in scenarios/compare/arrivalsopenb.go. Tests of other packages check that it places pods in a whole cluster as it does here.
package policies
