package origins

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
	"github.com/fauxkube/fauxkube/sim/sorting"
)

// Deed is one thing that a step has done.
type Deed struct {
	// Object is what the step has acted on, if that is known. A workload stands for its pods.
	Object reports.Ref
	// Field has the same form as that of a Lead.
	Field string
	// Text is a redacted sentence that begins with the step.
	Text string
	Kind DeedKind
}

// DeedKind classifies deeds.
type DeedKind int

// Values of DeedKind, in the order in which Deeds returns them.
const (
	Disturbed DeedKind = iota + 1 // a fault, a load, requests, or an action on machines
	Changed                       // a field has got another value
	Deleted                       // an object other than a pod was deleted
	Created                       // an object was created
	Routine                       // a restart, scaling, a cordon, the end of a pod, or an image that behaves like the old one
)

// mostDeeds is how many deeds of a step are returned, and mostWrites how many of its writes are looked at.
const (
	mostDeeds  = 20
	mostWrites = 500
)

// Deeds returns what a step has done. A run without a log knows only the disturbances.
func (t *Tracer) Deeds(stepID string) []Deed {
	all := t.disturbancesBy(stepID)
	for _, v := range t.writesBy(stepID) {
		all = append(all, t.deedsIn(v)...)
	}
	sorting.Stable(all, func(a, b Deed) int { return int(a.Kind - b.Kind) })
	all = slices.Compact(all)
	return all[:min(len(all), mostDeeds)]
}

func (t *Tracer) disturbancesBy(stepID string) (all []Deed) {
	for i := range t.Harms {
		h := &t.Harms[i]
		if h.Step.ID != stepID {
			continue
		}
		d := Deed{Text: t.short(t.began(h).links[0].text), Kind: Disturbed}
		if len(h.Objects) > 0 {
			d.Object = h.Objects[0]
		}
		if o := t.lastKnown(t.object(d.Object), h.From); o != nil {
			d.Object = refs.Of(t.top(o, h.From))
		}
		all = append(all, d)
	}
	return all
}

// writesBy returns the first versions that a step has written.
func (t *Tracer) writesBy(stepID string) (all []*version) {
	for _, v := range t.all {
		if step := t.stepOf(v); step != nil && step.ID == stepID && len(all) < mostWrites {
			all = append(all, v)
		}
	}
	return all
}

// deedsIn returns the deeds in a version that a step has written.
func (t *Tracer) deedsIn(v *version) []Deed {
	step := t.stepOf(v)
	d := Deed{Object: refs.Of(t.top(v.latest(), v.at)), Kind: Deleted}
	switch {
	case v.old == nil:
		d.Kind = Created
	case v.object != nil && !v.deletes():
		return t.editsIn(v, step)
	case v.of.Resource == api.Pods:
		d.Kind = Routine
	}
	if step.Fault {
		d.Kind = Disturbed
	}
	d.Text = t.short(t.deed(step, v).links[0].text)
	return []Deed{d}
}

// editsIn returns a deed for each setting that a version has changed.
func (t *Tracer) editsIn(v *version, step *Step) (all []Deed) {
	for _, path := range append(t.contentOf(v), "metadata.annotations", "metadata.finalizers") {
		r := reader{in: decision.Field(v.of, path)}
		for _, e := range bySetting(difference(r.leaves(t.treeOf(v.old)), r.leaves(t.treeOf(v.object)))) {
			d := Deed{Object: refs.Of(t.top(v.object, v.at)), Field: shortPath(commonPath(slices.Concat(e.added, e.removed))), Kind: Changed}
			d.Text = t.short(step.Title + " " + describeEdit(v, e.added, e.removed, r.leaves(t.shownTree(v.object))))
			if t.isRoutine(e) {
				d.Kind = Routine
			}
			all = append(all, d)
		}
	}
	return all
}

func (t *Tracer) isRoutine(e settingEdit) bool {
	if e.setting == "image" {
		return slices.EqualFunc(e.removed, e.added, func(a, b leaf) bool { return t.BehaveAlike(a.value, b.value) })
	}
	return e.setting == "replicas" || verbs[e.setting] != ""
}

// settingEdit is the change of one setting, such as a probe, a limit or a label.
type settingEdit struct {
	setting        string
	added, removed []leaf
}

// bookkeeping are the settings that kubectl and the API server change along with others.
var bookkeeping = []string{
	"annotations." + corev1.LastAppliedConfigAnnotation,
	"annotations.deployment.kubernetes.io/revision",
	"annotations.deprecated.daemonset.template.generation",
}

// bySetting groups the leaves that have changed.
func bySetting(added, removed []leaf) (all []settingEdit) {
	for n, l := range slices.Concat(added, removed) {
		setting := settingOf(l.path)
		i := slices.IndexFunc(all, func(e settingEdit) bool { return e.setting == setting })
		if i < 0 {
			i = len(all)
			all = append(all, settingEdit{setting: setting})
		}
		if n < len(added) {
			all[i].added = append(all[i].added, l)
		} else {
			all[i].removed = append(all[i].removed, l)
		}
	}
	return slices.DeleteFunc(all, func(e settingEdit) bool { return slices.Contains(bookkeeping, e.setting) })
}

// settingOf returns the setting that a path belongs to. Each entry of some maps is a setting of its own.
func settingOf(path string) string {
	path = shortPath(path)
	field, _, _ := strings.Cut(path, ".")
	if slices.Contains([]string{"annotations", "labels", "resources", "data", "hard"}, field) {
		return path
	}
	return field
}
