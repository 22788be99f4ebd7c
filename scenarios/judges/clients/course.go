package clients

import (
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// Stretch is a time in which a constant share of the requests through one entry was lost.
type Stretch struct {
	From, To sim.Time
	Share    float64
}

// LostUntil returns the requests of the stretch that were lost before a time.
func (s Stretch) LostUntil(t sim.Time) float64 {
	passed := min(t, s.To).Sub(s.From)
	return float64(s.Share*Rate) * max(passed, time.Duration(0)).Seconds()
}

// Stretches returns when a workload has lost the requests that the last call of Losses has counted. They may overlap.
func (m *Meter) Stretches(workload reports.Ref) []Stretch { return m.stretches[workload] }

// addStretch records that a leak has lasted from a time until now.
func (m *Meter) addStretch(l *leak, from sim.Time) {
	if l.share > 0 && from < m.now() {
		m.stretches[l.Workload] = append(m.stretches[l.Workload], Stretch{From: from, To: m.now(), Share: l.share})
	}
}
