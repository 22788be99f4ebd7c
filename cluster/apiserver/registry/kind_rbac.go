package registry

import (
	"github.com/fauxkube/fauxkube/cluster/api"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

func rbacEntries() []*Entry {
	return []*Entry{
		{
			Resource: api.Roles, CreateOnUpdate: true, deep: true, name: segmentName,
			defaults: fill(func(r *rbacv1.Role) { r.Rules = storedRules(r.Rules) }),
			validate: with(func(r *rbacv1.Role) field.ErrorList { return validateRoleRules(r.Rules, true) }),
		}, {
			Resource: api.ClusterRoles, CreateOnUpdate: true, deep: true, name: segmentName,
			defaults: fill(func(r *rbacv1.ClusterRole) { r.Rules = storedRules(r.Rules) }),
			validate: with(validateClusterRole),
		}, {
			Resource: api.RoleBindings, CreateOnUpdate: true, deep: true, name: segmentName,
			defaults: fill(func(b *rbacv1.RoleBinding) { defaultBinding(&b.RoleRef, b.Subjects) }),
			validate: with(func(b *rbacv1.RoleBinding) field.ErrorList { return validateRoleBinding(&b.RoleRef, b.Subjects, true) }),
			update:   both(func(b, old *rbacv1.RoleBinding) field.ErrorList { return keepRoleRef(b.RoleRef, old.RoleRef) }),
		}, {
			Resource: api.ClusterRoleBindings, CreateOnUpdate: true, deep: true, name: segmentName,
			defaults: fill(func(b *rbacv1.ClusterRoleBinding) { defaultBinding(&b.RoleRef, b.Subjects) }),
			validate: with(func(b *rbacv1.ClusterRoleBinding) field.ErrorList {
				return validateRoleBinding(&b.RoleRef, b.Subjects, false)
			}),
			update: both(func(b, old *rbacv1.ClusterRoleBinding) field.ErrorList { return keepRoleRef(b.RoleRef, old.RoleRef) }),
		},
	}
}

// storedRules returns nil for an empty list, as the encoding in etcd does. The field has no omitempty, so clients see that.
func storedRules(rules []rbacv1.PolicyRule) []rbacv1.PolicyRule {
	if len(rules) == 0 {
		return nil
	}
	return rules
}

func defaultBinding(ref *rbacv1.RoleRef, subjects []rbacv1.Subject) {
	if ref.APIGroup == "" {
		ref.APIGroup = rbacv1.GroupName
	}
	for i := range subjects {
		if s := &subjects[i]; s.APIGroup == "" && (s.Kind == rbacv1.UserKind || s.Kind == rbacv1.GroupKind) {
			s.APIGroup = rbacv1.GroupName
		}
	}
}

func keepRoleRef(ref, old rbacv1.RoleRef) field.ErrorList {
	return immutable(ref == old, ref, field.NewPath("roleRef"))
}
