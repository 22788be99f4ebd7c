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
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// producers returns the workloads whose pods a selector matches, and the pods without a workload that it matches.
func (t *Tracer) producers(namespace string, selector labels.Selector, at sim.Time) (all []api.Object) {
	for _, r := range t.store.Resources() {
		if r != api.Pods && !r.HasPodTemplate() {
			continue
		}
		for _, o := range t.list(r, namespace, nil, at) {
			set := o.GetLabels()
			if template := api.PodTemplate(o); template != nil {
				set = template.Labels
			}
			if selector != nil && !selector.Matches(labels.Set(set)) {
				continue
			}
			if top := t.top(o, at); !slices.Contains(all, top) {
				all = append(all, top)
			}
		}
	}
	return all
}

// mostObjects is how many objects are asked for one answer.
const mostObjects = 200

// worstOf returns the trail that explains most among those of some objects that are not in their desired state, or nil.
func (t *Tracer) worstOf(objects []api.Object, at sim.Time) (best *trail) {
	for _, o := range objects[:min(len(objects), mostObjects)] {
		if found := t.unready(decision.Of(o), at); found != nil && (best == nil || explainsMore(found, best)) {
			best = found
		}
	}
	return best
}

// behind says why fewer of the pods that a selector matches serve than could: a workload is in trouble, or was scaled down.
func (t *Tracer) behind(namespace string, selector labels.Selector, at sim.Time) *trail {
	all := t.producers(namespace, selector, at)
	found := t.worstOf(all, at)
	if found != nil {
		return found
	}
	for _, o := range all {
		size := t.field(decision.Field(decision.Of(o), "spec.replicas"), &decision.Recorded{At: at})
		if size.known() && !size.source.creation && t.hasShrunk(o, at) {
			found = newest(found, size)
		}
	}
	return found
}

// hasShrunk reports whether a workload has wanted more replicas before.
func (t *Tracer) hasShrunk(o api.Object, at sim.Time) bool {
	present, _ := api.ReplicasOf(o)
	return slices.ContainsFunc(t.history(decision.Of(o), at), func(v *version) bool {
		earlier, _ := api.ReplicasOf(cmp.Or(v.old, v.object))
		return earlier.Desired > present.Desired
	})
}

// noEndpoints says why a Service has no endpoints, or fewer than it could have. It is nil if nothing is wrong.
func (t *Tracer) noEndpoints(s *corev1.Service, at sim.Time) *trail {
	name := decision.Of(s)
	if len(s.Spec.Selector) == 0 {
		return nil
	}
	selector := labels.SelectorFromSet(s.Spec.Selector)
	pods := api.Items[*corev1.Pod](t.list(api.Pods, s.Namespace, selector, at))
	none := link{at: at, about: name, text: "had no ready endpoint", minor: true}
	switch listed := t.hasEndpoint(s, at); {
	case t.countServing(pods, at) > 0 && listed:
		return t.worstOf(t.producers(s.Namespace, selector, at), at)
	case t.countServing(pods, at) > 0:
		return t.unlisted(s, pods, at).continued(none)
	case len(t.producers(s.Namespace, selector, at)) > 0:
		return first(
			func() *trail { return t.deselected(s, at) },
			func() *trail { return t.behind(s.Namespace, selector, at) },
			func() *trail { return t.size(t.producers(s.Namespace, selector, at)[0], decision.More, at) },
		).continued(none)
	}
	unselected := own(name, at, decision.Refuses, "NoPods", "selects no pod", decision.Field(name, "spec.selector"))
	return newest(t.explain(unselected, nil), t.lastSelected(s.Namespace, selector, at).continued(none))
}

// deselected follows the change of a selector after which a Service has had no pod that serves, while those that it had still do.
// It is nil if there was none.
func (t *Tracer) deselected(s *corev1.Service, at sim.Time) *trail {
	name := decision.Of(s)
	v := t.lastWhere(name, at, changesSelector)
	if v == nil {
		return nil
	}
	selected := func(s *corev1.Service) []*corev1.Pod {
		return api.Items[*corev1.Pod](t.list(api.Pods, s.Namespace, labels.SelectorFromSet(s.Spec.Selector), at))
	}
	hasServed := func(pod *corev1.Pod) bool { return len(t.turns(pod, at)) > 0 }
	if t.countServing(selected(v.old.(*corev1.Service)), at) == 0 || slices.ContainsFunc(selected(s), hasServed) {
		return nil
	}
	const text = "no longer selected the pods that were ready"
	return t.explain(own(name, at, decision.Refuses, "NoPods", text, decision.Field(name, "spec.selector")), nil).onlySeen()
}

func changesSelector(v *version) bool {
	old, existed := v.old.(*corev1.Service)
	s, exists := v.object.(*corev1.Service)
	return existed && exists && len(old.Spec.Selector) > 0 && !maps.Equal(old.Spec.Selector, s.Spec.Selector)
}

