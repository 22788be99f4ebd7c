package origins

import (
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// reader reads the field of an input from the versions of one object.
type reader struct {
	in decision.Input
	// prefix is the path of the pods' template with a dot if the input is about its pods, and otherwise "".
	prefix string
}

// field says who has given a field the value that a decision has read. That of a pod is usually the one of its workload's template.
func (t *Tracer) field(in decision.Input, d *decision.Recorded) *trail {
	o := t.lastKnown(in.Object, d.At)
	if o == nil || !t.HasLog() {
		return nil
	}
	r, at := reader{in: in}, d.At
	if in.OfTemplate {
		r.prefix = templatePrefix(o)
	}
	for range deepestOwner {
		v := t.lastChange(o, r, at, d)
		owner, above := t.inherited(o, r, v, at)
		if owner == nil {
			return t.fieldChange(v, r, o)
		}
		if admitted := t.admitted(v, r, owner, above); admitted != nil {
			return admitted
		}
		if v != nil {
			at = v.at
		}
		o, r = owner, above
	}
	return nil
}

func templatePrefix(o api.Object) string {
	if api.ResourceOf(o) == api.CronJobs {
		return "spec.jobTemplate.spec.template."
	}
	return "spec.template."
}

// inherited returns the controller from whose template an object has a field since it was created, and how to read it there.
func (t *Tracer) inherited(o api.Object, r reader, last *version, at sim.Time) (api.Object, reader) {
	owner := t.controller(o, at)
	if owner == nil || !isWorkload(owner) || last != nil && last.old != nil {
		return nil, r
	}
	switch _, isPod := o.(*corev1.Pod); {
	case isPod, r.prefix != "":
		r.prefix = templatePrefix(owner)
	case api.ResourceOf(owner) == api.CronJobs:
		r.prefix = "spec.jobTemplate."
	default:
		return nil, r
	}
	return owner, r
}

// lastChange returns the last version of an object that has changed a field in a way that matters to a decision, or nil.
func (t *Tracer) lastChange(o api.Object, r reader, at sim.Time, d *decision.Recorded) *version {
	ofSpec := strings.HasPrefix(r.prefix+r.in.Field, "spec") || r.in.Container != ""
	return t.lastWhere(decision.Of(o), at, func(v *version) bool {
		switch {
		case v.old == nil || v.object == nil:
			return v.old == nil
		case v.of.Resource == api.Pods && r.in.Field == "metadata.labels" && t.stepOf(v) == nil:
			return false // A binding adds the labels of the node's topology.
		case ofSpec && v.of.Resource != api.Pods && v.old.GetGeneration() > 0 && v.old.GetGeneration() == v.object.GetGeneration():
			return false
		}
		old, now := r.leaves(t.treeOf(v.old)), r.leaves(t.treeOf(v.object))
		if r.in.Field == "image" && d.Class != decision.Image {
			return !slices.EqualFunc(old, now, func(a, b leaf) bool { return t.BehaveAlike(a.value, b.value) })
		}
		return !slices.Equal(old, now)
	})
}

func (r reader) leaves(o tree) []leaf {
	all := leavesOf(o, r.prefix, r.in)
	if r.in.Value != "" {
		all = slices.DeleteFunc(all, func(l leaf) bool { return l.value != r.in.Value })
	}
	return all
}

// fieldChange returns the trail of a version that has set a field. If that is nil, the object had it before the run began.
func (t *Tracer) fieldChange(v *version, r reader, o api.Object) *trail {
	name := decision.Of(o)
	field := shortPath(strings.TrimSuffix(r.in.Field+"."+r.in.Key, "."))
	s := source{kind: reports.OriginField, object: name, field: strings.TrimSuffix(field, ".key"), creation: true}
	step := t.stepOf(v)
	switch {
	case r.in.Value != "" && len(r.leaves(t.treeOf(o))) == 0:
		return nil
	case v == nil, v.at < t.Began:
		text := "has " + t.values(r, o, s.field)
		return &trail{links: []link{{at: t.Began, about: name, text: text, minor: true}}, source: s}
	case step == nil:
		return t.byComponent(v, r)
	}
	s.step, s.at, s.creation = step, v.at, v.old == nil
	s.absent = len(r.leaves(t.treeOf(v.object))) == 0
	if !s.creation {
		return t.byStep(step, v, t.edit(v, r), s.field)
	}
	text := fmt.Sprintf("%s created %s with %s", step.Title, name, t.values(r, v.object, s.field))
	if s.absent {
		text = fmt.Sprintf("%s created %s without %s", step.Title, name, s.field)
	}
	return &trail{links: []link{{at: v.at, text: text, step: step}}, source: s}
}

// byComponent says why a component has set a field. That of a new claim is the one of its StatefulSet's template.
func (t *Tracer) byComponent(v *version, r reader) *trail {
	if v.of.Resource != api.PersistentVolumeClaims || v.old != nil {
		return t.change(v)
	}
	for _, set := range api.Items[*appsv1.StatefulSet](t.list(api.StatefulSets, v.object.GetNamespace(), nil, v.at)) {
		isItsTemplate := func(c corev1.PersistentVolumeClaim) bool {
			return strings.HasPrefix(v.object.GetName(), c.Name+"-"+set.Name+"-")
		}
		if slices.ContainsFunc(set.Spec.VolumeClaimTemplates, isItsTemplate) {
			return t.field(decision.Field(decision.Of(set), "spec.volumeClaimTemplates."+r.in.Field), &decision.Recorded{At: v.at})
		}
	}
	return t.change(v)
}

// longestValues is the length of the longest paths and values that a link shows.
const longestValues = 100

// values describes the value of a field, in a way that continues "with" or "has".
func (t *Tracer) values(r reader, o api.Object, field string) string {
	const most = 2
	all, shown := r.leaves(t.treeOf(o)), r.leaves(t.shownTree(o))
	if len(all) == 0 {
		return "no " + field
	}
	var parts []string
	for _, l := range all {
		if len(all) > most || !isShown(l, shown) {
			return "its " + field
		}
		parts = append(parts, shortPath(l.path)+": "+l.value)
	}
	if text := strings.Join(parts, " and "); len(text) <= longestValues {
		return text
	}
	return "its " + field
}

// verbs describe changes of single fields that have a name of their own.
var verbs = map[string]string{
	"unschedulable": "cordoned",
	"annotations.kubectl.kubernetes.io/restartedAt": "restarted",
}

// edit describes what a version has changed in a field, in a way that continues the name of its author.
func (t *Tracer) edit(v *version, r reader) string {
	added, removed := difference(r.leaves(t.treeOf(v.old)), r.leaves(t.treeOf(v.object)))
	return describeEdit(v, added, removed, r.leaves(t.shownTree(v.object)))
}

// describeEdit is edit for some of the leaves that have changed. shown are those whose values are no free text.
func describeEdit(v *version, added, removed, shown []leaf) string {
	switch {
	case len(added) == 0 && len(removed) == 0:
		return "changed " + v.of.String()
	case len(added) == 0:
		return fmt.Sprintf("removed %s from %s", shortPath(commonPath(removed)), v.of)
	case len(added) == 1 && verbs[shortPath(added[0].path)] != "":
		return verbs[shortPath(added[0].path)] + " " + v.of.String()
	case len(added) == 1 && added[0].path == "spec.taints.key":
		return "tainted " + v.of.String() + " with " + added[0].value
	case len(added) == 1 && isShown(added[0], shown):
		return fmt.Sprintf("set %s of %s to %s", shortPath(added[0].path), v.of, added[0].value)
	}
	return fmt.Sprintf("changed %s of %s", shortPath(commonPath(added)), v.of)
}
