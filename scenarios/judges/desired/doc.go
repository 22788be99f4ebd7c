// Package desired tells whether each object of a cluster is in its desired state, and since when all of them have been.
//
// A [Tracker] follows the store's commits, each at a cost that does not depend on the size of the cluster. Its comment says what is desired
// of each kind. There are two exceptions. The objects of a CronJob come and go for ever, so they count as desired while nothing has gone
// wrong with them. In an imported cluster, what was wrong at the import is accepted as long as it does not get worse.
//
// The tracker only observes. Package ending uses it to end a run, package diagnosis to explain what is not ready, and package convergence
// to measure how long the cluster took.
package desired
