package ownership

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"pgregory.net/rapid"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/fauxkube/fauxkube/cluster/api"
)

type props = apiextensions.JSONSchemaProps

// widget is an object whose spec and status are trees.
type widget struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`
	Spec              map[string]any `json:"spec,omitempty"`
	Status            map[string]any `json:"status,omitempty"`
}

func (w *widget) DeepCopyObject() runtime.Object { return api.Shallow(w) }

// widgetKind has every sort of list and map, in spec and in status.
func widgetKind(t *testing.T, subresource string) Kind {
	text := props{Type: "string"}
	item := props{Type: "object", Properties: map[string]props{"name": {Type: "string", Default: new(apiextensions.JSON("a"))}, "value": {XIntOrString: true}}}
	listOf := func(kind string, item props, keys ...string) props {
		return props{Type: "array", XListType: &kind, XListMapKeys: keys, Items: &apiextensions.JSONSchemaPropsOrArray{Schema: &item}}
	}
	part := props{Type: "object", Properties: map[string]props{
		"text": text, "keyed": listOf("map", item, "name"), "atomic": listOf("atomic", item), "set": listOf("set", text), "any": {XPreserveUnknownFields: new(true)},
		"map":   {Type: "object", AdditionalProperties: &apiextensions.JSONSchemaPropsOrBool{Allows: true, Schema: &text}},
		"whole": {Type: "object", XMapType: new("atomic"), Properties: item.Properties},
	}}
	s, err := structuralschema.NewStructural(&props{Type: "object", Properties: map[string]props{"spec": part, "status": part}})
	if err != nil {
		t.Fatal(err)
	}
	fixed := fieldpath.NewSet(fieldpath.MakePathOrDie("status"))
	if subresource != "" {
		fixed = fieldpath.NewSet(fieldpath.MakePathOrDie("spec"), fieldpath.MakePathOrDie("metadata"))
	}
	return Kind{
		GroupVersionKind: schema.GroupVersionKind{Group: "example.com", Version: "v1", Kind: "Widget"}, Subresource: subresource, Type: Custom(s),
		Empty: &widget{}, APIVersions: []string{"example.com/v1"}, Writable: fieldpath.NewExcludeSetFilter(fixed), CustomStatus: subresource != "",
	}
}

func drawPart(t *rapid.T) map[string]any {
	rarely := func() bool { return rapid.IntRange(0, 40).Draw(t, "rarely") == 20 }
	text := func() any {
		if rarely() {
			return rapid.SampledFrom([]any{"#0", "", `"`, nil, int64(integerMark), 1.0, true, map[string]any{}, []any{}}).Draw(t, "odd")
		}
		return rapid.SampledFrom([]any{"a", "b", "c"}).Draw(t, "text")
	}
	item := func() any {
		fields := map[string]any{"name": text(), "value": rapid.SampledFrom([]any{"a", int64(1), int64(2)}).Draw(t, "value")}
		if rarely() {
			delete(fields, "name")
		}
		return fields
	}
	list := func(draw func() any) []any { return []any{draw(), draw()}[:rapid.IntRange(0, 2).Draw(t, "length")] }
	all := map[string]any{"text": text(), "keyed": list(item), "atomic": list(item), "set": list(text), "any": item(), "map": map[string]any{"a": text()}, "whole": item()}
	part := map[string]any{}
	for _, name := range rapid.SliceOfN(rapid.SampledFrom(api.SortedKeys(all)), 0, 3).Draw(t, "fields") {
		part[name] = all[name]
	}
	return part
}

func drawWidget(t *rapid.T) *widget {
	w := &widget{ObjectMeta: metav1.ObjectMeta{Name: "w", UID: "1"}, Spec: drawPart(t), Status: drawPart(t)}
	w.Labels = rapid.MapOfN(rapid.SampledFrom([]string{"a", "b"}), rapid.SampledFrom([]string{"a", "b"}), 0, 1).Draw(t, "labels")
	if rapid.IntRange(0, 4).Draw(t, "owned") == 4 {
		w.OwnerReferences = []metav1.OwnerReference{{UID: "2"}}
	}
	return w
}

