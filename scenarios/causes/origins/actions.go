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

// Action is one thing that a step has done.
type Action struct {
	// Object is what the step has acted on, if that is known. A workload stands for its pods.
	Object reports.Ref
	// Field has the same form as that of a Candidate.
	Field string
	// Text is a redacted sentence that begins with the step.
	Text string
	Kind ActionKind
	// RollsOut says that the same write has changed the template of the object's pods.
	RollsOut bool
}

// ActionKind classifies actions.
type ActionKind int

// Values of ActionKind, in the order in which Actions returns them.
const (
	Disturbed ActionKind = iota + 1 // a fault, a load, requests, or an action on machines
	Changed                         // a field has got another value
	Deleted                         // an object other than a pod was deleted
	Created                         // an object was created
	Routine                         // a restart, more replicas, a cordon, the end of a pod, or an image that behaves like the old one
)

// maxActions is how many actions of a step are returned, and maxWrites how many of its writes are looked at.
const (
	maxActions = 20
	maxWrites  = 500
)

// Actions returns what a step has done. A run without a log knows only the disturbances.
func (t *Tracer) Actions(stepID string) []Action {
	all := t.disturbancesBy(stepID)
	for _, v := range t.writesBy(stepID) {
		all = append(all, t.actionsIn(v)...)
	}
	slices.SortStableFunc(all, func(a, b Action) int { return int(a.Kind - b.Kind) })
	all = slices.Compact(all)
	return all[:min(len(all), maxActions)]
}

func (t *Tracer) disturbancesBy(stepID string) (all []Action) {
	for i := range t.Disturbances {
		h := &t.Disturbances[i]
		if h.Step.ID != stepID {
			continue
		}
		d := Action{Text: t.redactAndShorten(t.fromDisturbance(h).Links[0].Text), Kind: Disturbed}
		if len(h.Objects) > 0 {
			d.Object = h.Objects[0]
		}
		if o := t.LastKnown(t.NameOf(d.Object), h.From); o != nil {
			d.Object = refs.Of(t.Top(o, h.From))
		}
		all = append(all, d)
	}
	return all
}

// writesBy returns the first versions that a step has written.
func (t *Tracer) writesBy(stepID string) (all []*past.Version) {
	for _, v := range t.All {
		if step := t.StepOf(v); step != nil && step.ID == stepID && len(all) < maxWrites {
			all = append(all, v)
		}
	}
	return all
}

// actionsIn returns the actions in a version that a step has written.
func (t *Tracer) actionsIn(v *past.Version) []Action {
	step := t.StepOf(v)
	d := Action{Object: refs.Of(t.Top(v.Latest(), v.At)), Kind: Deleted}
	switch {
	case v.Old == nil:
		d.Kind = Created
	case v.Object != nil && !v.Deletes():
		return t.editsIn(v, step)
	case v.Of.Resource == api.Pods:
		d.Kind = Routine
	}
	if step.Fault {
		d.Kind = Disturbed
	}
	d.Text = t.redactAndShorten(t.fromWrite(step, v).Links[0].Text)
	return []Action{d}
}

// editsIn returns an action for each setting that a version has changed.
func (t *Tracer) editsIn(v *past.Version, step *past.Step) (all []Action) {
	for _, path := range append(t.trees.ContentOf(v), "metadata.annotations", "metadata.finalizers") {
		r := values.Reader{In: decision.Field(v.Of, path)}
		for _, e := range values.BySetting(t.trees.Diff(v, r)) {
			field := values.ShortPath(values.CommonPath(slices.Concat(e.Added, e.Removed)))
			d := Action{Object: refs.Of(t.Top(v.Object, v.At)), Field: field, Kind: Changed}
			d.Text = t.redactAndShorten(step.Title + " " + values.DescribeEdit(v, e.Added, e.Removed, r.Leaves(t.trees.Shown(v.Object))))
			d.RollsOut = rollsOut(v)
			if t.isRoutine(e) && !(e.Setting == "replicas" && shrinks(v)) {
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

func (t *Tracer) isRoutine(e values.SettingEdit) bool {
	if e.Setting == "image" {
		return slices.EqualFunc(e.Removed, e.Added, func(a, b values.Leaf) bool { return t.BehaveAlike(a.Value, b.Value) })
	}
	return e.Setting == "replicas" || values.Verbs[e.Setting] != ""
}
