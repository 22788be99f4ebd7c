package origins

import (
	"slices"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/values"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// leadFinder finds the user's objects behind the suspects of a trail.
type leadFinder struct {
	*inquiry
}

// Lead is an object of the user, or a field of it, that is on a trail or was an input of one of its decisions.
type Lead struct {
	Object reports.Ref
	// Field is a dotted path without indexes, or the end of one. It is empty for the object as such. The field need not be set.
	Field string
	// Blamed says that it is the source of the trail, or the limit that the source has run into.
	Blamed bool
}

// of returns those of a trail, the most suspect first.
func (f *leadFinder) of(tr *trails.Trail) (all []Lead) {
	for _, s := range []trails.Source{tr.Beginning(), tr.Source, tr.Limit} {
		all = f.appendSuspect(all, trails.Suspect{Object: s.Object, Field: s.Field}, true)
	}
	others := slices.Clone(tr.Suspects)
	for _, l := range tr.Links {
		others = append(others, trails.Suspect{Object: l.About})
	}
	if tr.OfRequests {
		for _, l := range tr.Links {
			others = append(others, f.inFrontOf(l.About)...)
		}
	}
	for _, s := range others {
		all = f.appendSuspect(all, s, false)
	}
	return all
}

// appendSuspect adds the user's object behind a suspect, if there is one.
func (f *leadFinder) appendSuspect(all []Lead, s trails.Suspect, blamed bool) []Lead {
	if s.Object.Key == "" || slices.Contains([]*api.Resource{nil, api.Nodes, api.Leases}, s.Object.Resource) {
		return all
	}
	lead := Lead{Object: past.RefOf(s.Object), Field: s.Field, Blamed: blamed}
	if o := f.LastKnown(s.Object, f.Now); o != nil {
		lead.Object = refs.Of(f.Top(o, f.Now))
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
func (f *leadFinder) inFrontOf(name decision.Object) (all []trails.Suspect) {
	pod, isPod := f.LastKnown(name, f.Now).(*corev1.Pod)
	if !isPod {
		return nil
	}
	for _, s := range f.ServicesOf(pod, f.Now) {
		for _, field := range append(routingFields(s), "") {
			all = append(all, trails.Suspect{Object: decision.Of(s), Field: field})
		}
		if s.Annotations[corev1.AnnotationTopologyMode] != "" {
			all = append(all, trails.Suspect{Object: decision.Of(s), Field: "annotations." + corev1.AnnotationTopologyMode})
		}
		all = append(all, f.ingressesOf(s)...)
	}
	for _, h := range api.Items[*autoscalingv2.HorizontalPodAutoscaler](f.List(api.HorizontalPodAutoscalers, pod.Namespace, nil, f.Now)) {
		if f.TargetOf(h) == f.WorkloadOf(name.Key) {
			all = append(all, trails.Suspect{Object: decision.Of(h)})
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
func (f *leadFinder) ingressesOf(s *corev1.Service) (all []trails.Suspect) {
	for _, o := range f.List(api.Ingresses, s.Namespace, nil, f.Now) {
		name := decision.Of(o)
		for _, backend := range []string{"spec.rules.http.paths.backend", "spec.defaultBackend"} {
			backends := values.LeavesOf(f.trees.Of(o), "", decision.Field(name, backend+".service.name"))
			if slices.ContainsFunc(backends, func(l values.Leaf) bool { return l.Value == s.Name }) {
				all = append(all, trails.Suspect{Object: name, Field: "annotations"}, trails.Suspect{Object: name})
			}
		}
	}
	return all
}
