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
	"github.com/fauxkube/fauxkube/sim"
)

// unready says why an object is not in its desired state. It is nil if it is, or if nothing is known.
func (t *Tracer) unready(name decision.Object, at sim.Time) *trail {
	if name.Resource == nil {
		return nil
	}
	return t.ask(question{"unready", name, at}, func() *trail {
		o := t.get(name, at)
		switch {
		case name.Resource == api.Nodes:
			return t.node(name.Key, at)
		case o == nil && t.lastKnown(name, at) == nil && name.Resource != api.PersistentVolumeClaims:
			return nil
		case o == nil:
			return t.existence(name, at).lasting(true)
		case o.GetDeletionTimestamp() != nil:
			return t.notGone(o, at)
		}
		return t.existing(o, at)
	})
}

// existing is unready for an object that exists and is not being deleted.
func (t *Tracer) existing(o api.Object, at sim.Time) *trail {
	name := decision.Of(o)
	switch o := o.(type) {
	case *corev1.Pod:
		if t.serves(o, at) || hasCompleted(o) {
			return nil
		}
		return t.pod(o, at)
	case *corev1.Service:
		return t.noEndpoints(o, at)
	case *corev1.Endpoints:
		return t.unready(decision.Named(api.Services, o.Namespace, o.Name), at)
	case *discoveryv1.EndpointSlice:
		return t.unready(decision.Named(api.Services, o.Namespace, o.Labels[discoveryv1.LabelServiceName]), at)
	case *policyv1.PodDisruptionBudget:
		return t.podsOf(name, at)
	case *autoscalingv2.HorizontalPodAutoscaler:
		return t.explain(t.decided(name, decision.Progress, at.Add(-time.Minute), at, anyEffect), nil)
	}
	if isWorkload(o) {
		return t.workload(o, at)
	}
	if t.findings[refOf(name)] == nil && (name.Resource.ReadyWhen == "" || name.Resource.IsReady(o)) && !name.Resource.Custom {
		return nil
	}
	since := max(t.createdAt(name, at), t.lastReady(name, at))
	return first(
		func() *trail { return t.explainState(t.decided(name, decision.Write, since, at, anyEffect)) },
		func() *trail { return t.explainState(standingHarm(t, name, since, at)) },
		func() *trail { return t.worstOf(t.parts(o, at), at) },
		func() *trail { return t.warned(o, at) },
	)
}

// standingHarm returns the latest decision against the progress of an object, or nil if a later one has lifted it.
func standingHarm(t *Tracer, name decision.Object, since, at sim.Time) *decision.Recorded {
	d := t.decided(name, decision.Progress, since, at, func(d *decision.Recorded) bool { return d.Effect != decision.Delays })
	if d == nil || !isHarm(d) {
		return nil
	}
	return d
}

// explainState is explain, and puts the root at the object unless the decision has a class.
func (t *Tracer) explainState(d *decision.Recorded) *trail {
	found := t.explain(d, nil)
	if found != nil && d.Class == "" {
		found.root = t.stateOf(d.About, reports.Reason(d.Reason), d.At)
	}
	return found
}

// parts returns what an object waits for: the objects that it controls, and for a claim the pods without a node that use it.
func (t *Tracer) parts(o api.Object, at sim.Time) (all []api.Object) {
	for _, name := range t.children(o) {
		if child := t.get(name, at); child != nil {
			all = append(all, child)
		}
	}
	if api.ResourceOf(o) != api.PersistentVolumeClaims {
		return all
	}
	for _, pod := range api.Items[*corev1.Pod](t.list(api.Pods, o.GetNamespace(), nil, at)) {
		for i := range pod.Spec.Volumes {
			if claim, _ := api.ClaimOf(pod, &pod.Spec.Volumes[i]); claim == o.GetName() && pod.Spec.NodeName == "" && t.isRefused(pod, at) {
				all = append(all, pod)
			}
		}
	}
	return all
}

// isRefused reports whether the scheduler has refused a pod for other reasons than its volumes.
func (t *Tracer) isRefused(pod *corev1.Pod, at sim.Time) bool {
	d := t.decided(decision.Of(pod), decision.Progress, 0, at, anyEffect)
	return d != nil && d.Class == decision.Scheduling && d.Field != "volumes"
}

// warned returns what is known about an object for which no component has recorded a decision: the finding about it, if that has a
// reason.
func (t *Tracer) warned(o api.Object, at sim.Time) *trail {
	name := decision.Of(o)
	f := t.findings[refOf(name)]
	if f == nil || at != t.Now || slices.Contains(lacksOnlyTime, f.Reason) {
		return nil
	}
	var found *trail
	if pod, isPod := o.(*corev1.Pod); isPod {
		found = t.occasion(pod, at)
	}
	text, _, _ := strings.Cut(cmp.Or(f.Warning, f.Message), ". ") //wording:allow It only shortens the message.
	found = found.then(link{at: at, text: name.String() + ": " + text}).suspecting(suspect{object: name})
	found.root, found.lasts = t.stateOf(name, f.Reason, at), true
	return found
}

// lacksOnlyTime are the reasons of findings that say no more than that an object is not ready.
var lacksOnlyTime = []reports.Reason{
	reasonNotReady, "NotScheduled", "Unobserved", "PodsMissing", "WaitForFirstConsumer", "WaitForPodScheduled",
}

// notGone says why an object that is being deleted still exists.
func (t *Tracer) notGone(o api.Object, at sim.Time) *trail {
	if pod, isPod := o.(*corev1.Pod); isPod {
		return t.lingering(pod, at)
	}
	name := decision.Of(o)
	deletion := t.lastWhere(name, at, (*version).deletes)
	var since sim.Time
	if deletion != nil {
		since = deletion.at
	}
	occasion := func() *trail { return t.change(deletion) }
	stays := link{at: at, about: name, text: "is not removed", minor: true}
	finalizers := own(name, at, decision.Refuses, "Terminating", "waits for the finalizers "+strings.Join(o.GetFinalizers(), ", "),
		decision.Field(name, "metadata.finalizers"))
	return first(
		func() *trail { return t.explain(t.decided(name, decision.Write, since, at, anyEffect), occasion) },
		func() *trail { return t.explain(t.decided(name, decision.Progress, since, at, isHarm), occasion) },
		func() *trail { return t.worstOf(t.contents(o, at), at).continued(stays) },
		func() *trail { return t.stalled(controllerManager, since, at).continued(stays) },
		func() *trail {
			if len(o.GetFinalizers()) == 0 {
				return occasion()
			}
			return t.explain(finalizers, occasion)
		},
	)
}

// contents returns the objects that are being deleted in a namespace, or that another object controls.
func (t *Tracer) contents(o api.Object, at sim.Time) []api.Object {
	all := t.parts(o, at)
	if api.ResourceOf(o) == api.Namespaces {
		for _, r := range t.store.Resources() {
			if r.Namespaced {
				all = append(all, t.list(r, o.GetName(), nil, at)...)
			}
		}
	}
	return slices.DeleteFunc(all, func(o api.Object) bool { return o.GetDeletionTimestamp() == nil })
}
