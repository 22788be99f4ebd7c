// Package diagnosis says what is wrong with a cluster at the end of a run.
//
// [Diagnose] lists the objects that are not in their desired state, each with the reason that Kubernetes gives, and causes before their
// effects. [Judge] adds what the state of objects does not show: components that have stopped or no longer see changes, nodes without a
// route, objects whose owner is gone, and Jobs and pods that were removed although they had not succeeded.
package diagnosis
