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
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/values"
	"github.com/fauxkube/fauxkube/sim"
)

// changeQuestions asks why a version was written.
type changeQuestions struct {
	*inquiry
	inputs    *inputQuestions
	nodes     *nodeQuestions
	objects   *objectQuestions
	pods      *podQuestions
	workloads *workloadQuestions
}

// why says why a version was written.
func (q *changeQuestions) why(v *past.Version) *trails.Trail {
	if v == nil || v.At < q.Began {
		return nil
	}
	return q.ask(question{"change", v.Of, v.At}, func() *trails.Trail {
		if step := q.StepOf(v); step != nil {
			return q.deed(step, v)
		}
		switch o := v.Latest().(type) {
		case *corev1.Node:
			return q.nodes.nodeChange(v)
		case *corev1.Event:
			return q.event(o, v)
		case *corev1.Pod:
			if v.Old != nil && !v.Deletes() {
				return q.pods.podChange(v)
			}
		}
		return trails.First(
			func() *trails.Trail { return q.inputs.explain(q.actBehind(v), nil) },
			func() *trails.Trail { return q.byController(v) },
			func() *trails.Trail { return q.why(q.Previous(v)) },
		)
	})
}

// actTime is how long a component may need to carry out a decision.
const actTime = 15 * time.Second

// actBehind returns the decision that a deletion or a change of size has carried out, or nil.
func (q *changeQuestions) actBehind(v *past.Version) *decision.Recorded {
	from := v.At.Add(-actTime)
	switch {
	case v.Deletes():
		// What has ended a container deletes nothing.
		deletes := func(d *decision.Recorded) bool { return acts(d) && d.Class != decision.State }
		return q.Decided(v.Of, decision.Progress, from, v.At, deletes)
	case past.ChangesSpec(v):
		return q.Decided(v.Of, decision.Size, from, v.At, acts)
	}
	return q.Decided(v.Of, decision.Progress, from, v.At, acts)
}

// byController says why a controller has created or resized what it controls, or has deleted it when it failed. It is nil for other
// changes.
func (q *changeQuestions) byController(v *past.Version) *trails.Trail {
	owner := q.Controller(v.Latest(), v.At)
	switch {
	case owner == nil:
		return nil
	case v.Deletes() && api.ResourceOf(owner) == api.Jobs:
		return q.inputs.explain(q.Decided(decision.Of(owner), decision.Progress, 0, v.At, acts), nil)
	case v.Deletes():
		return nil
	case v.Old == nil && v.Of.Resource == api.Pods:
		return q.workloads.wanted(owner, v).OnlySeen()
	case past.ChangesSpec(v) && past.IsWorkload(owner):
		return q.rollOut(owner, v)
	}
	return nil
}

// lastSpec returns the last version that has changed the spec of an object, or nil. A new generation alone may be a new annotation.
func (q *changeQuestions) lastSpec(o api.Object, at sim.Time) *past.Version {
	return q.LastWhere(decision.Of(o), at, func(v *past.Version) bool {
		return v.Old == nil || past.ChangesSpec(v) && !reflect.DeepEqual(q.trees.Of(v.Old)["spec"], q.trees.Of(v.Object)["spec"])
	})
}

// rollOut says why a workload has resized one that it controls. A strategy that takes replicas away is a link of its own.
func (q *changeQuestions) rollOut(owner api.Object, v *past.Version) *trails.Trail {
	spec := q.lastSpec(owner, v.At)
	found := q.why(spec)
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
	found = found.SuspectingFields(decision.Of(d), "strategy")
	return found.Continued(trails.Link{At: spec.At, About: decision.Of(d), Text: text, Minor: d.Spec.Strategy.RollingUpdate != nil})
}

// deed returns the trail that begins with the write of a step.
func (q *changeQuestions) deed(step *past.Step, v *past.Version) *trails.Trail {
	switch {
	case v.Old == nil:
		found := q.byStep(step, v, "created "+v.Of.String(), "")
		found.Source.Creation = true
		return found
	case isEviction(v):
		return q.byStep(step, v, "evicted "+v.Of.String(), "")
	case v.Object == nil || v.Deletes():
		return q.byStep(step, v, "deleted "+v.Of.String(), "")
	}
	for _, path := range q.trees.ContentOf(v) {
		r := values.Reader{In: decision.Field(v.Of, path)}
		if added, removed := values.Difference(r.Leaves(q.trees.Of(v.Old)), r.Leaves(q.trees.Of(v.Object))); len(added)+len(removed) > 0 {
			return q.byStep(step, v, q.trees.Edit(v, r), values.ShortPath(values.CommonPath(append(added, removed...))))
		}
	}
	return q.byStep(step, v, "changed "+v.Of.String(), "")
}

func isEviction(v *past.Version) bool {
	pod, isPod := v.Latest().(*corev1.Pod)
	if !isPod || pod.DeletionTimestamp == nil && v.Object != nil {
		return false
	}
	c := api.PodCondition(pod, corev1.DisruptionTarget)
	return c != nil && c.Reason == "EvictionByEvictionAPI"
}

// byStep returns a trail of one link that says what a step has done.
func (q *changeQuestions) byStep(step *past.Step, v *past.Version, what, field string) *trails.Trail {
	s := trails.Source{Kind: reports.OriginStep, Step: step, At: v.At, Object: v.Of, Field: field}
	if step.Fault {
		s.Kind = reports.OriginFault
	}
	return &trails.Trail{Links: []trails.Link{{At: v.At, Text: step.Title + " " + what, Step: step}}, Source: s}
}

// existence says why an object exists, or why it does not.
func (q *changeQuestions) existence(o decision.Object, at sim.Time) *trails.Trail {
	if deletion := q.LastWhere(o, at, (*past.Version).Deletes); deletion != nil {
		return q.why(deletion)
	}
	if all := q.History(o, at); len(all) > 0 && all[0].Old == nil {
		return q.why(all[0])
	}
	if q.Get(o, at) != nil || !q.HasLog() {
		return nil
	}
	missing := trails.Link{At: at, About: o, Text: "does not exist", Minor: true}
	return &trails.Trail{Links: []trails.Link{missing}, Source: trails.Source{Kind: reports.OriginField, Object: o, Creation: true}}
}
