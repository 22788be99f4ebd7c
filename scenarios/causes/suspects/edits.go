package suspects

import (
	"fmt"

	"github.com/fauxkube/fauxkube/scenarios/causes/variation"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// ofEdits returns a suspect for each field in which a manifest differs from the one before.
func ofEdits(q *Inquiry, d *document) (all []*Suspect) {
	for _, undo := range undoing(d) {
		s := editing(d, undo)
		s.Role, s.Rank = roleOfEdit(d.step, d.ref, s.Field), q.rankOf(d.ref, s.Field, Unusual)
		describeUndo(s, d, undo)
		if undo.To == nil {
			s.Milder, s.Caveat = milder(d, undo.Field), undo.Path.Caveat()
		}
		if s.Role != Change || s.Field == "image" || s.Field == "replicas" { // They are what the step is for.
			s.Advice = ""
		}
		if s.Role == Change && isAmong([]string{"spec.template"}, undo.Path.Keys()) && restartInstead(d.step) != nil {
			s.Restart = editing(d, d.root().At("spec", "template", "metadata", "annotations", "fauxkube.dev/restart").Set("true"))
			s.Restart.Variation, s.Restart.ID = s.Variation.With(s.Restart.Variation), "restart for "+s.ID
		}
		all = append(all, s)
	}
	return all
}

// undoing returns the edits that turn a manifest into the one before. Each amount of resources that was added is one of them.
func undoing(d *document) (all []variation.Edit) {
	for _, undo := range variation.Undo(d.root(), d.earlier.root().Value) {
		if undo.To != nil || !overlap("resources", undo.Path.Keys()) || len(undo.Children()) == 0 {
			all = append(all, undo)
			continue
		}
		for _, f := range optionalFields(d, undo.Field) {
			all = append(all, f.Set(nil))
		}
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
