package origins

import (
	"reflect"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/values"
	"github.com/fauxkube/fauxkube/sim"
)

// whyWritten says why a version was written.
func (t *Tracer) whyWritten(v *past.Version) *chain {
	if v == nil || v.At < t.Began {
		return nil
	}
	return t.ask(question{"change", v.Of, v.At}, func() *chain {
		if step := t.StepOf(v); step != nil {
			return t.fromWrite(step, v)
		}
		switch o := v.Latest().(type) {
		case *corev1.Node:
			return t.whyNodeChanged(v)
		case *corev1.Event:
			return t.whyEvent(o, v)
		case *corev1.Pod:
			if v.Old != nil && !v.Deletes() {
				return t.whyPodChanged(v)
			}
		}
		return firstOf(
			func() *chain { return t.explain(t.decisionBehind(v), nil) },
			func() *chain { return t.whyControllerWrote(v) },
			func() *chain { return t.whyWritten(t.Previous(v)) },
		)
	})
}

// actTime is how long a component may need to carry out a decision.
const actTime = 15 * time.Second

// decisionBehind returns the decision that a deletion or a change of size has carried out, or nil.
func (t *Tracer) decisionBehind(v *past.Version) *decision.Recorded {
	from := v.At.Add(-actTime)
	switch {
	case v.Deletes():
		// What has ended a container deletes nothing.
		deletes := func(d *decision.Recorded) bool { return acts(d) && d.Class != decision.State }
		return t.Decided(v.Of, decision.Progress, from, v.At, deletes)
	case past.ChangesSpec(v):
		return t.Decided(v.Of, decision.Size, from, v.At, acts)
	}
	return t.Decided(v.Of, decision.Progress, from, v.At, acts)
}

// whyControllerWrote says why a controller has created or resized what it controls, or has deleted it when it failed. It is nil for other
// changes.
func (t *Tracer) whyControllerWrote(v *past.Version) *chain {
	owner := t.Controller(v.Latest(), v.At)
	switch {
	case owner == nil:
		return nil
	case v.Deletes() && api.ResourceOf(owner) == api.Jobs:
		return t.explain(t.Decided(decision.Of(owner), decision.Progress, 0, v.At, acts), nil)
	case v.Deletes():
		return nil
	case v.Old == nil && v.Of.Resource == api.Pods:
		return t.whyPodWanted(owner, v).withoutRefusal()
	case past.ChangesSpec(v) && past.IsWorkload(owner):
		return t.whyRolledOut(owner, v)
	}
	return nil
}

// lastSpec returns the last version that has changed the spec of an object, or nil. A new generation alone may be a new annotation.
func (t *Tracer) lastSpec(o api.Object, at sim.Time) *past.Version {
	return t.LastWhere(decision.Of(o), at, func(v *past.Version) bool {
		return v.Old == nil || past.ChangesSpec(v) && !reflect.DeepEqual(t.trees.Of(v.Old)["spec"], t.trees.Of(v.Object)["spec"])
	})
}

// whyRolledOut says why a workload has resized one that it controls. A strategy that takes replicas away is a link of its own.
func (t *Tracer) whyRolledOut(owner api.Object, v *past.Version) *chain {
	spec := t.lastSpec(owner, v.At)
	found := t.whyWritten(spec)
	d, isDeployment := owner.(*appsv1.Deployment)
	if !isDeployment || spec == nil || spec.Old == nil ||
		equality.Semantic.DeepEqual(api.PodTemplate(spec.Old), api.PodTemplate(spec.Object)) {
		return found
	}
	how := "strategy: Recreate"
	if u := d.Spec.Strategy.RollingUpdate; u != nil && u.MaxUnavailable != nil {
		how = "maxUnavailable: " + u.MaxUnavailable.String()
	}
	text := "began a roll-out (" + how + ")"
	found = found.withSuspectFields(decision.Of(d), "strategy")
	return found.thenIfAny(link{At: spec.At, About: decision.Of(d), Text: text, Minor: d.Spec.Strategy.RollingUpdate != nil})
}

// fromWrite returns the chain that begins with the write of a step.
func (t *Tracer) fromWrite(step *past.Step, v *past.Version) *chain {
	switch {
	case v.Old == nil:
		found := t.fromStep(step, v, "created "+v.Of.String(), "")
		found.Source.Creation = true
		return found
	case isEviction(v):
		return t.fromStep(step, v, "evicted "+v.Of.String(), "")
	case v.Object == nil || v.Deletes():
		return t.fromStep(step, v, "deleted "+v.Of.String(), "")
	}
	for _, path := range t.trees.ContentOf(v) {
		r := values.Reader{In: decision.Field(v.Of, path)}
		if added, removed := t.trees.Diff(v, r); len(added)+len(removed) > 0 {
			return t.fromStep(step, v, t.trees.Edit(v, r), values.ShortPath(values.CommonPath(append(added, removed...))))
		}
	}
	return t.fromStep(step, v, "changed "+v.Of.String(), "")
}

func isEviction(v *past.Version) bool {
	pod, isPod := v.Latest().(*corev1.Pod)
	if !isPod || pod.DeletionTimestamp == nil && v.Object != nil {
		return false
	}
	c := api.PodCondition(pod, corev1.DisruptionTarget)
	return c != nil && c.Reason == "EvictionByEvictionAPI"
}

// fromStep returns a chain of one link that says what a step has done.
func (t *Tracer) fromStep(step *past.Step, v *past.Version, what, field string) *chain {
	s := source{Kind: reports.OriginStep, Step: step, At: v.At, Object: v.Of, Field: field}
	if step.Fault {
		s.Kind = reports.OriginFault
	}
	return &chain{Links: []link{{At: v.At, Text: step.Title + " " + what, Step: step}}, Source: s}
}

// whyCreated says why an object was created. It is nil if the record does not have its creation.
func (t *Tracer) whyCreated(o decision.Object, at sim.Time) *chain {
	if all := t.History(o, at); len(all) > 0 && all[0].Old == nil {
		return t.whyWritten(all[0])
	}
	return nil
}

// whyCreatedOrRemoved says why an object exists, or why it does not.
func (t *Tracer) whyCreatedOrRemoved(o decision.Object, at sim.Time) *chain {
	if deletion := t.Deletion(o, at); deletion != nil {
		return t.whyWritten(deletion)
	}
	if t.Get(o, at) != nil || !t.HasLog() {
		return t.whyCreated(o, at)
	}
	missing := link{At: at, About: o, Text: "does not exist", Minor: true}
	return &chain{Links: []link{missing}, Source: source{Kind: reports.OriginField, Object: o, Creation: true}}
}