// hasEndpoint reports whether an EndpointSlice of a Service has a port and a ready endpoint.
func (t *Tracer) hasEndpoint(s *corev1.Service, at sim.Time) bool {
	ofService := labels.SelectorFromSet(labels.Set{discoveryv1.LabelServiceName: s.Name})
	for _, slice := range api.Items[*discoveryv1.EndpointSlice](t.list(api.EndpointSlices, s.Namespace, ofService, at)) {
		isReady := func(e discoveryv1.Endpoint) bool { return api.Deref(e.Conditions.Ready, true) }
		if len(slice.Ports) > 0 && slices.ContainsFunc(slice.Endpoints, isReady) {
			return true
		}
	}
	return false
}

// unlisted says why pods that serve are no endpoints of their Service.
func (t *Tracer) unlisted(s *corev1.Service, pods []*corev1.Pod, at sim.Time) *trail {
	i := slices.IndexFunc(pods, func(p *corev1.Pod) bool { return t.serves(p, at) })
	began, _ := t.service(pods[i], at)
	if at.Sub(began) < patience {
		return cmp.Or(t.deselected(s, began-1), t.behind(s.Namespace, labels.SelectorFromSet(s.Spec.Selector), began-1))
	}
	namesPort := slices.ContainsFunc(s.Spec.Ports, func(p corev1.ServicePort) bool { return p.TargetPort.StrVal != "" })
	if stalled := t.stalled(controllerManager, began, at); stalled != nil || !namesPort {
		return stalled
	}
	name := decision.Of(s)
	ports := own(name, at, decision.Refuses, "NoPort", "names a port that its pods do not have",
		decision.Field(name, "spec.ports"), decision.ContainerField(decision.Of(pods[i]), "", "ports"))
	return t.explain(ports, nil)
}

// lastSelected says why the last pod that a selector has matched is gone, or has other labels. It is nil if there was none.
func (t *Tracer) lastSelected(namespace string, selector labels.Selector, at sim.Time) *trail {
	matches := func(o api.Object) bool {
		return o != nil && o.GetDeletionTimestamp() == nil && (namespace == "" || o.GetNamespace() == namespace) &&
			selector.Matches(labels.Set(o.GetLabels()))
	}
	for _, v := range slices.Backward(upTo(t.ofKind[api.Pods], at)) {
		if matches(v.old) && !matches(v.object) {
			return t.change(v)
		}
	}
	return nil
}

// address says why nothing answers at an IP address: its pod is gone, or its Service is gone or has other ports.
func (t *Tracer) address(ip string, d *decision.Recorded) *trail {
	for _, v := range slices.Backward(upTo(t.ofKind[api.Pods], d.At)) {
		if pod := v.latest().(*corev1.Pod); pod.Status.PodIP == ip {
			return t.stillListed(t.lastKnown(v.of, v.at).(*corev1.Pod), v.at, d.At)
		}
	}
	for _, v := range slices.Backward(upTo(t.ofKind[api.Services], d.At)) {
		s := v.latest().(*corev1.Service)
		if s.Spec.ClusterIP != ip && cluster.BalancerAddress(s) != ip {
			continue
		}
		if v.object == nil {
			return t.existence(v.of, v.at)
		}
		changed := t.field(decision.Field(v.of, "spec.type"), d)
		return newest(t.field(decision.Field(v.of, "spec.ports"), d), changed)
	}
	return nil
}

// stillListed says why a pod that no longer serves got a request. seen is the time of the pod's version.
func (t *Tracer) stillListed(pod *corev1.Pod, seen, at sim.Time) *trail {
	name := decision.Of(pod)
	stale := link{at: at, about: name, text: "still got requests"}
	if _, ceased := t.service(pod, at); ceased != 0 {
		if found := cmp.Or(t.stalled(proxy, ceased, at), t.stalled(controllerManager, ceased, at)); found != nil {
			return found.then(stale)
		}
	}
	found := t.pod(pod, seen)
	if pod.DeletionTimestamp == nil || found == nil || found.root.Kind == reports.CauseNode {
		return found
	}
	found = found.onlySeen().suspectingFields(name, "lifecycle.preStop", "terminationGracePeriodSeconds", "replicas")
	if _, pods := t.family(t.top(pod, at), at); t.countServing(pods, at) == 0 {
		stale.text = "stopped, and no other replica served"
		return found.then(stale).advising("keep a replica serving: run more of them, and replace one at a time")
	}
	stale.text = "stopped while it still got requests"
	if slices.ContainsFunc(pod.Spec.Containers, hasPreStop) || t.lastWhere(name, at, (*version).deletes).gracePeriod() == 0 {
		return found.then(stale)
	}
	stale.text += ", since it has no preStop hook"
	return found.then(stale).advising("add a preStop sleep, within the grace period, that lasts until the pods are no endpoints any more")
}

func hasPreStop(c corev1.Container) bool { return c.Lifecycle != nil && c.Lifecycle.PreStop != nil }
