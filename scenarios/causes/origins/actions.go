package origins

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/values"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// deedFinder finds what steps have done.
type deedFinder struct {
	*inquiry
	changes *changeQuestions
}

// Deed is one thing that a step has done.
type Deed struct {
	// Object is what the step has acted on, if that is known. A workload stands for its pods.
	Object reports.Ref
	// Field has the same form as that of a Lead.
	Field string
	// Text is a redacted sentence that begins with the step.
	Text string
	Kind DeedKind
	// RollsOut says that the same write has changed the template of the object's pods.
	RollsOut bool
}

// DeedKind classifies deeds.
type DeedKind int

// Values of DeedKind, in the order in which Deeds returns them.
const (
	Disturbed DeedKind = iota + 1 // a fault, a load, requests, or an action on machines
	Changed                       // a field has got another value
	Deleted                       // an object other than a pod was deleted
	Created                       // an object was created
	Routine                       // a restart, more replicas, a cordon, the end of a pod, or an image that behaves like the old one
)

// mostDeeds is how many deeds of a step are returned, and mostWrites how many of its writes are looked at.
const (
	mostDeeds  = 20
	mostWrites = 500
)

func (f *deedFinder) ofStep(stepID string) []Deed {
	all := f.disturbancesBy(stepID)
	for _, v := range f.writesBy(stepID) {
		all = append(all, f.deedsIn(v)...)
	}
	slices.SortStableFunc(all, func(a, b Deed) int { return int(a.Kind - b.Kind) })
	all = slices.Compact(all)
	return all[:min(len(all), mostDeeds)]
}

func (f *deedFinder) disturbancesBy(stepID string) (all []Deed) {
	for i := range f.Harms {
		h := &f.Harms[i]
		if h.Step.ID != stepID {
			continue
		}
		d := Deed{Text: f.short(f.beginningWith(h).Links[0].Text), Kind: Disturbed}
		if len(h.Objects) > 0 {
			d.Object = h.Objects[0]
		}
		if o := f.LastKnown(f.NameOf(d.Object), h.From); o != nil {
			d.Object = refs.Of(f.Top(o, h.From))
		}
		all = append(all, d)
	}
	return all
}

// writesBy returns the first versions that a step has written.
func (f *deedFinder) writesBy(stepID string) (all []*past.Version) {
	for _, v := range f.All {
		if step := f.StepOf(v); step != nil && step.ID == stepID && len(all) < mostWrites {
			all = append(all, v)
		}
	}
	return all
}

// deedsIn returns the deeds in a version that a step has written.
func (f *deedFinder) deedsIn(v *past.Version) []Deed {
	step := f.StepOf(v)
	d := Deed{Object: refs.Of(f.Top(v.Latest(), v.At)), Kind: Deleted}
	switch {
	case v.Old == nil:
		d.Kind = Created
	case v.Object != nil && !v.Deletes():
		return f.editsIn(v, step)
	case v.Of.Resource == api.Pods:
		d.Kind = Routine
	}
	if step.Fault {
		d.Kind = Disturbed
	}
	d.Text = f.short(f.changes.deed(step, v).Links[0].Text)
	return []Deed{d}
}

// editsIn returns a deed for each setting that a version has changed.
func (f *deedFinder) editsIn(v *past.Version, step *past.Step) (all []Deed) {
	for _, path := range append(f.trees.ContentOf(v), "metadata.annotations", "metadata.finalizers") {
		r := values.Reader{In: decision.Field(v.Of, path)}
		for _, e := range values.BySetting(values.Difference(r.Leaves(f.trees.Of(v.Old)), r.Leaves(f.trees.Of(v.Object)))) {
			field := values.ShortPath(values.CommonPath(slices.Concat(e.Added, e.Removed)))
			d := Deed{Object: refs.Of(f.Top(v.Object, v.At)), Field: field, Kind: Changed}
			d.Text = f.short(step.Title + " " + values.DescribeEdit(v, e.Added, e.Removed, r.Leaves(f.trees.Shown(v.Object))))
			d.RollsOut = rollsOut(v)
			if f.isRoutine(e) && !(e.Setting == "replicas" && shrinks(v)) {
				d.Kind = Routine
			}
			all = append(all, d)
		}
	}
	return all
}

func rollsOut(v *past.Version) bool {
	canRestart := slices.Contains([]*api.Resource{api.Deployments, api.StatefulSets, api.DaemonSets}, v.Of.Resource)
	return canRestart && !equality.Semantic.DeepEqual(api.PodTemplate(v.Old), api.PodTemplate(v.Object))
}

func shrinks(v *past.Version) bool {
	before, _ := api.ReplicasOf(v.Old)
	after, _ := api.ReplicasOf(v.Object)
	return after.Desired < before.Desired
}

func (f *deedFinder) isRoutine(e values.SettingEdit) bool {
	if e.Setting == "image" {
		return slices.EqualFunc(e.Removed, e.Added, func(a, b values.Leaf) bool { return f.behaveAlike(a.Value, b.Value) })
	}
	return e.Setting == "replicas" || values.Verbs[e.Setting] != ""
}
