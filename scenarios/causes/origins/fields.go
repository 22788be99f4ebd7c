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
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/values"
	"github.com/fauxkube/fauxkube/sim"
)

// whoSet says who has given a field the value that a decision has read. That of a pod is usually the one of its workload's template.
func (t *Tracer) whoSet(in decision.Input, d *decision.Recorded) *chain {
	o := t.LastKnown(in.Object, d.At)
	if o == nil || !t.HasLog() {
		return nil
	}
	r, at := values.Reader{In: in}, d.At
	if in.OfTemplate {
		r.Prefix = values.TemplatePrefix(o)
	}
	for range past.DeepestOwner {
		v := t.lastFieldChange(o, r, at, d)
		owner, above := t.inheritedFrom(o, r, v, at)
		if owner == nil {
			return t.whyFieldChanged(v, r, o)
		}
		if admitted := t.whoSetAtAdmission(v, r, owner, above); admitted != nil {
			return admitted
		}
		if v != nil {
			at = v.At
		}
		o, r = owner, above
	}
	return nil
}

// whoSetAt is whoSet for a field that no decision has read.
func (t *Tracer) whoSetAt(o decision.Object, field string, at sim.Time) *chain {
	return t.whoSet(decision.Field(o, field), &decision.Recorded{At: at})
}

// inheritedFrom returns the controller from whose template an object has a field since it was created, and how to read it there.
func (t *Tracer) inheritedFrom(o api.Object, r values.Reader, last *past.Version, at sim.Time) (api.Object, values.Reader) {
	owner := t.Controller(o, at)
	if owner == nil || !past.IsWorkload(owner) || last != nil && last.Old != nil {
		return nil, r
	}
	switch _, isPod := o.(*corev1.Pod); {
	case isPod, r.Prefix != "":
		r.Prefix = values.TemplatePrefix(owner)
	case api.ResourceOf(owner) == api.CronJobs:
		r.Prefix = "spec.jobTemplate."
	default:
		return nil, r
	}
	return owner, r
}

// lastFieldChange returns the last version of an object that has changed a field in a way that matters to a decision, or nil.
func (t *Tracer) lastFieldChange(o api.Object, r values.Reader, at sim.Time, d *decision.Recorded) *past.Version {
	ofSpec := strings.HasPrefix(r.Prefix+r.In.Field, "spec") || r.In.Container != ""
	return t.LastWhere(decision.Of(o), at, func(v *past.Version) bool {
		switch {
		case v.Old == nil || v.Object == nil:
			return v.Old == nil
		case v.Of.Resource == api.Pods && r.In.Field == "metadata.labels" && t.StepOf(v) == nil:
			return false // A binding adds the labels of the node's topology.
		case ofSpec && v.Of.Resource != api.Pods && v.Old.GetGeneration() > 0 && v.Old.GetGeneration() == v.Object.GetGeneration():
			return false
		}
		old, now := r.Leaves(t.trees.Of(v.Old)), r.Leaves(t.trees.Of(v.Object))
		if r.In.Field == "image" && d.Class != decision.Image {
			return !slices.EqualFunc(old, now, func(a, b values.Leaf) bool { return t.BehaveAlike(a.Value, b.Value) })
		}
		return !slices.Equal(old, now)
	})
}

// whyFieldChanged returns the chain of a version that has set a field. If that is nil, the object had it before the run began.
func (t *Tracer) whyFieldChanged(v *past.Version, r values.Reader, o api.Object) *chain {
	name := decision.Of(o)
	field := values.ShortPath(strings.TrimSuffix(r.In.Field+"."+r.In.Key, "."))
	s := source{Kind: reports.OriginField, Object: name, Field: strings.TrimSuffix(field, ".key"), Creation: true}
	step := t.StepOf(v)
	switch {
	case r.In.Value != "" && len(r.Leaves(t.trees.Of(o))) == 0:
		return nil
	case v == nil, v.At < t.Began:
		text := "has " + t.trees.Describe(r, o, s.Field)
		return &chain{Links: []link{{At: t.Began, About: name, Text: text, Minor: true}}, Source: s}
	case step == nil:
		return t.whyComponentSet(v, r)
	}
	s.Step, s.At, s.Creation = step, v.At, v.Old == nil
	s.Absent = len(r.Leaves(t.trees.Of(v.Object))) == 0
	if !s.Creation {
		return t.fromStep(step, v, t.trees.Edit(v, r), s.Field)
	}
	text := fmt.Sprintf("%s created %s with %s", step.Title, name, t.trees.Describe(r, v.Object, s.Field))
	if s.Absent {
		text = fmt.Sprintf("%s created %s without %s", step.Title, name, s.Field)
	}
	return &chain{Links: []link{{At: v.At, Text: text, Step: step}}, Source: s}
}

// whyComponentSet says why a component has set a field. That of a new claim is the one of its StatefulSet's template.
func (t *Tracer) whyComponentSet(v *past.Version, r values.Reader) *chain {
	if v.Of.Resource != api.PersistentVolumeClaims || v.Old != nil {
		return t.whyWritten(v)
	}
	for _, set := range api.Items[*appsv1.StatefulSet](t.List(api.StatefulSets, v.Object.GetNamespace(), nil, v.At)) {
		isItsTemplate := func(c corev1.PersistentVolumeClaim) bool {
			return strings.HasPrefix(v.Object.GetName(), c.Name+"-"+set.Name+"-")
		}
		if slices.ContainsFunc(set.Spec.VolumeClaimTemplates, isItsTemplate) {
			return t.whoSetAt(decision.Of(set), "spec.volumeClaimTemplates."+r.In.Field, v.At)
		}
	}
	return t.whyWritten(v)
}
