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
	"github.com/fauxkube/fauxkube/sim"
)

// whyFewerServe says why fewer of the pods that a selector matches serve than could: a workload is in trouble, or was scaled down.
func (t *Tracer) whyFewerServe(namespace string, selector labels.Selector, at sim.Time) *chain {
	all := t.Producers(namespace, selector, at)
	found := t.whyAnyUnready(all, at)
	if found != nil {
		return found
	}
	for _, o := range all {
		size := t.whoSetAt(decision.Of(o), "spec.replicas", at)
		if size.hasSource() && !size.Source.Creation && t.hasShrunk(o, at) {
			found = newest(found, size)
		}
	}
	return found
}

// hasShrunk reports whether a workload has wanted more replicas before.
func (t *Tracer) hasShrunk(o api.Object, at sim.Time) bool {
	present, _ := api.ReplicasOf(o)
	return slices.ContainsFunc(t.History(decision.Of(o), at), func(v *past.Version) bool {
		earlier, _ := api.ReplicasOf(cmp.Or(v.Old, v.Object))
		return earlier.Desired > present.Desired
	})
}

// whyNoEndpoints says why a Service has no endpoints, or fewer than it could have. It is nil if nothing is wrong.
func (t *Tracer) whyNoEndpoints(s *corev1.Service, at sim.Time) *chain {
	name := decision.Of(s)
	if len(s.Spec.Selector) == 0 {
		return nil
	}
	selector := labels.SelectorFromSet(s.Spec.Selector)
	pods := api.Items[*corev1.Pod](t.List(api.Pods, s.Namespace, selector, at))
	none := link{At: at, About: name, Text: "had no ready endpoint", Minor: true}
	switch listed := t.hasEndpoint(s, at); {
	case t.CountServing(pods, at) > 0 && listed:
		return t.whyAnyUnready(t.Producers(s.Namespace, selector, at), at)
	case t.CountServing(pods, at) > 0:
		return t.whyNotEndpoints(s, pods, at).thenIfAny(none)
	case len(t.Producers(s.Namespace, selector, at)) > 0:
		return firstOf(
			func() *chain { return t.whyDeselected(s, at) },
			func() *chain { return t.whyFewerServe(s.Namespace, selector, at) },
			func() *chain {
				return t.whyNotScaled(t.Producers(s.Namespace, selector, at)[0], decision.More, at)
			},
		).thenIfAny(none)
	}
	unselected := inferred(name, at, decision.Refuses, "NoPods", "selects no pod", decision.Field(name, "spec.selector"))
	return newest(t.explain(unselected, nil), t.whyLastMatchGone(s.Namespace, selector, at).thenIfAny(none))
}

// whyDeselected follows the change of a selector after which a Service has had no pod that serves, while those that it had still do.
// It is nil if there was none.
func (t *Tracer) whyDeselected(s *corev1.Service, at sim.Time) *chain {
	name := decision.Of(s)
	v := t.LastWhere(name, at, changesSelector)
	if v == nil {
		return nil
	}
	selected := func(s *corev1.Service) []*corev1.Pod {
		return api.Items[*corev1.Pod](t.List(api.Pods, s.Namespace, labels.SelectorFromSet(s.Spec.Selector), at))
	}
	hasServed := func(pod *corev1.Pod) bool { return len(t.ServingChanges(pod, at)) > 0 }
	if t.CountServing(selected(v.Old.(*corev1.Service)), at) == 0 || slices.ContainsFunc(selected(s), hasServed) {
		return nil
	}
	const text = "no longer selected the pods that were ready"
	return t.explain(inferred(name, at, decision.Refuses, "NoPods", text, decision.Field(name, "spec.selector")), nil).withoutRefusal()
}

func changesSelector(v *past.Version) bool {
	old, existed := v.Old.(*corev1.Service)
	s, exists := v.Object.(*corev1.Service)
	return existed && exists && len(old.Spec.Selector) > 0 && !maps.Equal(old.Spec.Selector, s.Spec.Selector)
}

// hasEndpoint reports whether an EndpointSlice of a Service has a port and a ready endpoint.
func (t *Tracer) hasEndpoint(s *corev1.Service, at sim.Time) bool {
	ofService := labels.SelectorFromSet(labels.Set{discoveryv1.LabelServiceName: s.Name})
	for _, slice := range api.Items[*discoveryv1.EndpointSlice](t.List(api.EndpointSlices, s.Namespace, ofService, at)) {
		isReady := func(e discoveryv1.Endpoint) bool { return api.Deref(e.Conditions.Ready, true) }
		if len(slice.Ports) > 0 && slices.ContainsFunc(slice.Endpoints, isReady) {
			return true
		}
	}
	return false
}

