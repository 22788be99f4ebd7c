package authorization

import (
	"reflect"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func TestDefaultsAreTheSameWithCRLF(t *testing.T) {
	lf := strings.ReplaceAll(defaultsText, "\r\n", "\n")
	for _, gate := range []string{"", workloadGate, leaseGate, from37} {
		if !reflect.DeepEqual(parseDefaults(strings.ReplaceAll(lf, "\n", "\r\n"), gate), parseDefaults(lf, gate)) {
			t.Errorf("with the gate %q, the roles depend on the line ends", gate)
		}
	}
}

func TestTheRolesOfVersion37(t *testing.T) {
	account := api.NewComponent("system:serviceaccount:x:a", "system:serviceaccounts")
	controller := api.NewComponent("system:serviceaccount:kube-system:node-controller")
	for _, minor := range []int{0, 36, 37, 38} {
		a := New(world{}, minor, api.GatesOf(minor, nil))
		for _, q := range []Question{
			{User: account, Verb: "list", Group: "certificates.k8s.io", Resource: "clustertrustbundles"},
			{User: controller, Verb: "get", Group: "coordination.k8s.io", Resource: "leases"},
		} {
			if allowed, _ := a.Ask(q); allowed != (minor != 36) {
				t.Errorf("v1.%d: %s may %s %s: %v", minor, q.User.Name, q.Verb, q.Resource, allowed)
			}
		}
	}
}
