// Package foreign runs real code in a simulated cluster: ordinary Go programs with goroutines, timers and client-go.
//
// [Build] makes a program of an unchanged main package in any module, and [RegisterProgram] names it for an image. The manual describes
// such programs: see "fauxkube help controllers".
//
// [RegisterControlPlane] runs Kubernetes' own controller manager or scheduler, or a fork, in place of its model: see
// "fauxkube help control-plane".
package foreign

import (
	"slices"
	"sync"
)

var registry struct {
	sync.Mutex
	// images are in the order of their registration, and programs has their files.
	images       []string
	programs     map[string]string
	controlPlane ControlPlane
}

// Images returns the images of the registered programs.
func Images() []string {
	registry.Lock()
	defer registry.Unlock()
	return slices.Clone(registry.images)
}
