package endpointslice

import "time"

// Settings are the limits of the EndpointSlice controller.
type Settings struct {
	// ConcurrentSyncs is how many Services are synced at a time.
	ConcurrentSyncs int
	// MaxEndpointsPerSlice is how many endpoints a slice holds.
	MaxEndpointsPerSlice int
	// BatchPeriod is how long after the change of a pod its Services are synced.
	BatchPeriod time.Duration
}

// DefaultSettings are those of v1.37.
func DefaultSettings() Settings { return Settings{ConcurrentSyncs: 5, MaxEndpointsPerSlice: 100} }
