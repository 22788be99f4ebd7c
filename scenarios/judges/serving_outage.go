package judges

import (
	"fmt"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
	"github.com/fauxkube/fauxkube/sim"
)

// outage is a time in which fewer replicas served than a workload needs.
type outage struct {
	from, to sim.Time
	over     bool
	revision int64
	reason   reports.Reason
	// size is that of the workload when the outage began.
	size int
	// lowest is the smallest number of serving replicas. lost and lostBefore count requests.
	lowest, lost, lostBefore int
}

func (o *outage) update(w *workload, now sim.Time) {
	o.to, o.lowest, o.lost = now, min(o.lowest, w.Serving), w.lostRequests()-o.lostBefore
}

var causes = map[reports.Reason]string{
	reasonRollOut: "its strategy lets a roll-out take several replicas at a time; lower maxUnavailable",
	reasonDrain:   "a drain took a replica while another was being replaced; it needs a PodDisruptionBudget with maxUnavailable 1",
}

func (o *outage) finding(w *workload) reports.Finding {
	code, text := clients.CodeAllReplicasLost, fmt.Sprintf("none of its %d replicas served", o.size)
	switch {
	case o.lowest > 0:
		code, text = clients.CodeMajorityLost, fmt.Sprintf("no majority of its %d replicas served", o.size)
	case w.provides != "":
		code, text = clients.CodeDependencyDown, text+" "+w.provides
	}
	if text += " for " + units.Seconds(o.to.Sub(o.from).Seconds()); o.lost > 0 {
		text += ", which lost " + units.Count(o.lost, "request")
	}
	cause := causes[o.reason]
	if o.reason == reasonRollOut && rollOutTakes(w.Object, o.size) == 1 {
		cause = "its strategy lets a roll-out take a replica before the new one is ready; set maxUnavailable 0 and maxSurge 1"
	}
	return reports.Finding{
		Code: code, Reason: o.reason, Subject: w.Ref.String(), Object: w.Ref.String(), Objects: []reports.Ref{w.Ref},
		Message: text, Details: []string{cause}, Revision: o.revision,
	}
}
