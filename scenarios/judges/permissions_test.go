package judges_test

import (
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/judgetest"
)

func TestUntriedBindingIsNotedUnlessAskedAboutOrImported(t *testing.T) {
	run := judges.EndedRun(t, &rbacv1.RoleBinding{
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "app"},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "view"},
		Subjects:   []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Name: "app"}},
	})
	var asked, imported bool
	j := &judges.PermissionsJudge{Run: run, Asked: func() bool { return asked }, OnlyImported: func(reports.Ref) bool { return imported }}
	judgetest.Want(t, j, "", "permissions-not-checked")
	asked = true
	judgetest.Want(t, j, "", "")
	asked, imported = false, true
	judgetest.Want(t, j, "", "")
}
