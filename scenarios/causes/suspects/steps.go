package suspects

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins"
	"github.com/fauxkube/fauxkube/scenarios/causes/variation"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// OfSteps returns a suspect for each step that can be left out, the latest first.
func OfSteps(q *Inquiry) (all []*Suspect) {
	for _, s := range slices.Backward(q.Steps) {
		switch {
		case s.Kind == Looks || !q.isBefore(s):
		case isPremise(q, s):
			all = append(all, ofPremise(q, s)...)
		default:
			all = append(all, ofStep(q, s))
		}
	}
	return all
}

// isPremise reports whether a step provides what the failure is about.
func isPremise(q *Inquiry, s *Step) bool {
	created := q.createdBy(s)
	switch {
	case q.Source == reports.SourceStep && q.Subject == s.ID, slices.Contains(q.Traffic, s.ID):
		return true
	case q.Source == reports.SourceMeasure && isMeasured(q, s):
		return true
	case s.Kind == Arrives:
		return q.subjects[reports.Ref{}] || slices.ContainsFunc(created, q.IsAbout)
	case len(created) == 0 || s.Kind != Writes:
		return false
	case slices.ContainsFunc(created, q.IsAbout):
		return true
	case s.did(origins.Changed) || s.did(origins.Deleted) || s.did(origins.Routine):
		return false
	}
	return setsUp(q, s) && slices.ContainsFunc(created, isWorkload) || !slices.ContainsFunc(created, isNoSupport)
}

// IsAbout reports whether the failure is about an object.
func (q *Inquiry) IsAbout(object reports.Ref) bool { return q.subjects[object] }

func isNoSupport(object reports.Ref) bool { return !isSupport(object) }

// setsUp reports whether a step creates the scenario's first workload.
func setsUp(q *Inquiry, s *Step) bool { return slices.Contains(q.createdBy(s), q.firstWorkload()) }

// isMeasured reports whether a step makes the work whose time a measure is about.
func isMeasured(q *Inquiry, s *Step) bool {
	if slices.ContainsFunc(q.Report.Measures, func(m reports.Measure) bool { return m.ID == q.Subject && m.Step == s.ID }) {
		return true
	}
	addsPods := roleOf(s) >= Demand || s.runs("delete") || restartInstead(s) != nil || slices.ContainsFunc(q.createdBy(s), isWorkload)
	return q.Cause.Kind == reports.CauseWait && addsPods
}

func roleOf(s *Step) Role {
	switch {
	case s.Kind == Disturbs:
		return Fault
	case s.Kind != Writes:
		return Demand
	}
	role := Occasion
	for _, d := range s.Actions {
		role = min(role, roleOfAction(s, d))
	}
	return role
}

func roleOfAction(s *Step, d origins.Action) Role {
	isChange := d.Kind != origins.Routine || d.Field == "unschedulable" && !s.runs("drain")
	switch {
	case isChange && s.IsDisturbance && d.Field == "replicas":
		return Demand
	case isChange && s.IsDisturbance:
		return Fault
	case isChange:
		return Change
	case d.Field == "" && s.runs("delete"):
		return Fault
	case d.Field == "replicas":
		return Demand
	}
	return Occasion
}

// roleOfEdit returns the role of a step's change to one field.
func roleOfEdit(s *Step, object reports.Ref, field string) Role {
	if i := slices.IndexFunc(s.Actions, func(d origins.Action) bool { return d.Object == object && overlap(d.Field, field) }); i >= 0 {
		return roleOfAction(s, s.Actions[i])
	}
	return Change
}

// ofPremise returns the commands of a step that cannot be left out as a whole, as far as they only change objects. Of the failed step,
// it returns none unless that has failed while it waited.
func ofPremise(q *Inquiry, s *Step) (all []*Suspect) {
	hasWaited := q.Reason == reports.ReasonTimedOut || q.Reason == "ProgressDeadlineExceeded"
	if len(s.Commands) < 2 || q.Source == reports.SourceMeasure || q.Subject == s.ID && !hasWaited {
		return nil
	}
	for i, c := range s.Commands {
		verb, _, _ := strings.Cut(kubectl.Scan(c.Line).Verb, " ")
		if slices.Contains([]string{"set", "patch", "label", "annotate", "taint", "cordon", "autoscale"}, verb) {
			all = append(all, ofCommand(q, s, i))
		}
	}
	return all
}

