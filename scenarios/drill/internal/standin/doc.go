// Package standin acts in a drill for the operators that do not run in the simulation.
//
// It assumes that an operator creates a pod again, as it was, when the pod is gone or has ended. A Table says what particular operators do
// differently. operators.yaml is the built-in one, with the source of each entry.
//
// The stand-in writes through the API, so admission, quotas and the loss of the control plane affect it. It reads the store instead of
// watching, which would cost every trial a list of all pods. It does not know the real operator's own pods, and acts even if those are down.
package standin
