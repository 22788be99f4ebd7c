package rollouts

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Adoption says what Adopt had to assume.
type Adoption struct {
	// Held is true if an update was under way, and DefaultStrategy if the dump has no usable strategy.
	Held, DefaultStrategy bool
}

// Adopt rewrites the Rollout of a dump so that the controller leaves its ReplicaSets as they are. There must be at least one. The
// template becomes that of the current ReplicaSet. find returns an object of the namespace, which Adopt may change, or nil.
func Adopt(o *api.Custom, sets []*appsv1.ReplicaSet, find func(*api.Resource, string) api.Object) (a Adoption) {
	r := View(o)
	s, ref := &r.Spec, r.Spec.WorkloadRef
	sets = slices.Clone(sets)
	slices.SortStableFunc(sets, func(a, b *appsv1.ReplicaSet) int { return cmp.Or(byAge(a, b), cmp.Compare(size(b), size(a))) })
	running := slices.DeleteFunc(slices.Clone(sets), func(rs *appsv1.ReplicaSet) bool { return size(rs) == 0 })
	if len(running) == 0 {
		running = sets[len(sets)-1:]
	}
	next := cmp.Or(withHash(sets, r.Status.CurrentPodHash), running[len(running)-1])
	stable := cmp.Or(withHash(sets, r.Status.StableRS), running[0])
	s.Template, s.Selector, s.WorkloadRef, s.RestartAt = *s.bare(next), next.Spec.Selector.DeepCopy(), nil, nil
	delete(s.Selector.MatchLabels, HashLabel)
	s.MinReadySeconds = next.Spec.MinReadySeconds
	if s.deadlineSeconds() <= s.MinReadySeconds { // The dump lacks the Rollout's own.
		s.ProgressDeadlineSeconds, s.hasDeadline = s.MinReadySeconds+defaultDeadlineSeconds, true
	}
	if _, err := s.validate(); err != nil {
		s.Strategy.Canary, s.Strategy.BlueGreen, a.DefaultStrategy = &canary{}, nil, true
	}
	s.dropUnusableServices(find)
	r.Status = status{
		ObservedGeneration: strconv.FormatInt(o.Generation, 10), CurrentPodHash: hashOf(next), StableRS: hashOf(stable), CurrentStepIndex: r.Status.CurrentStepIndex,
	}
	if a.Held = next != stable || len(running) > 1; a.Held {
		r.Status.HeldReplicas = new(s.replicas())
	}
	r.count(sets)
	if ref != nil && ref.Kind == "Deployment" {
		// A Deployment with pods would roll out if its template changed. The Rollout then keeps a template of its own.
		if d, ok := find(api.Deployments, string(ref.Name)).(*appsv1.Deployment); ok && (*d.Spec.Replicas == 0 || api.Same(&d.Spec.Template, &s.Template)) {
			o.Annotations = api.With(o.Annotations, api.ReferencedWorkloadAnnotation, s.referenced())
			ref.APIVersion = Name(api.Deployments.APIVersion())
			d.Spec.Template, s.Template, s.WorkloadRef = s.Template, spec{}.Template, ref
		}
	}
	o.Fields = tree(r)
	return a
}

// dropUnusableServices removes the names of Services that the dump lacks, or that don't select the template. Routers need those
// Services, so a plugin takes their place: it gives the same numbers of pods, and permits all steps.
func (s *spec) dropUnusableServices(find func(*api.Resource, string) api.Object) {
	c, b := cmp.Or(s.Strategy.Canary, &canary{}), cmp.Or(s.Strategy.BlueGreen, &blueGreen{})
	dropped := false
	for _, name := range []*Name{&c.StableService, &c.CanaryService, &b.ActiveService, &b.PreviewService} {
		service, exists := find(api.Services, string(*name)).(*corev1.Service)
		if *name != "" && (!exists || s.unmatchedLabel(service) != "") {
			*name, dropped = "", true
		}
	}
	if !dropped || c.TrafficRouting == nil {
		return
	}
	for _, key := range api.SortedKeys(c.TrafficRouting) {
		if key != "managedRoutes" && key != "maxTrafficWeight" {
			delete(c.TrafficRouting, key)
		}
	}
	c.TrafficRouting["plugins"] = json.RawMessage(`{"fauxkube.dev/stand-in":{}}`)
}
