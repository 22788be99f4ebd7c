package sim

import "time"

// probe is the function of Probe and when it is due.
type probe struct {
	look   func()
	period time.Duration
	due    Time
}

// Probe calls look before the first event that is at least a period later than the last call. The calls are not events: they change
// neither the steps nor the digest, and there are none while nothing happens. look must not change the simulation. A simulation has
// one probe; a later one replaces it.
func (s *Simulation) Probe(period time.Duration, look func()) {
	s.probe = probe{look: look, period: period, due: s.now.Add(period)}
}

func (s *Simulation) runProbe() {
	s.probe.due = s.now.Add(s.probe.period)
	s.probe.look()
}
