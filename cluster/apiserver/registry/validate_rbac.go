package registry

import (
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

func validateRoleRules(rules []rbacv1.PolicyRule, namespaced bool) (errs field.ErrorList) {
	for i := range rules {
		r := &rules[i]
		at := func(name string) *field.Path { return field.NewPath("rules").Index(i).Child(name) }
		if len(r.Verbs) == 0 {
			errs = append(errs, field.Required(at("verbs"), ""))
		}
		if len(r.NonResourceURLs) > 0 {
			if namespaced {
				errs = append(errs, field.Invalid(at("nonResourceURLs"), r.NonResourceURLs, "namespaced rules cannot apply to non-resource URLs"))
			}
			if len(r.APIGroups)+len(r.Resources)+len(r.ResourceNames) > 0 {
				errs = append(errs, field.Invalid(at("nonResourceURLs"), r.NonResourceURLs, "rules cannot apply to both regular resources and non-resource URLs"))
			}
			continue
		}
		if len(r.APIGroups) == 0 {
			errs = append(errs, field.Required(at("apiGroups"), "resource rules must supply at least one api group"))
		}
		if len(r.Resources) == 0 {
			errs = append(errs, field.Required(at("resources"), "resource rules must supply at least one resource"))
		}
	}
	return errs
}

func validateClusterRole(r *rbacv1.ClusterRole) field.ErrorList {
	errs := validateRoleRules(r.Rules, false)
	if r.AggregationRule == nil {
		return errs
	}
	selectors, list := r.AggregationRule.ClusterRoleSelectors, field.NewPath("aggregationRule", "clusterRoleSelectors")
	if len(selectors) == 0 {
		errs = append(errs, field.Required(list, "at least one clusterRoleSelector required if aggregationRule is non-nil"))
	}
	for i := range selectors {
		errs = append(errs, checkSelector(&selectors[i], list.Index(i))...)
		if _, err := metav1.LabelSelectorAsSelector(&selectors[i]); err != nil {
			errs = append(errs, field.Invalid(list.Index(i), nil, "invalid label selector."))
		}
	}
	return errs
}

// validateRoleBinding validates a RoleBinding or, unless namespaced, a ClusterRoleBinding.
func validateRoleBinding(ref *rbacv1.RoleRef, subjects []rbacv1.Subject, namespaced bool) field.ErrorList {
	kinds, at := []string{"Role", "ClusterRole"}, field.NewPath("roleRef")
	if !namespaced {
		kinds = kinds[1:]
	}
	errs := slices.Concat(optionalOneOf(&ref.APIGroup, []string{rbacv1.GroupName}, at, "apiGroup"),
		optionalOneOf(&ref.Kind, kinds, at, "kind"), requiredSegment(ref.Name, "", at.Child("name")))
	for i := range subjects {
		errs = append(errs, validateRoleSubject(&subjects[i], namespaced, field.NewPath("subjects").Index(i))...)
	}
	return errs
}

func validateRoleSubject(s *rbacv1.Subject, namespaced bool, at *field.Path) (errs field.ErrorList) {
	if s.Name == "" {
		errs = append(errs, field.Required(at.Child("name"), ""))
	}
	switch s.Kind {
	case rbacv1.ServiceAccountKind:
		if s.Name != "" {
			errs = append(errs, checkSubdomain(s.Name, at.Child("name"))...)
		}
		errs = append(errs, optionalOneOf(&s.APIGroup, []string{""}, at, "apiGroup")...)
		if !namespaced && s.Namespace == "" {
			errs = append(errs, field.Required(at.Child("namespace"), ""))
		}
		return errs
	case rbacv1.UserKind, rbacv1.GroupKind:
		return append(errs, optionalOneOf(&s.APIGroup, []string{rbacv1.GroupName}, at, "apiGroup")...)
	}
	return append(errs, field.NotSupported(at.Child("kind"), s.Kind, []string{rbacv1.ServiceAccountKind, rbacv1.UserKind, rbacv1.GroupKind}))
}
