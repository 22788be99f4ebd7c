package dynamic

import (
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/predicates/rules"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Matcher selects the requests that a webhook, a policy or a binding applies to.
type Matcher struct {
	rules, excluded []admissionregistrationv1.NamedRuleWithOperations
	// anyResource is set for a binding without rules.
	anyResource bool
	// equivalent makes rules match the other versions of the resources that they name.
	equivalent          bool
	namespaces, objects labels.Selector
}

// ForWebhook returns the matcher of a webhook in a valid configuration.
func ForWebhook(all []admissionregistrationv1.RuleWithOperations, policy *admissionregistrationv1.MatchPolicyType, namespaces, objects *metav1.LabelSelector) *Matcher {
	resources := &admissionregistrationv1.MatchResources{MatchPolicy: policy, NamespaceSelector: namespaces, ObjectSelector: objects}
	for _, rule := range all {
		resources.ResourceRules = append(resources.ResourceRules, admissionregistrationv1.NamedRuleWithOperations{RuleWithOperations: rule})
	}
	m := ForPolicy(resources)
	m.anyResource = false
	return m
}

// ForPolicy returns the matcher of a valid policy or binding. nil matches every request.
func ForPolicy(r *admissionregistrationv1.MatchResources) *Matcher {
	if r == nil {
		r = &admissionregistrationv1.MatchResources{}
	}
	return &Matcher{
		rules: r.ResourceRules, excluded: r.ExcludeResourceRules, anyResource: len(r.ResourceRules) == 0,
		equivalent: r.MatchPolicy != nil && *r.MatchPolicy == admissionregistrationv1.Equivalent,
		namespaces: selector(r.NamespaceSelector), objects: selector(r.ObjectSelector),
	}
}

func selector(s *metav1.LabelSelector) labels.Selector {
	if s == nil {
		return labels.Everything()
	}
	return api.Selector(s)
}

// Match returns the version of the request's resource that the rules name, or nil if the request does not match. The
// only error is a namespace that is not found.
func (m *Matcher) Match(r *Request) (as *api.Resource, err error) {
	if as = m.first(m.rules, r); m.anyResource {
		as = r.Resource
	}
	if as == nil || m.first(m.excluded, r) != nil || !m.selectsObject(r) {
		return nil, nil
	}
	if selected, err := m.selectsNamespace(r); !selected {
		return nil, err
	}
	return as, nil
}

// first prefers the requested version, and then earlier rules.
func (m *Matcher) first(all []admissionregistrationv1.NamedRuleWithOperations, r *Request) *api.Resource {
	if !mayName(all, r.Resource.Name) {
		return nil
	}
	versions := r.allVersions()
	as := firstOf(all, r.Name, versions[:1])
	if as == nil && m.equivalent {
		as = firstOf(all, r.Name, versions[1:])
	}
	return as
}

// mayName is false if no rule can match a resource of this name, which is the same in all of its versions.
func mayName(all []admissionregistrationv1.NamedRuleWithOperations, name string) bool {
	for i := range all {
		for _, resource := range all[i].Resources {
			if strings.HasPrefix(resource, name) || strings.HasPrefix(resource, "*") {
				return true
			}
		}
	}
	return false
}

func firstOf(all []admissionregistrationv1.NamedRuleWithOperations, name string, versions []version) *api.Resource {
	for i := range all {
		if names := all[i].ResourceNames; len(names) > 0 && !slices.Contains(names, name) {
			continue
		}
		for _, v := range versions {
			if rule := (rules.Matcher{Rule: all[i].RuleWithOperations, Attr: v.attributes}); rule.Matches() {
				return v.resource
			}
		}
	}
	return nil
}

func (m *Matcher) selectsObject(r *Request) bool {
	selects := func(obj api.Object) bool { return obj != nil && m.objects.Matches(labels.Set(obj.GetLabels())) }
	return m.objects.Empty() || selects(r.Object) || selects(r.Old)
}

// selectsNamespace selects all cluster-scoped objects except namespaces, which are selected by their own labels.
func (m *Matcher) selectsNamespace(r *Request) (bool, error) {
	switch {
	case m.namespaces.Empty() || !r.Resource.Namespaced && r.Resource != api.Namespaces:
		return true, nil
	case r.Resource == api.Namespaces && r.Subresource == "" && r.Object != nil:
		return m.namespaces.Matches(labels.Set(r.Object.GetLabels())), nil
	}
	ns, err := r.namespace()
	return err == nil && m.namespaces.Matches(labels.Set(ns.Labels)), err
}
