package origins

import (
	"cmp"
	"slices"
	"strings"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/sim"
)

// whyUnready says why an object is not in its desired state. It is nil if it is, or if nothing is known.
func (t *Tracer) whyUnready(name decision.Object, at sim.Time) *chain {
	if name.Resource == nil {
		return nil
	}
	return t.ask(question{"unready", name, at}, func() *chain {
		o := t.Get(name, at)
		switch {
		case name.Resource == api.Nodes:
			return t.whyNodeUnhealthy(name.Key, at)
		case o == nil && t.LastKnown(name, at) == nil && name.Resource != api.PersistentVolumeClaims:
			return nil
		case o == nil:
			return t.whyCreatedOrRemoved(name, at).withLasts(true)
		case o.GetDeletionTimestamp() != nil:
			return t.whyNotRemoved(o, at)
		}
		return t.whyExistingUnready(o, at)
	})
}

// whyExistingUnready is whyUnready for an object that exists and is not being deleted.
func (t *Tracer) whyExistingUnready(o api.Object, at sim.Time) *chain {
	name := decision.Of(o)
	switch o := o.(type) {
	case *corev1.Pod:
		if t.Serves(o, at) || past.HasCompleted(o) {
			return nil
		}
		return t.whyNotServing(o, at)
	case *corev1.Service:
		return t.whyNoEndpoints(o, at)
	case *corev1.Endpoints:
		return t.whyUnready(decision.Named(api.Services, o.Namespace, o.Name), at)
	case *discoveryv1.EndpointSlice:
		return t.whyUnready(decision.Named(api.Services, o.Namespace, o.Labels[discoveryv1.LabelServiceName]), at)
	case *policyv1.PodDisruptionBudget:
		return t.whyPodsMissing(name, at)
	case *autoscalingv2.HorizontalPodAutoscaler:
		return t.explain(t.Decided(name, decision.Progress, at.Add(-time.Minute), at, anyEffect), nil)
	}
	if past.IsWorkload(o) {
		return t.whyWorkloadUnready(o, at)
	}
	if t.findingOf[past.RefOf(name)] == nil && (name.Resource.ReadyWhen == "" || name.Resource.IsReady(o)) && !name.Resource.Custom {
		return nil
	}
	since := max(t.CreatedAt(name, at), t.LastReady(name, at))
	return firstOf(
		func() *chain { return t.explainState(t.Decided(name, decision.Write, since, at, anyEffect)) },
		func() *chain { return t.explainState(t.currentObstacle(name, since, at)) },
		func() *chain { return t.whyAnyUnready(t.dependencies(o, at), at) },
		func() *chain { return t.fromFinding(o, at) },
	)
}

// currentObstacle returns the latest decision against the progress of an object, or nil if a later one has lifted it.
func (t *Tracer) currentObstacle(name decision.Object, since, at sim.Time) *decision.Recorded {
	d := t.Decided(name, decision.Progress, since, at, func(d *decision.Recorded) bool { return d.Effect != decision.Delays })
	if d == nil || !isObstacle(d) {
		return nil
	}
	return d
}

// explainState is explain, and puts the root at the object unless the decision has a class.
func (t *Tracer) explainState(d *decision.Recorded) *chain {
	found := t.explain(d, nil)
	if found != nil && d.Class == "" {
		found.Root = t.stateOf(d.About, reports.Reason(d.Reason), d.At)
	}
	return found
}

// dependencies returns what an object waits for: the objects that it controls, and for a claim the pods without a node that use it.
func (t *Tracer) dependencies(o api.Object, at sim.Time) (all []api.Object) {
	for _, name := range t.Children(o) {
		if child := t.Get(name, at); child != nil {
			all = append(all, child)
		}
	}
	if api.ResourceOf(o) != api.PersistentVolumeClaims {
		return all
	}
	for _, pod := range api.Items[*corev1.Pod](t.List(api.Pods, o.GetNamespace(), nil, at)) {
		for i := range pod.Spec.Volumes {
			claim, _ := api.ClaimOf(pod, &pod.Spec.Volumes[i])
			if claim == o.GetName() && pod.Spec.NodeName == "" && t.isUnschedulable(pod, at) {
				all = append(all, pod)
			}
		}
	}
	return all
}

