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
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/sim"
)

// objectQuestions asks why an object of any kind is not in its desired state.
type objectQuestions struct {
	*inquiry
	changes   *changeQuestions
	inputs    *inputQuestions
	nodes     *nodeQuestions
	pods      *podQuestions
	services  *serviceQuestions
	stalls    *stallQuestions
	workloads *workloadQuestions
}

// unready says why an object is not in its desired state. It is nil if it is, or if nothing is known.
func (q *objectQuestions) unready(name decision.Object, at sim.Time) *trails.Trail {
	if name.Resource == nil {
		return nil
	}
	return q.ask(question{"unready", name, at}, func() *trails.Trail {
		o := q.Get(name, at)
		switch {
		case name.Resource == api.Nodes:
			return q.nodes.unhealthy(name.Key, at)
		case o == nil && q.LastKnown(name, at) == nil && name.Resource != api.PersistentVolumeClaims:
			return nil
		case o == nil:
			return q.changes.existence(name, at).Lasting(true)
		case o.GetDeletionTimestamp() != nil:
			return q.notGone(o, at)
		}
		return q.existing(o, at)
	})
}

// existing is unready for an object that exists and is not being deleted.
func (q *objectQuestions) existing(o api.Object, at sim.Time) *trails.Trail {
	name := decision.Of(o)
	switch o := o.(type) {
	case *corev1.Pod:
		if q.Serves(o, at) || past.HasCompleted(o) {
			return nil
		}
		return q.pods.notServing(o, at)
	case *corev1.Service:
		return q.services.noEndpoints(o, at)
	case *corev1.Endpoints:
		return q.unready(decision.Named(api.Services, o.Namespace, o.Name), at)
	case *discoveryv1.EndpointSlice:
		return q.unready(decision.Named(api.Services, o.Namespace, o.Labels[discoveryv1.LabelServiceName]), at)
	case *policyv1.PodDisruptionBudget:
		return q.workloads.podsOf(name, at)
	case *autoscalingv2.HorizontalPodAutoscaler:
		return q.inputs.explain(q.Decided(name, decision.Progress, at.Add(-time.Minute), at, anyEffect), nil)
	}
	if past.IsWorkload(o) {
		return q.workloads.unready(o, at)
	}
	if q.findingOf[past.RefOf(name)] == nil && (name.Resource.ReadyWhen == "" || name.Resource.IsReady(o)) && !name.Resource.Custom {
		return nil
	}
	since := max(q.CreatedAt(name, at), q.LastReady(name, at))
	return trails.First(
		func() *trails.Trail { return q.explainState(q.Decided(name, decision.Write, since, at, anyEffect)) },
		func() *trails.Trail { return q.explainState(q.standingHarm(name, since, at)) },
		func() *trails.Trail { return q.worstOf(q.parts(o, at), at) },
		func() *trails.Trail { return q.warned(o, at) },
	)
}

// standingHarm returns the latest decision against the progress of an object, or nil if a later one has lifted it.
func (q *objectQuestions) standingHarm(name decision.Object, since, at sim.Time) *decision.Recorded {
	d := q.Decided(name, decision.Progress, since, at, func(d *decision.Recorded) bool { return d.Effect != decision.Delays })
	if d == nil || !isHarm(d) {
		return nil
	}
	return d
}

// explainState is explain, and puts the root at the object unless the decision has a class.
func (q *objectQuestions) explainState(d *decision.Recorded) *trails.Trail {
	found := q.inputs.explain(d, nil)
	if found != nil && d.Class == "" {
		found.Root = q.stateOf(d.About, reports.Reason(d.Reason), d.At)
	}
	return found
}

// parts returns what an object waits for: the objects that it controls, and for a claim the pods without a node that use it.
func (q *objectQuestions) parts(o api.Object, at sim.Time) (all []api.Object) {
	for _, name := range q.Children(o) {
		if child := q.Get(name, at); child != nil {
			all = append(all, child)
		}
	}
	if api.ResourceOf(o) != api.PersistentVolumeClaims {
		return all
	}
	for _, pod := range api.Items[*corev1.Pod](q.List(api.Pods, o.GetNamespace(), nil, at)) {
		for i := range pod.Spec.Volumes {
			if claim, _ := api.ClaimOf(pod, &pod.Spec.Volumes[i]); claim == o.GetName() && pod.Spec.NodeName == "" && q.isRefused(pod, at) {
				all = append(all, pod)
			}
		}
	}
	return all
}

