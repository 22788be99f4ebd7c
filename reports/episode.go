package reports

import (
	"fmt"
	"strings"

	"github.com/fauxkube/fauxkube/reports/units"
)

// Episode is a time in which an object was out of its desired state. A convergence ends with its last episode.
type Episode struct {
	// Subject is a workload, a pod that stops, a node or another object. Workload is set for the first two.
	Subject  Ref     `json:"subject"`
	Workload Ref     `json:"workload,omitzero"`
	Trigger  Trigger `json:"trigger"`
	From     float64 `json:"fromSeconds"`
	// To is nil if the run ended first.
	To *float64 `json:"toSeconds,omitempty"`
	// ProlongedBy are the later steps that hit the subject before it had converged.
	ProlongedBy []string `json:"prolongedBy,omitempty"`
	// Candidates are the steps that may have caused the episode. It is empty if the cause is certain.
	Candidates []string `json:"candidates,omitempty"`
}

// Trigger says what has taken an object out of its desired state.
type Trigger string

// Values of Trigger.
const (
	Written      Trigger = "written"       // a step wrote or deleted it
	Edited       Trigger = "edited"        // a step changed only the metadata of a workload
	Switched     Trigger = "switched"      // a machine stopped or started
	Unready      Trigger = "unready"       // a pod or a node failed
	Succeeded    Trigger = "succeeded"     // a pod of a Job finished its work
	ScaledUp     Trigger = "scaled-up"     // by an autoscaler
	ScaledDown   Trigger = "scaled-down"   // by an autoscaler
	NodeUnneeded Trigger = "node-unneeded" // a node autoscaler removed a node
	Controlled   Trigger = "controlled"    // a controller created or deleted something
	Updated      Trigger = "updated"       // a controller changed it in another way
)

// triggerTexts has the triggers that say more than the subject and its step do.
var triggerTexts = map[Trigger]string{
	Switched: "a machine stopped or started", Unready: "it lost its readiness", Succeeded: "it needed its next pod",
	ScaledUp: "an autoscaler scaled up", ScaledDown: "an autoscaler scaled down", NodeUnneeded: "a node autoscaler removed a node",
}

// namedSteps is how many steps a sentence about an episode names.
const namedSteps = 4

// Object names the subject.
func (e *Episode) Object() string {
	return strings.ToLower(e.Subject.Kind) + " " + strings.TrimPrefix(e.Subject.Namespace+"/"+e.Subject.Name, "/")
}

// IsUncertain reports whether there is an episode, and its cause is uncertain.
func (e *Episode) IsUncertain() bool { return e != nil && len(e.Candidates) > 0 }

// String says how a convergence has ended.
func (e *Episode) String() string {
	text := "the last to converge was " + e.Object()
	if e.To == nil {
		text = "the run ended before " + e.Object() + " had converged"
	}
	if trigger := triggerTexts[e.Trigger]; trigger != "" {
		text += fmt.Sprintf(", after %s at %s", trigger, units.Moment(e.From))
	}
	if len(e.ProlongedBy) > 0 {
		text += "; " + stepList(e.ProlongedBy, "and") + " hit it before that"
	}
	if e.IsUncertain() {
		text += "; the cause is uncertain, and may be " + stepList(e.Candidates, "or")
	}
	return text
}

func stepList(ids []string, conjunction string) string {
	var names []string
	for _, id := range ids[:min(len(ids), namedSteps)] {
		names = append(names, "step "+id)
	}
	if len(ids) > namedSteps {
		names = append(names, fmt.Sprint(len(ids)-namedSteps, " more"))
	}
	if last := len(names) - 1; last > 0 {
		return strings.Join(names[:last], ", ") + " " + conjunction + " " + names[last]
	}
	return names[0]
}