// isUnschedulable reports whether the scheduler has refused a pod for other reasons than its volumes.
func (t *Tracer) isUnschedulable(pod *corev1.Pod, at sim.Time) bool {
	d := t.Decided(decision.Of(pod), decision.Progress, 0, at, anyEffect)
	return d != nil && d.Class == decision.Scheduling && d.Field != "volumes"
}

// fromFinding returns what is known about an object for which no component has recorded a decision: the finding about it, if that has a
// reason.
func (t *Tracer) fromFinding(o api.Object, at sim.Time) *chain {
	name := decision.Of(o)
	f := t.findingOf[past.RefOf(name)]
	if f == nil || at != t.Now || slices.Contains(lacksOnlyTime, f.Reason) {
		return nil
	}
	var found *chain
	if pod, isPod := o.(*corev1.Pod); isPod {
		found = t.whyNewPodCreated(pod, at)
	}
	text, _, _ := strings.Cut(cmp.Or(f.Warning, f.Message), ". ") //wording:allow It only shortens the message.
	found = found.then(link{At: at, Text: name.String() + ": " + text}).withSuspects(suspect{Object: name})
	found.Root, found.Lasts = t.stateOf(name, f.Reason, at), true
	return found
}

// lacksOnlyTime are the reasons of findings that say no more than that an object is not ready.
var lacksOnlyTime = []reports.Reason{
	reasonNotReady, "NotScheduled", "Unobserved", "PodsMissing", "WaitForFirstConsumer", "WaitForPodScheduled",
}

// whyNotRemoved says why an object that is being deleted still exists.
func (t *Tracer) whyNotRemoved(o api.Object, at sim.Time) *chain {
	if pod, isPod := o.(*corev1.Pod); isPod {
		return t.whyStillTerminating(pod, at)
	}
	name := decision.Of(o)
	deletion := t.Deletion(name, at)
	var since sim.Time
	if deletion != nil {
		since = deletion.At
	}
	trigger := func() *chain { return t.whyWritten(deletion) }
	stays := link{At: at, About: name, Text: "is not removed", Minor: true}
	finalizers := inferred(name, at, decision.Refuses, "Terminating", "waits for the finalizers "+strings.Join(o.GetFinalizers(), ", "),
		decision.Field(name, "metadata.finalizers"))
	return firstOf(
		func() *chain {
			return t.explain(t.Decided(name, decision.Write, since, at, anyEffect), trigger)
		},
		func() *chain {
			return t.explain(t.Decided(name, decision.Progress, since, at, isObstacle), trigger)
		},
		func() *chain { return t.whyAnyUnready(t.terminatingContents(o, at), at).thenIfAny(stays) },
		func() *chain { return t.whyStalled(controllerManager, since, at).thenIfAny(stays) },
		func() *chain {
			if len(o.GetFinalizers()) == 0 {
				return trigger()
			}
			return t.explain(finalizers, trigger)
		},
	)
}

// terminatingContents returns the objects that are being deleted in a namespace, or that another object controls.
func (t *Tracer) terminatingContents(o api.Object, at sim.Time) []api.Object {
	all := t.dependencies(o, at)
	if api.ResourceOf(o) == api.Namespaces {
		for _, r := range t.Store.Resources() {
			if r.Namespaced {
				all = append(all, t.List(r, o.GetName(), nil, at)...)
			}
		}
	}
	return slices.DeleteFunc(all, func(o api.Object) bool { return o.GetDeletionTimestamp() == nil })
}

// maxObjects is how many objects are asked for one answer.
const maxObjects = 200

// whyAnyUnready returns the chain that explains most among those of some objects that are not in their desired state, or nil.
func (t *Tracer) whyAnyUnready(objects []api.Object, at sim.Time) (best *chain) {
	for _, o := range objects[:min(len(objects), maxObjects)] {
		if found := t.whyUnready(decision.Of(o), at); found != nil && (best == nil || explainsMore(found, best)) {
			best = found
		}
	}
	return best
}
