// Package tune searches for a configuration of kube-scheduler that is better than today's in one metric of package compare.
//
// Run goes through four stages:
//
//  1. Today's configuration and a few usual ones run on three seeds.
//  2. CMA-ES (gonum's CmaEsChol) starts at the best of the usual ones and uses the same seeds. It searches real vectors, which are rounded
//     to a Scoring. Vectors with equal Scorings share their runs.
//  3. The best few run on more seeds, because the best on three seeds is often only lucky. One of them is the winner.
//  4. The winner and today's are compared on seeds that no earlier stage has used. Only this stage decides whether the winner is better, and
//     it tests only one configuration, so its p-value needs no correction.
//
// A candidate must pass every run, and must never leave more pods without a node than today's. Otherwise a scheduler that places nothing
// would have the lowest cost.
//
// The result does not depend on the number of jobs: the optimiser gets the results of a generation when all of its runs have ended.
//
// The configurations are those of kubescheduler.config.k8s.io/v1 in Kubernetes v1.36.
package tune
