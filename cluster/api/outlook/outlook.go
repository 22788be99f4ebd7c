// Package outlook lets a component say what it is going to do although nothing else changes. A run asks all components before it ends.
//
// A component reports the timers that it has set and whose end changes something. It leaves out periodic work that finds nothing to do.
// Asking changes nothing, and a component does no work for it in between.
package outlook

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Component is a component with timers.
type Component interface {
	// Outlook calls visit for everything that is due.
	Outlook(visit func(Due))
}

// Due is something that a component has scheduled.
type Due struct {
	// In is the time until it happens. It is negative for something that has happened, and whose effects may still be ahead.
	In time.Duration
	// AfterChange means that In counts from the last change of the cluster, and not from now.
	AfterChange bool
	// What is a sentence about it. If Container is set, it lacks its subject, which is the container.
	What string
	// Resource and Key name the object that it is about, if there is one.
	Resource       *api.Resource
	Key, Container string
	// Repeats is true for what may be due again and again without end, such as a retry or the next turn of a loop.
	Repeats bool
	// Scales is true if it may change the replicas of a workload, and Resource does not say so. Key is then that of a ScaledObject, or
	// empty for all autoscalers of pods.
	Scales bool
	// ThriceIn is the time within which the timer was set for the last three times, up to now. It is 0 if that is not known.
	ThriceIn time.Duration
}