func TestRememberedResultsAreThoseOfTheLibrary(t *testing.T) {
	plain, remembering := map[string]Manager{}, map[string]Manager{}
	for _, subresource := range []string{"", "status"} {
		plain[subresource] = New(widgetKind(t, subresource))
		remembering[subresource] = plain[subresource].Remembering()
	}
	rapid.Check(t, func(t *rapid.T) {
		live := drawWidget(t)
		live.ManagedFields = plain[""].Update(nil, live, Writer{"ann", time.Unix(1e9, 0)})
		for i := range 12 {
			subresource := rapid.SampledFrom([]string{"status", "status", ""}).Draw(t, "subresource")
			w := Writer{rapid.SampledFrom([]string{"ann", "bob", "kubectl"}).Draw(t, "writer"), time.Unix(1e9+int64(i/2), 0)}
			next, applies, force := drawWidget(t), rapid.Bool().Draw(t, "applies"), rapid.Bool().Draw(t, "force")
			write := func(m Manager) (tree map[string]any, entries Entries, failure string) {
				sent := m.converter.document(next).Object
				if !applies {
					return sent, m.Update(live, next, w), ""
				}
				tree, entries, err := m.Apply(live, sent, w, force)
				return tree, entries, fmt.Sprint(err)
			}
			tree, entries, failure := write(plain[subresource])
			for range 2 { // The second result is remembered.
				gotTree, gotEntries, gotFailure := write(remembering[subresource])
				if diff := cmp.Diff(tree, gotTree) + cmp.Diff(entries, gotEntries) + cmp.Diff(failure, gotFailure); diff != "" {
					t.Fatal(diff)
				}
			}
			if tree != nil {
				live = api.Shallow(live)
				if live.ManagedFields = entries; subresource == "" {
					live.Spec, _ = tree["spec"].(map[string]any)
					live.Labels, live.OwnerReferences = next.Labels, next.OwnerReferences
				} else {
					live.Status, _ = tree["status"].(map[string]any)
				}
			}
		}
	})
}

func TestObjectsThatDifferInValuesShareAResult(t *testing.T) {
	whole, status := New(widgetKind(t, "")), New(widgetKind(t, "status")).Remembering()
	for _, name := range []string{"a", "b", "c"} {
		live := &widget{ObjectMeta: metav1.ObjectMeta{Name: name, OwnerReferences: []metav1.OwnerReference{{UID: types.UID(name)}}}, Spec: map[string]any{"text": name}}
		live.ManagedFields = whole.Update(nil, live, Writer{Name: name})
		patch := maps.Clone(status.converter.document(nil).Object)
		patch["metadata"], patch["status"] = map[string]any{"name": name}, map[string]any{"text": name}
		merged, entries, err := status.Apply(live, patch, Writer{Name: "bob"}, false)
		if err != nil || len(entries) != 2 || !cmp.Equal(merged["status"], patch["status"]) || status.results.Len() != 1 {
			t.Fatalf("got %v, %v and %v, with %d results", merged, entries, err, status.results.Len())
		}
	}
}

func TestTheFirstWritesOfEveryKindAreRememberedRightly(t *testing.T) {
	for _, r := range api.Resources() {
		plain := managerOf(r)
		remembering, w := plain.Remembering(), Writer{Name: "ann"}
		obj := r.New()
		obj.SetLabels(map[string]string{"a": "1"})
		for _, live := range []api.Object{nil, obj} {
			_, want, _ := plain.Apply(live, labelled(r, map[string]string{"b": "2"}), w, false)
			_, got, _ := remembering.Apply(live, labelled(r, map[string]string{"b": "2"}), w, false)
			if diff := cmp.Diff(want, got) + cmp.Diff(plain.Update(live, obj, w), remembering.Update(live, obj, w)); diff != "" {
				t.Errorf("%s: %s", r, diff)
			}
		}
	}
}

func TestManyManagersOfAStatusAreMergedAsByTheLibrary(t *testing.T) {
	plain := New(widgetKind(t, "status"))
	remembering, live, fields := plain.Remembering(), &widget{}, map[string]any{}
	for i, name := range "abcdefghijkl" {
		fields = maps.Clone(fields)
		fields[string(name)] = "a"
		next, w := &widget{Status: map[string]any{"map": fields}}, Writer{string(name), time.Unix(1e9+int64(i), 0)}
		next.ManagedFields = plain.Update(live, next, w)
		if diff := cmp.Diff(next.ManagedFields, remembering.Update(live, next, w)); diff != "" {
			t.Fatal(diff)
		}
		live = next
	}
}
