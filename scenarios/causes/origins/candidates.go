package origins

import (
	"slices"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/values"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// Candidate is an object of the user, or a field of it, that is on a chain or was an input of one of its decisions.
type Candidate struct {
	Object reports.Ref
	// Field is a dotted path without indexes, or the end of one. It is empty for the object as such. The field need not be set.
	Field string
	// Blamed says that it is the source of the chain, or the limit that the source has run into.
	Blamed bool
}

// candidates returns the candidates of a chain, the most suspect first.
func (t *Tracer) candidates(c *chain) (all []Candidate) {
	for _, s := range []source{c.beginning(), c.Source, c.Limit} {
		all = t.appendCandidate(all, suspect{Object: s.Object, Field: s.Field}, true)
	}
	others := slices.Clone(c.Suspects)
	for _, l := range c.Links {
		others = append(others, suspect{Object: l.About})
	}
	if c.OfRequests {
		for _, l := range c.Links {
			others = append(others, t.inFrontOf(l.About)...)
		}
	}
	for _, s := range others {
		all = t.appendCandidate(all, s, false)
	}
	return all
}

// appendCandidate adds the user's object behind a suspect, if there is one.
func (t *Tracer) appendCandidate(all []Candidate, s suspect, blamed bool) []Candidate {
	if s.Object.Key == "" || slices.Contains([]*api.Resource{nil, api.Nodes, api.Leases}, s.Object.Resource) {
		return all
	}
	candidate := Candidate{Object: past.RefOf(s.Object), Field: s.Field, Blamed: blamed}
	if o := t.LastKnown(s.Object, t.Now); o != nil {
		candidate.Object = refs.Of(t.Top(o, t.Now))
	}
	return appendCandidates(all, candidate)
}

// appendCandidates adds the candidates that are new.
func appendCandidates(all []Candidate, more ...Candidate) []Candidate {
	for _, candidate := range more {
		if !slices.ContainsFunc(all, func(l Candidate) bool { return l.Object == candidate.Object && l.Field == candidate.Field }) {
			all = append(all, candidate)
		}
	}
	return all
}

// inFrontOf returns what decides which requests a pod gets: its Services, their Ingresses, and its autoscaler.
func (t *Tracer) inFrontOf(name decision.Object) (all []suspect) {
	pod, isPod := t.LastKnown(name, t.Now).(*corev1.Pod)
	if !isPod {
		return nil
	}
	for _, s := range t.ServicesOf(pod, t.Now) {
		for _, field := range append(routingFields(s), "") {
			all = append(all, suspect{Object: decision.Of(s), Field: field})
		}
		if s.Annotations[corev1.AnnotationTopologyMode] != "" {
			all = append(all, suspect{Object: decision.Of(s), Field: "annotations." + corev1.AnnotationTopologyMode})
		}
		all = append(all, t.ingressesOf(s)...)
	}
	for _, h := range api.Items[*autoscalingv2.HorizontalPodAutoscaler](t.List(api.HorizontalPodAutoscalers, pod.Namespace, nil, t.Now)) {
		if t.TargetOf(h) == t.WorkloadOf(name.Key) {
			all = append(all, suspect{Object: decision.Of(h)})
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
	for _, o := range t.List(api.Ingresses, s.Namespace, nil, t.Now) {
		name := decision.Of(o)
		for _, backend := range []string{"spec.rules.http.paths.backend", "spec.defaultBackend"} {
			backends := values.LeavesOf(t.trees.Of(o), "", decision.Field(name, backend+".service.name"))
			if slices.ContainsFunc(backends, func(l values.Leaf) bool { return l.Value == s.Name }) {
				all = append(all, suspect{Object: name, Field: "annotations"}, suspect{Object: name})
			}
		}
	}
	return all
}

// suspect is a field that may have had a part in a failure. An empty field stands for the object.
type suspect struct {
	Object decision.Object
	Field  string
}

// maxSuspects keeps a chain short if its decisions have inputs for each node.
const maxSuspects = 40

// withSuspects returns the chain with further suspects. Nodes are left out, since no manifest has them.
func (c *chain) withSuspects(more ...suspect) *chain {
	if c == nil {
		return nil
	}
	next := c.clone()
	next.Suspects = slices.Clone(c.Suspects)
	for _, s := range more {
		counts := s.Object.Key != "" && s.Object.Resource != api.Nodes
		if counts && len(next.Suspects) < maxSuspects && !slices.Contains(next.Suspects, s) {
			next.Suspects = append(next.Suspects, s)
		}
	}
	return next
}

// withSuspectFields is withSuspects for fields of one object.
func (c *chain) withSuspectFields(o decision.Object, fields ...string) *chain {
	for _, field := range fields {
		c = c.withSuspects(suspect{Object: o, Field: field})
	}
	return c
}

// aboutRequests returns the chain as one that ends with lost or slow requests.
func (c *chain) aboutRequests() *chain {
	if c == nil {
		return nil
	}
	next := c.clone()
	next.OfRequests = true
	return next
}
