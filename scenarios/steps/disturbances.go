package steps

import (
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/suspects"
	"github.com/fauxkube/fauxkube/sim"
)

// DisturbancesOf returns what a step has done to the cluster other than through the API. It leaves out faults.
func (w *Work) DisturbancesOf(s *Step, described *past.Step) []past.Disturbance {
	h := past.Disturbance{Step: described, From: s.Began, To: past.Never, Objects: s.Touched}
	switch o := s.Operation.(type) {
	case nodeAction:
		h.What, h.Aspects, h.To = nodeHarms[o.verb].what, nodeHarms[o.verb].aspects, w.endOfNodeAction(s, o.verb)
	case stockChange:
		h.What, h.Aspects, h.To = nodeHarms[o.verb].what, nodeHarms[o.verb].aspects, w.endOfNodeAction(s, o.verb)
	case restore:
		h.What, h.Aspects, h.To = "restored the store", decision.Store, described.Ended
	case demand:
		h.What, h.Aspects, h.Namespace = "set the load", decision.Load, o.Namespace
		if o.Pods != "" {
			h.Selector, _ = labels.Parse(o.Pods) // It was validated.
		}
	case Sender:
		h.What, h.Aspects = "began to send requests", decision.Traffic
		if o.For > 0 {
			h.To = s.Began.Add(o.For)
		}
	}
	if h.Aspects == 0 || s.ChangedNothing {
		return nil
	}
	return []past.Disturbance{h}
}

// nodeHarms has the actions of a step nodes that do harm, each with the action that ends it.
var nodeHarms = map[string]struct {
	what, endedBy string
	aspects       decision.Aspect
}{
	"delete":    {what: "deleted", aspects: decision.Power},
	"terminate": {what: "terminated", aspects: decision.Power},
	"crash":     {what: "crashed", aspects: decision.Power, endedBy: "boot"},
	"reboot":    {what: "rebooted", aspects: decision.Power},
	"pause":     {what: "paused", aspects: decision.Power, endedBy: "resume"},
	"interrupt": {what: "reclaimed", aspects: decision.Cloud},
	"stockOut":  {what: "made launches fail", aspects: decision.Cloud, endedBy: "restock"},
}

// endOfNodeAction returns when the harm of a step nodes has ended.
func (w *Work) endOfNodeAction(s *Step, verb string) sim.Time {
	if verb == "reboot" && s.HasEnded {
		return s.Ended
	}
	end := past.Never
	for _, later := range w.steps {
		var action nodeAction
		switch o := later.Operation.(type) {
		case nodeAction:
			action = o
		case stockChange:
			action = nodeAction(o)
		}
		coversAll := !slices.ContainsFunc(s.Touched, func(node reports.Ref) bool { return !slices.Contains(later.Touched, node) })
		if action.verb != "" && action.verb == nodeHarms[verb].endedBy && later.HasBegan && later.Began >= s.Began && coversAll {
			end = min(end, later.Began)
		}
	}
	return end
}

// writesObjects reports whether a step may write objects that it does not name as its victims.
func writesObjects(s *Step) bool {
	switch s.Operation.(type) {
	case Injections, Sender, demand, Condition, resting, plannedLookup, save:
		return false
	}
	return true
}

// DescribeStep returns a step as the search for causes sees it. redact hides secrets in its title.
func DescribeStep(s *Step, redact func(string) string) *past.Step {
	described := &past.Step{ID: s.ID, Title: "step " + s.Name, Began: s.Began, Ended: past.Never}
	if s.Unit != "" {
		described.Title = s.Unit
	} else if s.Name == "" {
		described.Title = "step “" + layout.Shorten(layout.OneLine(redact(s.Operation.String())), longestTitle) + "”"
	}
	if s.HasEnded {
		described.Ended = s.Ended
	}
	_, described.Fault = s.Operation.(Injections)
	described.Writes, described.Touched = writesObjects(s), s.Touched
	return described
}

// longestTitle is the width at which the command of a step without a name is shortened.
const longestTitle = 50

// KindOfStep says what leaving out a step would change in an experiment.
func KindOfStep(s *Step) suspects.StepKind {
	switch s.Operation.(type) {
	case Sender, demand:
		return suspects.Sends
	case arrivals, *replayedJobs, *playedHistory:
		return suspects.Arrives
	case stockChange:
		return suspects.Disturbs
	case benchmarkStep: // Its steps depend on each other.
		return suspects.Looks
	case Commands, recreating:
		if s.Disturbs() {
			return suspects.Writes
		}
	}
	if s.Disturbs() {
		return suspects.Disturbs
	}
	return suspects.Looks
}
