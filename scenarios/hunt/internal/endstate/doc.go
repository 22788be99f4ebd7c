// Package endstate checks that faults do not change the state in which real controllers leave the cluster.
//
// A trial gets an [EndStateCheck] beside its scenario. Shrinking begins by writing the one difference into spec.endState.
package endstate
