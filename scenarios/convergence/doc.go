// Package convergence tells when a cluster is in its desired state, and what keeps it from getting there. A [Tracker] follows the
// store's commits, each at a cost that does not depend on the size of the cluster, and diagnoses the objects that have not
// converged. [Inactive] lists the objects that nothing in the cluster acts on.
//
// It only observes.
package convergence
