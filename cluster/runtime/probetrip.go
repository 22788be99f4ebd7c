package runtime

import "time"

// ProbeTrip carries the packets of a probe through a faulty network: those that open a connection and, unless connectOnly is set, a
// request and its response. It waits by calling after, and calls arrived when the last packet is through. The caller ends it by not
// calling next.
type ProbeTrip func(connectOnly bool, after func(d time.Duration, next func()), arrived func())

// OnProbeTrip sets the function that ProbeTripTo calls.
func (r *Runtime) OnProbeTrip(trip func(ip string, timeout time.Duration) ProbeTrip) {
	r.probeTrip = trip
	r.DisturbProbes()
}

// ProbeTripTo returns the trip of a probe to a pod's address, or nil if no fault of the network affects it.
func (r *Runtime) ProbeTripTo(ip string, timeout time.Duration) ProbeTrip {
	if r.probeTrip == nil {
		return nil
	}
	return r.probeTrip(ip, timeout)
}

// OnProbe sets the function that says whether the network lets a probe of a pod's address pass in time.
//
// Deprecated: use OnProbeTrip, with which a probe notices that a fault has ended while it waits.
func (r *Runtime) OnProbe(passes func(ip string, timeout time.Duration) bool) {
	r.OnProbeTrip(func(ip string, timeout time.Duration) ProbeTrip {
		if passes == nil || passes(ip, timeout) {
			return nil
		}
		return func(bool, func(time.Duration, func()), func()) {}
	})
}

// ProbePasses reports whether a probe of a pod's address would pass in time if the network stayed as it is.
//
// Deprecated: use ProbeTripTo.
func (r *Runtime) ProbePasses(ip string, timeout time.Duration) (passes bool) {
	trip := r.ProbeTripTo(ip, timeout)
	if trip == nil {
		return true
	}
	trip(false, func(d time.Duration, next func()) {
		if timeout -= d; timeout >= 0 {
			next()
		}
	}, func() { passes = true })
	return passes
}
