// Package observe has the former name of the type in scenarios.Progress.Pods.
//
// Deprecated: Use package measures.
package observe

import "github.com/fauxkube/fauxkube/scenarios/measures"

// PhaseCount is the number of pods in a phase.
type PhaseCount = measures.PhaseCount