func ofStep(q *Inquiry, s *Step) *Suspect {
	suspect := &Suspect{
		Variation: variation.Variation{Skips: []variation.Skip{{Step: s.ID}}},
		Role:      roleOf(s), Rank: Unusual, Step: s, Fact: actionsInWords(q, s), Without: "without " + s.Title, ID: "step " + s.ID,
	}
	if slices.Contains(q.Chain.Steps, s.ID) || q.Cause.Step == s.ID {
		suspect.Rank = Blamed
	}
	if actions := mainActions(s); len(actions) == 1 && s.Kind == Writes {
		suspect.Object, suspect.Field = actions[0].Object, actions[0].Field
	}
	if suspect.Role == Change {
		suspect.Restart = restartInstead(s)
	}
	if suspect.Role != Occasion {
		suspect.Parts = partsOf(q, s)
	}
	return suspect
}

// mainActions returns the actions of a step that are of its most telling kind.
func mainActions(s *Step) []origins.Action {
	return slices.DeleteFunc(slices.Clone(s.Actions), func(d origins.Action) bool {
		return d.Kind != s.Actions[0].Kind && (d.Kind == origins.Routine || s.Kind != Writes)
	})
}

// restartInstead returns Suspect.Restart, or nil if a step has rolled nothing out.
func restartInstead(s *Step) *Suspect {
	restart := &Suspect{Variation: variation.Variation{Skips: []variation.Skip{{Step: s.ID}}}, ID: "restart in " + s.ID}
	for _, d := range s.Actions {
		line := layout.Command("rollout", "restart", strings.ToLower(d.Object.Kind), d.Object.Name, "-n", d.Object.Namespace)
		if d.RollsOut && !slices.Contains(restart.Instead, line) {
			restart.Instead = append(restart.Instead, line)
		}
	}
	if len(restart.Instead) == 0 {
		return nil
	}
	return restart
}

// OfLaterSteps returns the steps that have begun after an always or a never was violated, and can have violated it again.
func OfLaterSteps(q *Inquiry) (all []*Suspect) {
	for _, s := range q.Steps {
		if q.Code == reports.CodeExpectationViolated && s.Kind != Looks && !q.isBefore(s) && !isPremise(q, s) {
			all = append(all, ofStep(q, s))
		}
	}
	return all
}

// partsOf returns a step's commands, and for one with manifests the objects and fields in which these differ from the earlier ones.
func partsOf(q *Inquiry, s *Step) (all []*Suspect) {
	writing := slices.DeleteFunc(slices.Clone(s.Commands), (*kubectl.Command).OnlyLooks)
	for i, c := range s.Commands {
		switch {
		case writesManifests(c):
			all = append(all, ofManifests(q, c)...)
		case !c.OnlyLooks() && len(writing) > 1:
			all = append(all, ofCommand(q, s, i))
		}
	}
	return all
}

// actionsOf returns the actions of a step on the objects that one of its commands names.
func actionsOf(s *Step, c *kubectl.Command) []origins.Action {
	line := kubectl.Scan(c.Line)
	return slices.DeleteFunc(slices.Clone(s.Actions), func(d origins.Action) bool {
		isNamed := func(arg kubectl.Part) bool { return path.Base(arg.Value) == d.Object.Name }
		return len(line.Args) > 0 && !slices.ContainsFunc(line.Args, isNamed)
	})
}

func ofCommand(q *Inquiry, s *Step, index int) *Suspect {
	role := roleOf(s)
	if slices.Contains([]string{"rollout restart", "drain", "evict"}, kubectl.Scan(s.Commands[index].Line).Verb) {
		role = Occasion
	}
	var object reports.Ref
	if actions := actionsOf(s, s.Commands[index]); len(actions) > 0 {
		object = actions[0].Object
	}
	return &Suspect{
		Variation: variation.Variation{Skips: []variation.Skip{{Step: s.ID, Command: index + 1}}},
		Role:      role, Rank: Unusual, Step: s, Object: object,
		Fact:    commandInWords(q, s, s.Commands[index]),
		Without: fmt.Sprintf("without command %d of %s", index+1, s.Title),
		ID:      fmt.Sprint("command ", index, " of ", s.ID),
	}
}

func ofManifests(q *Inquiry, c *kubectl.Command) (all []*Suspect) {
	for _, d := range q.written {
		switch {
		case d.command != c || len(all) > mostObjects:
		case d.earlier != nil:
			all = append(all, ofEdits(q, d)...)
		case !isSupport(d.ref):
			all = append(all, ofObject(q, d, Change))
		}
	}
	return all
}
