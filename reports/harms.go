package reports

import (
	"fmt"

	"github.com/fauxkube/fauxkube/reports/units"
)

// Outage is the longest time for which a workload that had served had no replica that serves, although it wanted one.
type Outage struct {
	Workload Ref     `json:"workload"`
	From     float64 `json:"fromSeconds"`
	Seconds  float64 `json:"seconds"`
	// Lasts says that the run ended before the outage did.
	Lasts bool `json:"lasts,omitempty"`
}

// String returns a clause about the outage.
func (o Outage) String() string {
	if o.Lasts {
		return fmt.Sprintf("%s had no serving replica for the last %s", o.Workload, units.Moment(o.Seconds))
	}
	return fmt.Sprintf("%s had no serving replica for %s", o.Workload, units.Moment(o.Seconds))
}

// ShortestAPIOutage is in seconds. The election of a leader of etcd, or the start of an API server, takes less.
const ShortestAPIOutage = 15

// Silence is the longest time in which no API server has answered a request.
type Silence struct {
	From    float64 `json:"fromSeconds"`
	Seconds float64 `json:"seconds"`
	// Lasts says that the run ended before the silence did.
	Lasts bool `json:"lasts,omitempty"`
}

// String returns a clause about the silence.
func (s Silence) String() string {
	if s.Lasts {
		return "no API server answered for the last " + units.Moment(s.Seconds)
	}
	return "no API server answered for " + units.Moment(s.Seconds)
}
