package controllercheck

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/cloud/provider"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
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

func TestOnlyTheVaryingPartOfAValueIsMasked(t *testing.T) {
	state := func(key, value string) *State {
		objects := []api.Object{&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "c"}, Data: map[string]string{key: value}}}
		for _, zone := range []string{"a", "b"} {
			objects = append(objects, &corev1.Node{
				ObjectMeta: metav1.ObjectMeta{Name: "node-" + zone, Labels: map[string]string{corev1.LabelTopologyZone: zone}},
				Spec:       corev1.NodeSpec{ProviderID: "fauxkube://" + zone},
			})
		}
		return created(objects...)
	}
	for _, c := range []struct{ key, usual, same, other string }{
		{"peers", "10.0.0.1:80,10.0.0.2:80", "10.0.1.7:80,10.0.1.19:80", "10.0.0.1:80"},
		{"conf", "bind 0.0.0.0\npeer 10.0.0.1", "bind 0.0.0.0\npeer 10.0.0.2", "bind 127.0.0.1\npeer 10.0.0.1"},
		{"image", "db:1.2.3.4", "db:1.2.3.4", "db:1.2.3.5"},
		{"saved", "ok at 2026-01-01T00:00:10Z", "ok at 2026-01-01 01:02:03.5 +0000 UTC", "failed at 2026-01-01T00:00:10Z"},
		{"volume", "pvc-0a1b2c3d-0000-4000-8000-0123456789ab", "pvc-ffffffff-0000-4000-8000-0123456789ab", "pvc-"},
		{"host", "node-a", "node-b", "none"},
		{"zone", "a", "b", "example.com"},
		{"zone", "example.com", "example.com", "example.org"},
		{"queue", "a", "a", "b"},
		{"providerID", "fauxkube://a", "fauxkube://b", "unknown"},
	} {
		r := NewReference([]*State{state(c.key, c.usual), state(c.key, c.usual)}, nil)
		for value, want := range map[string]int{c.same: 0, c.other: 1, "": 1} {
			if got := r.Differences(state(c.key, value)); len(got) != want {
				t.Errorf("%s: %q in place of %q has the differences %v, want %d", c.key, value, c.usual, got, want)
			}
		}
	}
}
