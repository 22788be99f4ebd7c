package origins

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// change says why a version was written.
func (t *Tracer) change(v *version) *trail {
	if v == nil || v.at < t.Began {
		return nil
	}
	return t.ask(question{"change", v.of, v.at}, func() *trail {
		if step := t.stepOf(v); step != nil {
			return t.deed(step, v)
		}
		switch o := v.latest().(type) {
		case *corev1.Node:
			return t.nodeChange(v)
		case *corev1.Event:
			return t.event(o, v)
		case *corev1.Pod:
			if v.old != nil && !v.deletes() {
				return t.podChange(v)
			}
		}
		return first(
			func() *trail { return t.explain(t.actBehind(v), nil) },
			func() *trail { return t.byController(v) },
			func() *trail { return t.change(t.previous(v)) },
		)
	})
}

// actTime is how long a component may need to carry out a decision.
const actTime = 15 * time.Second

// actBehind returns the decision that a deletion or a change of size has carried out, or nil.
func (t *Tracer) actBehind(v *version) *decision.Recorded {
	from := v.at.Add(-actTime)
	switch {
	case v.deletes():
		// What has ended a container deletes nothing.
		deletes := func(d *decision.Recorded) bool { return acts(d) && d.Class != decision.State }
		return t.decided(v.of, decision.Progress, from, v.at, deletes)
	case changesSpec(v):
		return t.decided(v.of, decision.Size, from, v.at, acts)
	}
	return t.decided(v.of, decision.Progress, from, v.at, acts)
}

func changesSpec(v *version) bool {
	return v.old == nil || v.object != nil && v.old.GetGeneration() != v.object.GetGeneration()
}

// byController says why a controller has created or resized what it controls, or has deleted it when it failed. It is nil for other
// changes.
func (t *Tracer) byController(v *version) *trail {
	owner := t.controller(v.latest(), v.at)
	switch {
	case owner == nil:
		return nil
	case v.deletes() && api.ResourceOf(owner) == api.Jobs:
		return t.explain(t.decided(decision.Of(owner), decision.Progress, 0, v.at, acts), nil)
	case v.deletes():
		return nil
	case v.old == nil && v.of.Resource == api.Pods:
		return t.wanted(owner, v).onlySeen()
	case changesSpec(v) && isWorkload(owner):
		return t.rollOut(owner, v)
	}
	return nil
}

// lastSpec returns the last version that has changed the spec of an object, or nil. A new generation alone may be a new annotation.
func (t *Tracer) lastSpec(o api.Object, at sim.Time) *version {
	return t.lastWhere(decision.Of(o), at, func(v *version) bool {
		return v.old == nil || changesSpec(v) && !reflect.DeepEqual(t.treeOf(v.old)["spec"], t.treeOf(v.object)["spec"])
	})
}

// rollOut says why a workload has resized one that it controls. A strategy that takes replicas away is a link of its own.
func (t *Tracer) rollOut(owner api.Object, v *version) *trail {
	spec := t.lastSpec(owner, v.at)
	found := t.change(spec)
	d, isDeployment := owner.(*appsv1.Deployment)
	if !isDeployment || spec == nil || spec.old == nil ||
		equality.Semantic.DeepEqual(api.PodTemplate(spec.old), api.PodTemplate(spec.object)) {
		return found
	}
	how := "strategy: Recreate"
	if u := d.Spec.Strategy.RollingUpdate; u != nil && u.MaxUnavailable != nil {
		how = "maxUnavailable: " + u.MaxUnavailable.String()
	}
	text := "began a roll-out (" + how + ")"
	found = found.suspectingFields(decision.Of(d), "strategy")
	return found.continued(link{at: spec.at, about: decision.Of(d), text: text, minor: d.Spec.Strategy.RollingUpdate != nil})
}

