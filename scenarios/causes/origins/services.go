package origins

import (
	"cmp"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/sim"
)

// serviceQuestions asks why a Service has too few endpoints, or stale ones.
type serviceQuestions struct {
	*inquiry
	changes *changeQuestions
	fields  *fieldQuestions
	inputs  *inputQuestions
	objects *objectQuestions
	pods    *podQuestions
	sizes   *sizeQuestions
	stalls  *stallQuestions
}

// behind says why fewer of the pods that a selector matches serve than could: a workload is in trouble, or was scaled down.
func (q *serviceQuestions) behind(namespace string, selector labels.Selector, at sim.Time) *trails.Trail {
	all := q.Producers(namespace, selector, at)
	found := q.objects.worstOf(all, at)
	if found != nil {
		return found
	}
	for _, o := range all {
		size := q.fields.origin(decision.Field(decision.Of(o), "spec.replicas"), &decision.Recorded{At: at})
		if size.Known() && !size.Source.Creation && q.hasShrunk(o, at) {
			found = trails.Newest(found, size)
		}
	}
	return found
}

// hasShrunk reports whether a workload has wanted more replicas before.
func (q *serviceQuestions) hasShrunk(o api.Object, at sim.Time) bool {
	present, _ := api.ReplicasOf(o)
	return slices.ContainsFunc(q.History(decision.Of(o), at), func(v *past.Version) bool {
		earlier, _ := api.ReplicasOf(cmp.Or(v.Old, v.Object))
		return earlier.Desired > present.Desired
	})
}

// noEndpoints says why a Service has no endpoints, or fewer than it could have. It is nil if nothing is wrong.
func (q *serviceQuestions) noEndpoints(s *corev1.Service, at sim.Time) *trails.Trail {
	name := decision.Of(s)
	if len(s.Spec.Selector) == 0 {
		return nil
	}
	selector := labels.SelectorFromSet(s.Spec.Selector)
	pods := api.Items[*corev1.Pod](q.List(api.Pods, s.Namespace, selector, at))
	none := trails.Link{At: at, About: name, Text: "had no ready endpoint", Minor: true}
	switch listed := q.hasEndpoint(s, at); {
	case q.CountServing(pods, at) > 0 && listed:
		return q.objects.worstOf(q.Producers(s.Namespace, selector, at), at)
	case q.CountServing(pods, at) > 0:
		return q.unlisted(s, pods, at).Continued(none)
	case len(q.Producers(s.Namespace, selector, at)) > 0:
		return trails.First(
			func() *trails.Trail { return q.deselected(s, at) },
			func() *trails.Trail { return q.behind(s.Namespace, selector, at) },
			func() *trails.Trail {
				return q.sizes.kept(q.Producers(s.Namespace, selector, at)[0], decision.More, at)
			},
		).Continued(none)
	}
	unselected := own(name, at, decision.Refuses, "NoPods", "selects no pod", decision.Field(name, "spec.selector"))
	return trails.Newest(q.inputs.explain(unselected, nil), q.lastSelected(s.Namespace, selector, at).Continued(none))
}

// deselected follows the change of a selector after which a Service has had no pod that serves, while those that it had still do.
// It is nil if there was none.
func (q *serviceQuestions) deselected(s *corev1.Service, at sim.Time) *trails.Trail {
	name := decision.Of(s)
	v := q.LastWhere(name, at, changesSelector)
	if v == nil {
		return nil
	}
	selected := func(s *corev1.Service) []*corev1.Pod {
		return api.Items[*corev1.Pod](q.List(api.Pods, s.Namespace, labels.SelectorFromSet(s.Spec.Selector), at))
	}
	hasServed := func(pod *corev1.Pod) bool { return len(q.Turns(pod, at)) > 0 }
	if q.CountServing(selected(v.Old.(*corev1.Service)), at) == 0 || slices.ContainsFunc(selected(s), hasServed) {
		return nil
	}
	const text = "no longer selected the pods that were ready"
	return q.inputs.explain(own(name, at, decision.Refuses, "NoPods", text, decision.Field(name, "spec.selector")), nil).OnlySeen()
}

func changesSelector(v *past.Version) bool {
	old, existed := v.Old.(*corev1.Service)
	s, exists := v.Object.(*corev1.Service)
	return existed && exists && len(old.Spec.Selector) > 0 && !maps.Equal(old.Spec.Selector, s.Spec.Selector)
}

// hasEndpoint reports whether an EndpointSlice of a Service has a port and a ready endpoint.
func (q *serviceQuestions) hasEndpoint(s *corev1.Service, at sim.Time) bool {
	ofService := labels.SelectorFromSet(labels.Set{discoveryv1.LabelServiceName: s.Name})
	for _, slice := range api.Items[*discoveryv1.EndpointSlice](q.List(api.EndpointSlices, s.Namespace, ofService, at)) {
		isReady := func(e discoveryv1.Endpoint) bool { return api.Deref(e.Conditions.Ready, true) }
		if len(slice.Ports) > 0 && slices.ContainsFunc(slice.Endpoints, isReady) {
			return true
		}
	}
	return false
}

