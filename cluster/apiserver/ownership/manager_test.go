package ownership

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func managerOf(r *api.Resource) Manager {
	return New(Kind{GroupVersionKind: r.GroupVersionKind(), Type: BuiltIn(r.New()), Empty: r.New(), APIVersions: []string{r.APIVersion()}})
}

func labelled(r *api.Resource, labels map[string]string) map[string]any {
	var u unstructured.Unstructured
	u.SetGroupVersionKind(r.GroupVersionKind())
	u.SetLabels(labels)
	return u.Object
}

func TestEveryKindCanConflict(t *testing.T) {
	for _, r := range api.Resources() {
		m, obj := managerOf(r), r.New()
		obj.SetLabels(map[string]string{"a": "1"})
		if obj.SetManagedFields(m.Update(nil, obj, Writer{Name: "ann"})); len(obj.GetManagedFields()) != 1 {
			t.Errorf("%s: managedFields are %v", r, obj.GetManagedFields())
		}
		if _, _, err := m.Apply(obj, labelled(r, map[string]string{"a": "2"}), Writer{Name: "bob"}, false); !apierrors.IsConflict(err) {
			t.Errorf("%s: got %v, want a conflict", r, err)
		}
	}
}

// The oldest of more than ten managers are merged, whether virtual time is behind or ahead of the host's.
func TestOnlyVirtualTimeCounts(t *testing.T) {
	for _, year := range []int{1970, 2000, 2200} {
		start, live := time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC), &corev1.ConfigMap{}
		for i, name := range "lkjihgfedcba" {
			next := api.Shallow(live)
			next.Data = api.With(live.Data, string(name), "1")
			next.ManagedFields = managerOf(api.ConfigMaps).Update(live, next, Writer{string(name), start.Add(time.Duration(i) * time.Second)})
			live = next
		}
		got := ""
		for _, e := range live.ManagedFields {
			got += fmt.Sprintf("%s:%v ", e.Manager, e.Time.Sub(start))
		}
		if want := "ancient-changes:2s i:3s h:4s g:5s f:6s e:7s d:8s c:9s b:10s a:11s "; got != want {
			t.Errorf("in %d: got %s, want %s", year, got, want)
		}
	}
}

func TestErrorsAreRepeatable(t *testing.T) {
	m, live := managerOf(api.Pods), &corev1.Pod{}
	for _, name := range []string{"a", "b", "c"} {
		next := api.Shallow(live)
		next.Labels = api.With(live.Labels, name, "1")
		next.ManagedFields = m.Update(live, next, Writer{Name: name})
		live = next
	}
	malformed := labelled(api.Pods, nil)
	badKey := map[string]any{"name": []any{map[string]any{"a": "", "b": "", "c": ""}}}
	malformed["spec"] = map[string]any{"hostname": true, "volumes": "v", "containers": []any{badKey, badKey, map[string]any{"name": "c", "x": "", "y": "", "z": ""}, "c"}}
	for _, patch := range []map[string]any{malformed, labelled(api.Pods, map[string]string{"a": "2", "b": "2", "c": "2"})} {
		_, _, first := m.Apply(live, patch, Writer{Name: "d"}, false)
		for range 50 {
			if _, _, err := m.Apply(live, patch, Writer{Name: "d"}, false); err == nil || !reflect.DeepEqual(err, first) {
				t.Fatalf("got %v, and before that %v", err, first)
			}
		}
	}
}

// The twin keeps the labels that each manager has applied and not lost. The object has their union.
func TestApplyMatchesTwin(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		live, twin := &corev1.ConfigMap{}, map[string]map[string]string{}
		letter := rapid.SampledFrom([]string{"a", "b", "c"})
		for range 10 {
			name, labels, force := letter.Draw(t, "manager"), rapid.MapOfN(letter, letter, 1, 3).Draw(t, "labels"), rapid.Bool().Draw(t, "force")
			next, want, conflict := map[string]map[string]string{}, maps.Clone(labels), false
			for _, other := range slices.Sorted(maps.Keys(twin)) {
				if other != name {
					next[other] = maps.Clone(twin[other])
					maps.DeleteFunc(next[other], func(k, v string) bool { return labels[k] != "" && labels[k] != v })
					conflict = conflict || !force && len(next[other]) < len(twin[other])
					maps.Copy(want, next[other])
				}
			}
			merged, entries, err := managerOf(api.ConfigMaps).Apply(live, labelled(api.ConfigMaps, labels), Writer{Name: name}, force)
			if conflict != apierrors.IsConflict(err) {
				t.Fatalf("got %v, want a conflict: %v", err, conflict)
			}
			if conflict {
				continue
			}
			next[name], twin = labels, next
			live.Labels, live.ManagedFields = (&unstructured.Unstructured{Object: merged}).GetLabels(), entries
			if !maps.Equal(live.Labels, want) {
				t.Fatalf("got %v, want %v", live.Labels, want)
			}
		}
	})
}
