package origins

import (
	"slices"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
	"github.com/fauxkube/fauxkube/sim"
)

// Lead is an object of the user, or a field of it, that is on a trail or was an input of one of its decisions.
type Lead struct {
	Object reports.Ref
	// Field is a dotted path without indexes, or the end of one. It is empty for the object as such. The field need not be set.
	Field string
	// Blamed says that it is the source of the trail, or the limit that the source has run into.
	Blamed bool
}

// leads returns those of a trail, the most suspect first.
func (t *Tracer) leads(tr *trail) (all []Lead) {
	for _, s := range []source{tr.beginning(), tr.source, tr.limit} {
		all = t.appendSuspect(all, suspect{object: s.object, field: s.field}, true)
	}
	others := slices.Clone(tr.suspects)
	for _, l := range tr.links {
		others = append(others, suspect{object: l.about})
	}
	if tr.ofRequests {
		for _, l := range tr.links {
			others = append(others, t.inFrontOf(l.about)...)
		}
	}
	for _, s := range others {
		all = t.appendSuspect(all, s, false)
	}
	return all
}

// appendSuspect adds the user's object behind a suspect, if there is one.
func (t *Tracer) appendSuspect(all []Lead, s suspect, blamed bool) []Lead {
	if s.object.Key == "" || slices.Contains([]*api.Resource{nil, api.Nodes, api.Leases}, s.object.Resource) {
		return all
	}
	lead := Lead{Object: refOf(s.object), Field: s.field, Blamed: blamed}
	if o := t.lastKnown(s.object, t.Now); o != nil {
		lead.Object = refs.Of(t.top(o, t.Now))
	}
	return appendLeads(all, lead)
}

// appendLeads adds the leads that are new.
func appendLeads(all []Lead, more ...Lead) []Lead {
	for _, lead := range more {
		if !slices.ContainsFunc(all, func(l Lead) bool { return l.Object == lead.Object && l.Field == lead.Field }) {
			all = append(all, lead)
		}
	}
	return all
}

// inFrontOf returns what decides which requests a pod gets: its Services, their Ingresses, and its autoscaler.
func (t *Tracer) inFrontOf(name decision.Object) (all []suspect) {
	pod, isPod := t.lastKnown(name, t.Now).(*corev1.Pod)
	if !isPod {
		return nil
	}
	for _, s := range t.servicesOf(pod, t.Now) {
		for _, field := range append(routingFields(s), "") {
			all = append(all, suspect{object: decision.Of(s), field: field})
		}
		if s.Annotations[corev1.AnnotationTopologyMode] != "" {
			all = append(all, suspect{object: decision.Of(s), field: "annotations." + corev1.AnnotationTopologyMode})
		}
		all = append(all, t.ingressesOf(s)...)
	}
	for _, h := range api.Items[*autoscalingv2.HorizontalPodAutoscaler](t.list(api.HorizontalPodAutoscalers, pod.Namespace, nil, t.Now)) {
		if t.targetOf(h) == t.workloadOf(name.Key) {
			all = append(all, suspect{object: decision.Of(h)})
		}
	}
	return all
}

// servicesOf returns the Services that select a pod.
func (t *Tracer) servicesOf(pod *corev1.Pod, at sim.Time) (all []*corev1.Service) {
	for _, s := range api.Items[*corev1.Service](t.list(api.Services, pod.Namespace, nil, at)) {
		if len(s.Spec.Selector) > 0 && labels.SelectorFromSet(s.Spec.Selector).Matches(labels.Set(pod.Labels)) {
			all = append(all, s)
		}
	}
	return all
}

// routingFields returns the fields by which a Service prefers some of its pods, or uses those that are not ready.
func routingFields(s *corev1.Service) (all []string) {
	add := func(field string, isSet bool) {
		if isSet {
			all = append(all, field)
		}
	}
	add("trafficDistribution", s.Spec.TrafficDistribution != nil)
	add("sessionAffinity", s.Spec.SessionAffinity == corev1.ServiceAffinityClientIP)
	add("internalTrafficPolicy", api.Deref(s.Spec.InternalTrafficPolicy, "") == corev1.ServiceInternalTrafficPolicyLocal)
	add("externalTrafficPolicy", s.Spec.ExternalTrafficPolicy == corev1.ServiceExternalTrafficPolicyLocal)
	add("publishNotReadyAddresses", s.Spec.PublishNotReadyAddresses)
	return all
}

// ingressesOf returns the Ingresses that have a Service as a backend. Their annotations set time-outs and retries.
func (t *Tracer) ingressesOf(s *corev1.Service) (all []suspect) {
	for _, o := range t.list(api.Ingresses, s.Namespace, nil, t.Now) {
		name := decision.Of(o)
		for _, backend := range []string{"spec.rules.http.paths.backend", "spec.defaultBackend"} {
			backends := leavesOf(t.treeOf(o), "", decision.Field(name, backend+".service.name"))
			if slices.ContainsFunc(backends, func(l leaf) bool { return l.value == s.Name }) {
				all = append(all, suspect{object: name, field: "annotations"}, suspect{object: name})
			}
		}
	}
	return all
}
