package suspects

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/variation"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
	"github.com/fauxkube/fauxkube/scenarios/internal/result/origins"
	"github.com/fauxkube/fauxkube/scenarios/kubectl"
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
		return q.subjects[reports.Ref{}] || slices.ContainsFunc(created, q.isSubject)
	case len(created) == 0 || s.Kind != Writes:
		return false
	case slices.ContainsFunc(created, q.isSubject):
		return true
	case s.did(origins.Changed) || s.did(origins.Deleted) || s.did(origins.Routine):
		return false
	}
	return setsUp(q, s) && slices.ContainsFunc(created, isWorkload) || !slices.ContainsFunc(created, isNoSupport)
}

func (q *Inquiry) isSubject(object reports.Ref) bool { return q.subjects[object] }

func isNoSupport(object reports.Ref) bool { return !isSupport(object) }

// setsUp reports whether a step creates the scenario's first workload.
func setsUp(q *Inquiry, s *Step) bool { return slices.Contains(q.createdBy(s), q.firstWorkload()) }

// isMeasured reports whether a step makes the work whose time a measure is about.
func isMeasured(q *Inquiry, s *Step) bool {
	if slices.ContainsFunc(q.Report.Measures, func(m reports.Measure) bool { return m.ID == q.Subject && m.Step == s.ID }) {
		return true
	}
	addsPods := roleOf(s) >= Demand || slices.ContainsFunc(q.createdBy(s), isWorkload)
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
	for _, d := range s.Deeds {
		role = min(role, roleOfDeed(d))
	}
	return role
}

// roleOfDeed counts a change as an occasion if only the application reads it.
func roleOfDeed(d origins.Deed) Role {
	switch {
	case d.Field == "replicas":
		return Demand
	case d.Kind == origins.Routine, isWorkload(d.Object) && isAmong([]string{"env", "annotations"}, d.Field):
		return Occasion
	}
	return Change
}

// roleOfEdit returns the role of a step's change to one field.
func roleOfEdit(s *Step, object reports.Ref, field string) Role {
	if i := slices.IndexFunc(s.Deeds, func(d origins.Deed) bool { return d.Object == object && overlap(d.Field, field) }); i >= 0 {
		return roleOfDeed(s.Deeds[i])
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
		Role:      roleOf(s), Rank: Unusual, Step: s, Fact: deedsInWords(q, s), Without: "without " + s.Title, ID: "step " + s.ID,
	}
	if slices.Contains(q.Trail.Steps, s.ID) || q.Cause.Step == s.ID {
		suspect.Rank = Blamed
	}
	if deeds := mainDeeds(s); len(deeds) == 1 && s.Kind == Writes {
		suspect.Object, suspect.Field = deeds[0].Object, deeds[0].Field
	}
	if suspect.Role == Change {
		suspect.Parts = partsOf(q, s)
	}
	return suspect
}

// mainDeeds returns the deeds of a step that are of its most telling kind.
func mainDeeds(s *Step) []origins.Deed {
	return slices.DeleteFunc(slices.Clone(s.Deeds), func(d origins.Deed) bool {
		return d.Kind != s.Deeds[0].Kind && (d.Kind == origins.Routine || s.Kind != Writes)
	})
}

// deedsInWords says what a step has done.
func deedsInWords(q *Inquiry, s *Step) string {
	switch deeds := mainDeeds(s); {
	case len(deeds) == 1 && deeds[0].Field != "taints", len(deeds) > 0 && s.Kind == Disturbs && deeds[0].Kind == origins.Disturbed:
		return deeds[0].Text
	case len(deeds) == 2 && roleOf(s) == Change && slices.ContainsFunc(s.Commands, writesManifests):
		return deeds[0].Text + ", and" + strings.TrimPrefix(deeds[1].Text, s.Title) //wording:allow It only avoids saying the same twice.
	}
	return fmt.Sprintf("%s ran “%s”", s.Title, q.short(s.What))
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

func ofCommand(q *Inquiry, s *Step, index int) *Suspect {
	role := Change
	if slices.Contains([]string{"rollout restart", "drain", "evict", "set env"}, kubectl.Scan(s.Commands[index].Line).Verb) {
		role = Occasion
	}
	return &Suspect{
		Variation: variation.Variation{Skips: []variation.Skip{{Step: s.ID, Command: index + 1}}},
		Role:      role, Rank: Unusual, Step: s,
		Fact:    fmt.Sprintf("%s ran “%s”", s.Title, q.short(s.Commands[index].Line)),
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

// ofEdits returns a suspect for each field in which a manifest differs from the one before.
func ofEdits(q *Inquiry, d *document) (all []*Suspect) {
	for _, undo := range variation.Undo(d.root(), d.earlier.root().Value) {
		s := editing(d, undo)
		s.Role, s.Rank = roleOfEdit(d.step, d.ref, s.Field), q.rankOf(d.ref, s.Field, Unusual)
		describeUndo(s, d, undo)
		if s.Role != Change || s.Field == "image" { // They are what the step is for.
			s.Advice = ""
		}
		all = append(all, s)
	}
	return all
}

func describeUndo(s *Suspect, d *document, undo variation.Edit) {
	now, earlier := d.show(undo.Field), d.earlier.show(variation.Field{Path: undo.Path, Value: undo.To})
	step, object := d.step.Title, refs.Title(d.ref)
	switch {
	case undo.To == nil:
		s.Fact = fmt.Sprintf("%s added %s to %s", step, now, object)
		s.Without = "without " + now.name
		s.Advice = fmt.Sprintf("remove %s from %s", now.name, object)
		return
	case undo.Value == nil:
		s.Fact = fmt.Sprintf("%s removed %s from %s", step, earlier.name, object)
	case now.value == "" || earlier.value == "":
		s.Fact = fmt.Sprintf("%s changed %s of %s", step, now.name, object)
	default:
		s.Fact = fmt.Sprintf("%s changed %s of %s from %s to %s", step, now.name, object, earlier.value, now.value)
	}
	s.Without = "with the earlier " + earlier.name
	s.Advice = fmt.Sprintf("keep the earlier %s of %s", earlier.name, object)
}