// previous returns the version whose commit has led to the request that wrote another, or nil.
func (t *Tracer) previous(v *version) *version {
	if v.author == nil || v.author.Cause == 0 {
		return nil
	}
	for c := t.log.Entry(v.author.Cause).Cause; c != 0; c = t.log.Entry(c).Cause {
		if found := t.byRevision[t.log.Entry(c).Revision]; found != nil {
			return found
		}
	}
	return nil
}

// stepOf returns the step that has written a version, or nil if a component has. The version may be nil.
func (t *Tracer) stepOf(v *version) *Step {
	if v == nil || v.author == nil || v.author.Cause == 0 || v.at < t.Began || isComponent(v.author.User) {
		return nil
	}
	for c := t.log.Entry(v.author.Cause).Cause; c != 0 && t.log.Entry(c).Revision == 0; c = t.log.Entry(c).Cause {
		if i := slices.IndexFunc(t.Steps, func(s *Step) bool { return s.ID == t.steps[c] }); i >= 0 {
			return t.Steps[i]
		}
	}
	return t.onlyWriter(v)
}

// onlyWriter returns the step that alone can have written a version, or nil. The log does not lead to a step that has waited for an
// object, since that goes on because of the object's change.
func (t *Tracer) onlyWriter(v *version) *Step {
	var writing, touching []*Step
	for _, s := range t.Steps {
		if v.at < s.Began || s.Ended < v.at {
			continue
		}
		if s.Writes {
			writing = append(writing, s)
		}
		if (s.Writes || s.Fault) && slices.Contains(s.Touched, refOf(v.of)) {
			touching = append(touching, s)
		}
	}
	switch {
	case len(touching) == 1:
		return touching[0]
	case len(writing) == 1:
		return writing[0]
	}
	return nil
}

// isComponent reports whether a user is a part of Kubernetes or a service account.
func isComponent(u *api.User) bool { return u != nil && strings.HasPrefix(u.Name, "system:") }

// deed returns the trail that begins with the write of a step.
func (t *Tracer) deed(step *Step, v *version) *trail {
	switch {
	case v.old == nil:
		found := t.byStep(step, v, "created "+v.of.String(), "")
		found.source.creation = true
		return found
	case isEviction(v):
		return t.byStep(step, v, "evicted "+v.of.String(), "")
	case v.object == nil || v.deletes():
		return t.byStep(step, v, "deleted "+v.of.String(), "")
	}
	for _, path := range t.contentOf(v) {
		r := reader{in: decision.Field(v.of, path)}
		if added, removed := difference(r.leaves(t.treeOf(v.old)), r.leaves(t.treeOf(v.object))); len(added)+len(removed) > 0 {
			return t.byStep(step, v, t.edit(v, r), shortPath(commonPath(append(added, removed...))))
		}
	}
	return t.byStep(step, v, "changed "+v.of.String(), "")
}

// contentOf returns the paths at which a version may have changed what an object says, the most relevant first.
func (t *Tracer) contentOf(v *version) []string {
	all := slices.Concat(slices.Sorted(maps.Keys(t.treeOf(v.old))), slices.Sorted(maps.Keys(t.treeOf(v.object))))
	all = slices.DeleteFunc(all, func(key string) bool { return key == "metadata" || key == "status" })
	slices.Sort(all)
	return append(slices.Compact(all), "metadata.labels")
}

func isEviction(v *version) bool {
	pod, isPod := v.latest().(*corev1.Pod)
	if !isPod || pod.DeletionTimestamp == nil && v.object != nil {
		return false
	}
	c := api.PodCondition(pod, corev1.DisruptionTarget)
	return c != nil && c.Reason == "EvictionByEvictionAPI"
}

// byStep returns a trail of one link that says what a step has done.
func (t *Tracer) byStep(step *Step, v *version, what, field string) *trail {
	s := source{kind: reports.OriginStep, step: step, at: v.at, object: v.of, field: field}
	if step.Fault {
		s.kind = reports.OriginFault
	}
	return &trail{links: []link{{at: v.at, text: step.Title + " " + what, step: step}}, source: s}
}
