package manifests

import (
	"slices"
	"strings"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// addPolicies applies admission policies before the other objects. In one apply they would check only what follows them
// by enough time, and the run would hold with objects that the cluster refuses from then on.
func (i *Installer) addPolicies(objects []kubectl.Manifest, c *chart) {
	if len(objects) > 0 {
		i.addFor(format.RolePolicies, objects, c.applyLines(objects)...) // Another writer would conflict with Helm.
		// A real API server looks for new policies once a second.
		i.after = format.After{Step: format.RolePolicies.Name(), Pause: format.Duration(time.Second)}
	}
}

// noteUnchecked names the resources that a policy is for, and of which objects are created before the policies. early are such objects.
func noteUnchecked(s *format.Scenario, early []kubectl.Manifest) {
	var resources []*api.Resource
	var rules []admissionregistrationv1.NamedRuleWithOperations
	if indexOf(s.Spec.Steps, format.RoleNamespaces) >= 0 {
		resources = append(resources, api.Namespaces)
	}
	for _, m := range early {
		switch p := m.Object().(type) {
		case *admissionregistrationv1.ValidatingAdmissionPolicy:
			rules = append(rules, api.Deref(p.Spec.MatchConstraints, admissionregistrationv1.MatchResources{}).ResourceRules...)
		case *admissionregistrationv1.MutatingAdmissionPolicy:
			rules = append(rules, api.Deref(p.Spec.MatchConstraints, admissionregistrationv1.MatchResources{}).ResourceRules...)
		}
		if r := m.Resource(); r.Group != admissionregistrationv1.GroupName && !slices.Contains(resources, r) {
			resources = append(resources, r)
		}
	}
	has := func(list []string, name string) bool {
		return slices.Contains(list, name) || slices.Contains(list, "*") || slices.Contains(list, "*/*")
	}
	var names []string
	for _, r := range resources {
		if slices.ContainsFunc(rules, func(rule admissionregistrationv1.NamedRuleWithOperations) bool {
			return has(rule.APIGroups, r.Group) && has(rule.Resources, r.Name)
		}) {
			names = append(names, r.Name)
		}
	}
	if list := strings.Join(names, ", "); list != "" {
		s.AddNote(reports.Note{
			Kind: reports.Skipped, Code: "policies-not-applied", Subject: list,
			Message: "not checked by admission policies, because they are created first: definitions, parameters and their namespaces, and those of --create-namespaces; here " + list,
		})
	}
}

// parameterSource is where a policy takes its parameters from.
type parameterSource struct {
	kind *admissionregistrationv1.ParamKind
	ref  *admissionregistrationv1.ParamRef
}

// policiesAmong returns the admission policies and bindings, preceded by their parameters and the namespaces of those. It
// returns nothing if there is no binding.
func policiesAmong(objects []kubectl.Manifest) []kubectl.Manifest {
	var policies, bindings, parameters []kubectl.Manifest
	validating, mutating := map[string]*admissionregistrationv1.ParamKind{}, map[string]*admissionregistrationv1.ParamKind{}
	for _, m := range objects {
		switch p := m.Object().(type) {
		case *admissionregistrationv1.ValidatingAdmissionPolicy:
			policies, validating[p.Name] = append(policies, m), p.Spec.ParamKind
		case *admissionregistrationv1.MutatingAdmissionPolicy:
			policies, mutating[p.Name] = append(policies, m), p.Spec.ParamKind
		}
	}
	var sources []parameterSource
	for _, m := range objects {
		switch b := m.Object().(type) {
		case *admissionregistrationv1.ValidatingAdmissionPolicyBinding:
			bindings, sources = append(bindings, m), append(sources, parameterSource{validating[b.Spec.PolicyName], b.Spec.ParamRef})
		case *admissionregistrationv1.MutatingAdmissionPolicyBinding:
			bindings, sources = append(bindings, m), append(sources, parameterSource{mutating[b.Spec.PolicyName], b.Spec.ParamRef})
		}
	}
	if len(bindings) == 0 {
		return nil
	}
	needed := map[string]bool{}
	for _, m := range objects {
		if slices.ContainsFunc(sources, func(s parameterSource) bool { return s.has(m) }) {
			parameters, needed[m.Object().GetNamespace()] = append(parameters, m), true
		}
	}
	namespaces := slices.DeleteFunc(slices.Clone(objects), func(m kubectl.Manifest) bool {
		return m.Resource() != api.Namespaces || !needed[m.Object().GetName()]
	})
	return slices.Concat(namespaces, parameters, policies, bindings)
}

func (s parameterSource) has(m kubectl.Manifest) bool {
	r, o := m.Resource(), m.Object()
	if s.kind == nil || s.ref == nil || r.Kind != s.kind.Kind || s.ref.Namespace != "" && s.ref.Namespace != o.GetNamespace() {
		return false
	}
	if s.ref.Name != "" {
		return s.ref.Name == o.GetName()
	}
	selector, err := metav1.LabelSelectorAsSelector(s.ref.Selector)
	return err == nil && selector.Matches(labels.Set(o.GetLabels()))
}
