package registry

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/authorization"
)

// claimRoles is a world in which permissions can be asked for.
type claimRoles struct{ *world }

func (claimRoles) AnyPodOn(string, func(*corev1.Pod) bool) bool { return false }
func (claimRoles) HasDefaults() bool                            { return false }
func (claimRoles) Unready() error                               { return nil }

// A driver may report on its own devices on its own node, and may not allocate.
func TestADriverChangesOnlyItsPartOfAClaim(t *testing.T) {
	const driver = "system:serviceaccount:demo:driver"
	w := demo()
	w.add(&rbacv1.ClusterRole{ObjectMeta: named("", "driver"), Rules: []rbacv1.PolicyRule{{
		Verbs: []string{"associated-node:update"}, APIGroups: []string{resourcev1.GroupName}, Resources: []string{"resourceclaims/driver"}, ResourceNames: []string{"own"},
	}}})
	w.add(&rbacv1.ClusterRoleBinding{ObjectMeta: named("", "driver"), RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: "driver"}, Subjects: []rbacv1.Subject{{Kind: "User", Name: driver}}})
	old := &resourcev1.ResourceClaim{ObjectMeta: named("demo", "gpu")}
	old.Status.Allocation = &resourcev1.AllocationResult{NodeSelector: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
		MatchFields: []corev1.NodeSelectorRequirement{{Key: "metadata.name", Operator: corev1.NodeSelectorOpIn, Values: []string{"n1"}}},
	}}}}
	for _, c := range []struct{ node, device, refused string }{
		{"n1", "own", ""}, {"n2", "own", "status.devices"}, {"n1", "foreign", "status.devices"}, {"n1", "", "status.allocation"},
	} {
		ctx, claim := w.context(), old.DeepCopy()
		ctx.Authorizer = authorization.New(claimRoles{w}, 0, nil)
		ctx.User = &api.User{Name: driver, Restricted: true, Extra: map[string][]string{serviceaccount.NodeNameKey: {c.node}}}
		if claim.Status.Devices = []resourcev1.AllocatedDeviceStatus{{Driver: c.device}}; c.device == "" {
			claim.Status = resourcev1.ResourceClaimStatus{}
		}
		refused := ""
		for _, err := range For(api.ResourceClaims).permit(ctx, claim, old) {
			refused += err.Field
		}
		if refused != c.refused {
			t.Errorf("%+v: refused %q", c, refused)
		}
	}
}