// unlisted says why pods that serve are no endpoints of their Service.
func (q *serviceQuestions) unlisted(s *corev1.Service, pods []*corev1.Pod, at sim.Time) *trails.Trail {
	i := slices.IndexFunc(pods, func(p *corev1.Pod) bool { return q.Serves(p, at) })
	began, _ := q.LastService(pods[i], at)
	if at.Sub(began) < patience {
		return cmp.Or(q.deselected(s, began-1), q.behind(s.Namespace, labels.SelectorFromSet(s.Spec.Selector), began-1))
	}
	namesPort := slices.ContainsFunc(s.Spec.Ports, func(p corev1.ServicePort) bool { return p.TargetPort.StrVal != "" })
	if stalled := q.stalls.stalled(controllerManager, began, at); stalled != nil || !namesPort {
		return stalled
	}
	name := decision.Of(s)
	ports := own(name, at, decision.Refuses, "NoPort", "names a port that its pods do not have",
		decision.Field(name, "spec.ports"), decision.ContainerField(decision.Of(pods[i]), "", "ports"))
	return q.inputs.explain(ports, nil)
}

// lastSelected says why the last pod that a selector has matched is gone, or has other labels. It is nil if there was none.
func (q *serviceQuestions) lastSelected(namespace string, selector labels.Selector, at sim.Time) *trails.Trail {
	matches := func(o api.Object) bool {
		return o != nil && o.GetDeletionTimestamp() == nil && (namespace == "" || o.GetNamespace() == namespace) &&
			selector.Matches(labels.Set(o.GetLabels()))
	}
	for _, v := range slices.Backward(past.UpTo(q.OfKind[api.Pods], at)) {
		if matches(v.Old) && !matches(v.Object) {
			return q.changes.why(v)
		}
	}
	return nil
}

// address says why nothing answers at an IP address: its pod is gone, or its Service is gone or has other ports.
func (q *serviceQuestions) address(ip string, d *decision.Recorded) *trails.Trail {
	for _, v := range slices.Backward(past.UpTo(q.OfKind[api.Pods], d.At)) {
		if pod := v.Latest().(*corev1.Pod); pod.Status.PodIP == ip {
			return q.stillListed(q.LastKnown(v.Of, v.At).(*corev1.Pod), runtime.Stopped{}, v.At, d.At)
		}
	}
	for _, v := range slices.Backward(past.UpTo(q.OfKind[api.Services], d.At)) {
		s := v.Latest().(*corev1.Service)
		if s.Spec.ClusterIP != ip && cluster.BalancerAddress(s) != ip {
			continue
		}
		if v.Object == nil {
			return q.changes.existence(v.Of, v.At)
		}
		changed := q.fields.origin(decision.Field(v.Of, "spec.type"), d)
		return trails.Newest(q.fields.origin(decision.Field(v.Of, "spec.ports"), d), changed)
	}
	return nil
}

// stillListed says why a pod that no longer serves got a request. seen is the time of the pod's version. stopped may be zero.
func (q *serviceQuestions) stillListed(pod *corev1.Pod, stopped runtime.Stopped, seen, at sim.Time) *trails.Trail {
	name := decision.Of(pod)
	stale := trails.Link{At: at, About: name, Text: "still got requests"}
	if _, ceased := q.LastService(pod, at); ceased != 0 {
		if found := cmp.Or(q.stalls.stalled(proxy, ceased, at), q.stalls.stalled(controllerManager, ceased, at)); found != nil {
			return found.Then(stale)
		}
	}
	found := q.pods.notServing(pod, seen)
	if pod.DeletionTimestamp == nil || found == nil || found.Root.Kind == reports.CauseNode {
		return found
	}
	found = found.OnlySeen()
	if _, pods := q.Family(q.Top(pod, at), at); q.CountServing(pods, at) == 0 {
		stale.Text = "stopped, and no other replica served"
		found = found.SuspectingFields(name, "replicas", "strategy")
		return found.Then(stale).Advising("keep a replica serving: run more of them, and replace one at a time")
	}
	stale.Text = "stopped while it still got requests"
	which := "it"
	if stopped.Running != "" {
		which = "container " + stopped.Container
		stale.Text = "stopped " + which + " while it still got requests and container " + stopped.Running + " ran"
	}
	found = found.SuspectingFields(name, "lifecycle.preStop", "terminationGracePeriodSeconds")
	hasHook := slices.ContainsFunc(slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers), func(c corev1.Container) bool {
		return c.Name == cmp.Or(stopped.Container, c.Name) && c.Lifecycle != nil && c.Lifecycle.PreStop != nil
	})
	if hasHook || q.LastWhere(name, at, (*past.Version).Deletes).GracePeriod() == 0 {
		return found.Then(stale)
	}
	stale.Text += ", since " + which + " has no preStop hook"
	return found.Then(stale).Advising("add a preStop sleep, within the grace period, that lasts until the pods are no endpoints any more")
}