// isRefused reports whether the scheduler has refused a pod for other reasons than its volumes.
func (q *objectQuestions) isRefused(pod *corev1.Pod, at sim.Time) bool {
	d := q.Decided(decision.Of(pod), decision.Progress, 0, at, anyEffect)
	return d != nil && d.Class == decision.Scheduling && d.Field != "volumes"
}

// warned returns what is known about an object for which no component has recorded a decision: the finding about it, if that has a
// reason.
func (q *objectQuestions) warned(o api.Object, at sim.Time) *trails.Trail {
	name := decision.Of(o)
	f := q.findingOf[past.RefOf(name)]
	if f == nil || at != q.Now || slices.Contains(lacksOnlyTime, f.Reason) {
		return nil
	}
	var found *trails.Trail
	if pod, isPod := o.(*corev1.Pod); isPod {
		found = q.pods.occasion(pod, at)
	}
	text, _, _ := strings.Cut(cmp.Or(f.Warning, f.Message), ". ") //wording:allow It only shortens the message.
	found = found.Then(trails.Link{At: at, Text: name.String() + ": " + text}).Suspecting(trails.Suspect{Object: name})
	found.Root, found.Lasts = q.stateOf(name, f.Reason, at), true
	return found
}

// lacksOnlyTime are the reasons of findings that say no more than that an object is not ready.
var lacksOnlyTime = []reports.Reason{
	reasonNotReady, "NotScheduled", "Unobserved", "PodsMissing", "WaitForFirstConsumer", "WaitForPodScheduled",
}

// notGone says why an object that is being deleted still exists.
func (q *objectQuestions) notGone(o api.Object, at sim.Time) *trails.Trail {
	if pod, isPod := o.(*corev1.Pod); isPod {
		return q.pods.lingering(pod, at)
	}
	name := decision.Of(o)
	deletion := q.LastWhere(name, at, (*past.Version).Deletes)
	var since sim.Time
	if deletion != nil {
		since = deletion.At
	}
	occasion := func() *trails.Trail { return q.changes.why(deletion) }
	stays := trails.Link{At: at, About: name, Text: "is not removed", Minor: true}
	finalizers := own(name, at, decision.Refuses, "Terminating", "waits for the finalizers "+strings.Join(o.GetFinalizers(), ", "),
		decision.Field(name, "metadata.finalizers"))
	return trails.First(
		func() *trails.Trail {
			return q.inputs.explain(q.Decided(name, decision.Write, since, at, anyEffect), occasion)
		},
		func() *trails.Trail {
			return q.inputs.explain(q.Decided(name, decision.Progress, since, at, isHarm), occasion)
		},
		func() *trails.Trail { return q.worstOf(q.contents(o, at), at).Continued(stays) },
		func() *trails.Trail { return q.stalls.stalled(controllerManager, since, at).Continued(stays) },
		func() *trails.Trail {
			if len(o.GetFinalizers()) == 0 {
				return occasion()
			}
			return q.inputs.explain(finalizers, occasion)
		},
	)
}

// contents returns the objects that are being deleted in a namespace, or that another object controls.
func (q *objectQuestions) contents(o api.Object, at sim.Time) []api.Object {
	all := q.parts(o, at)
	if api.ResourceOf(o) == api.Namespaces {
		for _, r := range q.Store.Resources() {
			if r.Namespaced {
				all = append(all, q.List(r, o.GetName(), nil, at)...)
			}
		}
	}
	return slices.DeleteFunc(all, func(o api.Object) bool { return o.GetDeletionTimestamp() == nil })
}

// mostObjects is how many objects are asked for one answer.
const mostObjects = 200

// worstOf returns the trail that explains most among those of some objects that are not in their desired state, or nil.
func (q *objectQuestions) worstOf(objects []api.Object, at sim.Time) (best *trails.Trail) {
	for _, o := range objects[:min(len(objects), mostObjects)] {
		if found := q.unready(decision.Of(o), at); found != nil && (best == nil || trails.ExplainsMore(found, best)) {
			best = found
		}
	}
	return best
}