// whyNotEndpoints says why pods that serve are no endpoints of their Service.
func (t *Tracer) whyNotEndpoints(s *corev1.Service, pods []*corev1.Pod, at sim.Time) *chain {
	i := slices.IndexFunc(pods, func(p *corev1.Pod) bool { return t.Serves(p, at) })
	began, _ := t.LastService(pods[i], at)
	if at.Sub(began) < stallThreshold {
		return cmp.Or(t.whyDeselected(s, began-1), t.whyFewerServe(s.Namespace, labels.SelectorFromSet(s.Spec.Selector), began-1))
	}
	namesPort := slices.ContainsFunc(s.Spec.Ports, func(p corev1.ServicePort) bool { return p.TargetPort.StrVal != "" })
	if stalled := t.whyStalled(controllerManager, began, at); stalled != nil || !namesPort {
		return stalled
	}
	name := decision.Of(s)
	ports := inferred(name, at, decision.Refuses, "NoPort", "names a port that its pods do not have",
		decision.Field(name, "spec.ports"), decision.ContainerField(decision.Of(pods[i]), "", "ports"))
	return t.explain(ports, nil)
}

// whyLastMatchGone says why the last pod that a selector has matched is gone, or has other labels. It is nil if there was none.
func (t *Tracer) whyLastMatchGone(namespace string, selector labels.Selector, at sim.Time) *chain {
	matches := func(o api.Object) bool {
		return o != nil && o.GetDeletionTimestamp() == nil && (namespace == "" || o.GetNamespace() == namespace) &&
			selector.Matches(labels.Set(o.GetLabels()))
	}
	for _, v := range slices.Backward(past.UpTo(t.OfKind[api.Pods], at)) {
		if matches(v.Old) && !matches(v.Object) {
			return t.whyWritten(v)
		}
	}
	return nil
}

// whyAddressDead says why nothing answers at an IP address: its pod is gone, or its Service is gone or has other ports.
func (t *Tracer) whyAddressDead(ip string, d *decision.Recorded) *chain {
	for _, v := range slices.Backward(past.UpTo(t.OfKind[api.Pods], d.At)) {
		if pod := v.Latest().(*corev1.Pod); pod.Status.PodIP == ip {
			return t.whyStaleEndpoint(t.LastKnown(v.Of, v.At).(*corev1.Pod), runtime.Stopped{}, v.At, d.At)
		}
	}
	for _, v := range slices.Backward(past.UpTo(t.OfKind[api.Services], d.At)) {
		s := v.Latest().(*corev1.Service)
		if s.Spec.ClusterIP != ip && cluster.BalancerAddress(s) != ip {
			continue
		}
		if v.Object == nil {
			return t.whyCreatedOrRemoved(v.Of, v.At)
		}
		changed := t.whoSet(decision.Field(v.Of, "spec.type"), d)
		return newest(t.whoSet(decision.Field(v.Of, "spec.ports"), d), changed)
	}
	return nil
}

// whyStaleEndpoint says why a pod that no longer serves got a request. seen is the time of the pod's version. stopped may be zero.
func (t *Tracer) whyStaleEndpoint(pod *corev1.Pod, stopped runtime.Stopped, seen, at sim.Time) *chain {
	name := decision.Of(pod)
	stale := link{At: at, About: name, Text: "still got requests"}
	if _, ceased := t.LastService(pod, at); ceased != 0 {
		if found := cmp.Or(t.whyStalled(proxy, ceased, at), t.whyStalled(controllerManager, ceased, at)); found != nil {
			return found.then(stale)
		}
	}
	found := t.whyNotServing(pod, seen)
	if pod.DeletionTimestamp == nil || found == nil || found.Root.Kind == reports.CauseNode {
		return found
	}
	found = found.withoutRefusal()
	if _, pods := t.Family(t.Top(pod, at), at); t.CountServing(pods, at) == 0 {
		stale.Text = "stopped, and no other replica served"
		found = found.withSuspectFields(name, "replicas", "strategy")
		return found.then(stale).withAdvice("keep a replica serving: run more of them, and replace one at a time")
	}
	stale.Text = "stopped while it still got requests"
	which := "it"
	if stopped.Running != "" {
		which = "container " + stopped.Container
		stale.Text = "stopped " + which + " while it still got requests and container " + stopped.Running + " ran"
	}
	found = found.withSuspectFields(name, "lifecycle.preStop", "terminationGracePeriodSeconds")
	hasHook := slices.ContainsFunc(slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers), func(c corev1.Container) bool {
		return c.Name == cmp.Or(stopped.Container, c.Name) && c.Lifecycle != nil && c.Lifecycle.PreStop != nil
	})
	if hasHook || t.Deletion(name, at).GracePeriod() == 0 {
		return found.then(stale)
	}
	stale.Text += ", since " + which + " has no preStop hook"
	return found.then(stale).withAdvice("add a preStop sleep, within the grace period, that lasts until the pods are no endpoints any more")
}
