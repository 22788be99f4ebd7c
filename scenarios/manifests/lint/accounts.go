package lint

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// deletedAccounts returns the role bindings that still name a deleted service account. That is a mistake if the account was renamed,
// and its program needs the role.
func (d *Change) deletedAccounts() (all []Mistake) {
	for _, account := range ofType[*corev1.ServiceAccount](d.deleted()) {
		ref := refs.Of(account)
		for _, o := range d.usersAfterDeletion(ref) {
			isIt := func(s rbacv1.Subject) bool {
				return s.Kind == rbacv1.ServiceAccountKind && s.Name == ref.Name && cmp.Or(s.Namespace, o.GetNamespace()) == ref.Namespace
			}
			if slices.ContainsFunc(subjectsOf(o), isIt) {
				text := "still names the deleted " + refs.Title(ref)
				all = append(all, Mistake{Object: refs.Of(o), Part: ref.String(), Others: []reports.Ref{ref}, Text: text})
			}
		}
	}
	return all
}

func subjectsOf(o api.Object) []rbacv1.Subject {
	switch o := o.(type) {
	case *rbacv1.RoleBinding:
		return o.Subjects
	case *rbacv1.ClusterRoleBinding:
		return o.Subjects
	}
	return nil
}
