package reach

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
)

// This file leads from the changed workloads to others.

// addRelated adds what depends on a found workload, or shares a Service, a budget, a claim or a rule of placement with it.
func (s *search) addRelated(dependencies []clients.Dependency) {
	groups := slices.Concat(s.sharingSelectors(), s.sharingClaims(), s.placedTogether())
	for count := 0; count < len(s.found); {
		count = len(s.found)
		for _, group := range groups {
			if slices.ContainsFunc(group, s.found.Has) {
				s.add(group...)
			}
		}
		for _, d := range dependencies {
			if slices.ContainsFunc(d.Servers, s.found.Has) {
				s.add(slices.Concat(d.Servers, d.Dependents)...)
			}
		}
	}
}

// selectorOf returns that of a budget or a Service, or nil.
func selectorOf(o api.Object) labels.Selector {
	switch o := o.(type) {
	case *policyv1.PodDisruptionBudget:
		return api.Selector(o.Spec.Selector)
	case *corev1.Service:
		if len(o.Spec.Selector) > 0 {
			return labels.SelectorFromSet(o.Spec.Selector)
		}
	}
	return nil
}

func (s *search) selectedBy(o api.Object) []reports.Ref {
	selector := selectorOf(o)
	return s.matching(func(w Workload) bool { return w.Ref.Namespace == o.GetNamespace() && w.isSelected(selector) })
}

// addSelectedWith adds the workloads that share a budget or a Service with a pod. A budget also counts a pod that has ended.
func (s *search) addSelectedWith(pod api.Object) {
	for _, o := range s.objects {
		if o.GetNamespace() != pod.GetNamespace() {
			continue
		}
		if selector := selectorOf(o); selector != nil && selector.Matches(labels.Set(pod.GetLabels())) {
			s.add(s.selectedBy(o)...)
		}
	}
}

func (w Workload) isSelected(selector labels.Selector) bool {
	return slices.ContainsFunc(w.Pods, func(pod *corev1.Pod) bool { return selector.Matches(labels.Set(pod.Labels)) })
}

func (s *search) sharingSelectors() (groups [][]reports.Ref) {
	for _, o := range s.objects {
		if selectorOf(o) != nil {
			groups = append(groups, s.selectedBy(o))
		}
	}
	return groups
}

func (s *search) sharingClaims() (groups [][]reports.Ref) {
	users := map[string][]reports.Ref{}
	for _, w := range s.workloads {
		for _, spec := range w.specs() {
			for i := range spec.Volumes {
				if claim := spec.Volumes[i].PersistentVolumeClaim; claim != nil {
					key := api.Key(w.Ref.Namespace, claim.ClaimName)
					users[key] = append(users[key], w.Ref)
				}
			}
		}
	}
	for _, key := range api.SortedKeys(users) {
		groups = append(groups, users[key])
	}
	return groups
}

// placedTogether groups each workload with those that its affinity and spread select, in any namespace.
func (s *search) placedTogether() (groups [][]reports.Ref) {
	for _, w := range s.workloads {
		for _, selector := range placementSelectors(&w.Pods[0].Spec) {
			selected := s.matching(func(other Workload) bool { return other.isSelected(selector) })
			groups = append(groups, append(selected, w.Ref))
		}
	}
	return groups
}

func placementSelectors(spec *corev1.PodSpec) (all []labels.Selector) {
	for _, c := range spec.TopologySpreadConstraints {
		all = append(all, api.Selector(c.LabelSelector))
	}
	affinity := api.Deref(spec.Affinity, corev1.Affinity{})
	against := corev1.PodAffinity(api.Deref(affinity.PodAntiAffinity, corev1.PodAntiAffinity{}))
	for _, rules := range []corev1.PodAffinity{api.Deref(affinity.PodAffinity, corev1.PodAffinity{}), against} {
		for _, term := range rules.RequiredDuringSchedulingIgnoredDuringExecution {
			all = append(all, api.Selector(term.LabelSelector))
		}
		for _, term := range rules.PreferredDuringSchedulingIgnoredDuringExecution {
			all = append(all, api.Selector(term.PodAffinityTerm.LabelSelector))
		}
	}
	return all
}
