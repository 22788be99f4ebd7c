package twin

import (
	"slices"

	admissionv1 "k8s.io/api/admissionregistration/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Write is a kind of request that admission sees.
type Write struct {
	Resource  *api.Resource
	Operation admissionv1.OperationType
}

// PolicyFor returns an admission policy that is left out, and that could refuse or change one of some writes, or nil.
func (m *Model) PolicyFor(writes ...Write) api.Object {
	for _, o := range m.policies {
		var match *admissionv1.MatchResources
		switch p := o.(type) {
		case *admissionv1.MutatingAdmissionPolicy:
			match = p.Spec.MatchConstraints
		case *admissionv1.ValidatingAdmissionPolicy:
			if m.denies(p) {
				match = p.Spec.MatchConstraints
			}
		}
		if match != nil && slices.ContainsFunc(writes, func(w Write) bool { return hasRuleFor(match, w) }) {
			return o
		}
	}
	return nil
}

// denies reports whether a policy does more than warn or audit. That is assumed if the dump has no binding at all.
func (m *Model) denies(p *admissionv1.ValidatingAdmissionPolicy) bool {
	hasBindings := false
	for _, o := range m.policies {
		if b, ok := o.(*admissionv1.ValidatingAdmissionPolicyBinding); ok {
			if hasBindings = true; b.Spec.PolicyName == p.Name && slices.Contains(b.Spec.ValidationActions, admissionv1.Deny) {
				return true
			}
		}
	}
	return !hasBindings
}

func hasRuleFor(match *admissionv1.MatchResources, w Write) bool {
	has := func(names []string, name string) bool {
		return slices.ContainsFunc(names, func(n string) bool { return n == name || n == name+"/scale" || n == "*" || n == "*/*" })
	}
	return slices.ContainsFunc(match.ResourceRules, func(rule admissionv1.NamedRuleWithOperations) bool {
		return has(rule.APIGroups, w.Resource.Group) && has(rule.Resources, w.Resource.Name) &&
			(slices.Contains(rule.Operations, w.Operation) || slices.Contains(rule.Operations, admissionv1.OperationAll))
	})
}
