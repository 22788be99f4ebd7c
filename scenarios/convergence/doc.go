// Package convergence tells when a cluster is in its desired state, and what keeps it from getting there. A [Tracker] follows the
// store's commits, each at a cost that does not depend on the size of the cluster, and diagnoses the objects that have not
// converged. [Tracker.Pending] is the rule for when a run may stop. A [Timeline] has the convergence after each disturbance.
//
// It only observes.
package convergence
