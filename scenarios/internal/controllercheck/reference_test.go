package controllercheck

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/cloud/provider"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// created returns the state after a controller has created some objects.
func created(objects ...api.Object) *State {
	s := &State{Writes: NewWrites(nil)}
	for _, o := range objects {
		s.Change(&cluster.Change{Resource: api.ResourceOf(o), Key: api.KeyOf(o), New: o}, true)
		s.stored = append(s.stored, stored{refs.Of(o).String(), refs.Of(o), o})
	}
	return s
}

func TestAnotherMachineOfTheSameKindIsNoDifference(t *testing.T) {
	node := func(name string, taints ...corev1.Taint) api.Object {
		return &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: corev1.NodeSpec{ProviderID: "fauxkube://a/" + name, Taints: taints}}
	}
	data := func(namespace, value string) api.Object {
		return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "c"}, Data: map[string]string{"order": value}}
	}
	order, other := data(provider.Namespace, "small"), data("default", "small")
	r := NewReference([]*State{created(node("small-0"), order, other), created(node("small-0"), order, other)}, nil)
	for _, c := range []struct {
		name  string
		state *State
		want  string
	}{
		{"the second launch", created(node("small-1"), data(provider.Namespace, "small, large"), other), ""},
		{"a surplus node", created(node("small-1"), node("small-2"), order, other), "node"},
		{"another pool", created(node("large-0"), order, other), "node"},
		{"a taint", created(node("small-1", corev1.Taint{Key: "disrupted"}), order, other), "node.spec.taints[].key"},
		{"no order", created(node("small-0"), other), "configmap"},
		{"other data", created(node("small-0"), order, data("default", "large")), "configmap.data.order"},
	} {
		got := ""
		if found := r.Differences(c.state); len(found) > 0 {
			got = found[0].Finding.Subject
		}
		if got != c.want {
			t.Errorf("%s: got a difference in %q, want %q", c.name, got, c.want)
		}
	}
}
