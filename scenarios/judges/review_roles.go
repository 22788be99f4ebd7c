package judges

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// RulesFor returns the rules that Roles and ClusterRoles among the objects give to a service account in its own namespace.
func RulesFor(objects []api.Object, namespace, account string) (rules []rbacv1.PolicyRule) {
	for _, o := range objects {
		role, ok := grantedRole(o, namespace, account)
		if !ok {
			continue
		}
		for _, o := range objects {
			switch r := o.(type) {
			case *rbacv1.Role:
				if role.Kind == api.Roles.Kind && r.Name == role.Name && r.Namespace == namespace {
					rules = append(rules, r.Rules...)
				}
			case *rbacv1.ClusterRole:
				if role.Kind == api.ClusterRoles.Kind && r.Name == role.Name {
					rules = append(rules, r.Rules...)
				}
			}
		}
	}
	return rules
}

// grantedRole returns the role that a binding gives to a service account in its own namespace.
func grantedRole(o api.Object, namespace, account string) (rbacv1.RoleRef, bool) {
	var role rbacv1.RoleRef
	var subjects []rbacv1.Subject
	switch b := o.(type) {
	case *rbacv1.RoleBinding:
		if b.Namespace != namespace {
			return role, false
		}
		role, subjects = b.RoleRef, b.Subjects
	case *rbacv1.ClusterRoleBinding:
		role, subjects = b.RoleRef, b.Subjects
	}
	return role, slices.ContainsFunc(subjects, func(s rbacv1.Subject) bool {
		return s.Kind == rbacv1.ServiceAccountKind && s.Name == account && (s.Namespace == namespace || s.Namespace == "")
	})
}

// Allows reports whether a rule allows a verb for every object of a resource of the core group.
func Allows(r rbacv1.PolicyRule, verb string, resource *api.Resource) bool {
	has := func(all []string, one string) bool { return slices.Contains(all, one) || slices.Contains(all, "*") }
	return has(r.APIGroups, corev1.GroupName) && has(r.Resources, resource.Name) && has(r.Verbs, verb) && len(r.ResourceNames) == 0
}

// labeller returns the service account of a pod in a namespace that may change pods, or "". Some programs give the pod that leads a label
// for a Service, which no pod template has.
func (s *selectors) labeller(namespace string) string {
	var objects []api.Object
	for _, r := range []*api.Resource{api.Roles, api.ClusterRoles, api.RoleBindings, api.ClusterRoleBindings} {
		objects = append(objects, s.store.List(r, "", nil)...)
	}
	checked := map[string]bool{}
	for _, o := range s.store.List(api.Pods, namespace, nil) {
		account := o.(*corev1.Pod).Spec.ServiceAccountName
		if checked[account] {
			continue
		}
		checked[account] = true
		if slices.ContainsFunc(RulesFor(objects, namespace, account), func(r rbacv1.PolicyRule) bool {
			return Allows(r, "patch", api.Pods) || Allows(r, "update", api.Pods)
		}) {
			return account
		}
	}
	return ""
}
