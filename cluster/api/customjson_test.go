package api

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/sim/content"
)

var jsonTexts = rapid.SampledFrom([]string{"", "a", "b", ".", "f:a", `k:{"a":1}`, `k:{"a":"b"}`, "k:{A}", "<", "ä", "\n", `\`, "\xff", "\u2028", "\x7f"})

func drawTree(t *rapid.T, depth int) any {
	switch kind := rapid.IntRange(0, 4).Draw(t, "kind"); {
	case kind == 0:
		return jsonTexts.Draw(t, "text")
	case kind == 1 || depth == 0:
		return rapid.SampledFrom([]any{nil, true, int64(-7), 0.5, 1e21, 3, []any(nil), map[string]any(nil), []string{"a"}}).Draw(t, "leaf")
	case kind == 2:
		return rapid.SliceOfN(rapid.Custom(func(t *rapid.T) any { return drawTree(t, depth-1) }), 0, 3).Draw(t, "list")
	}
	return rapid.MapOfN(jsonTexts, rapid.Custom(func(t *rapid.T) any { return drawTree(t, depth-1) }), 0, 20).Draw(t, "map")
}

// drawSet draws a field set whose keys may be repeated or in any order.
func drawSet(t *rapid.T, depth int) string {
	var members []string
	for range rapid.IntRange(0, depth).Draw(t, "members") {
		key, _ := json.Marshal(jsonTexts.Draw(t, "key"))
		members = append(members, string(key)+":"+drawSet(t, depth-1))
	}
	return "{" + strings.Join(members, ",") + "}"
}

// drawFields draws some fields of a value, also those that upstream adds later.
func drawFields(t *rapid.T, v reflect.Value) {
	if v.Type() == reflect.TypeFor[metav1.FieldsV1]() {
		v.Set(reflect.ValueOf(*metav1.NewFieldsV1(drawSet(t, 1))))
		return
	}
	n := rapid.IntRange(0, 3).Draw(t, "size")
	switch kind := v.Kind(); {
	case n == 0:
	case v.Type() == reflect.TypeFor[metav1.Time]():
		v.Set(reflect.ValueOf(metav1.NewTime(time.Unix(rapid.Int64Range(-1e12, 1e12).Draw(t, "time"), 7).In(time.FixedZone("", 3600*n)))))
	case kind == reflect.String:
		v.SetString(jsonTexts.Draw(t, "text"))
	case kind == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(int64(n - 2))
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		drawFields(t, v.Elem())
	case kind == reflect.Map:
		v.Set(reflect.ValueOf(rapid.MapOfN(jsonTexts, jsonTexts, 0, n).Draw(t, "map")))
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), n-1, n-1))
		for i := range v.Len() {
			drawFields(t, v.Index(i))
		}
	default:
		for i := range v.NumField() {
			drawFields(t, v.Field(i))
		}
	}
}

func TestCustomObjectsAreEncodedAsByPackageJSON(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := &Custom{resource: &Resource{Group: "example.com", Version: "v1", Kind: "Widget"}, Fields: map[string]any{"spec": drawTree(t, 2)}}
		drawFields(t, reflect.ValueOf(&c.ObjectMeta).Elem())
		c.Fields[rapid.SampledFrom([]string{"a", "data", "kind", "metadata", "status"}).Draw(t, "field")] = drawTree(t, 1)
		for range rapid.IntRange(0, 8).Draw(t, "managers") {
			set := drawSet(t, 2)
			switch rapid.IntRange(0, 30).Draw(t, "damage") {
			case 15:
				set = set[:rapid.IntRange(0, len(set)).Draw(t, "length")]
			case 16:
				set = strings.Replace(set, "{}", rapid.SampledFrom([]string{"1.0", "{ }", "null", "{}}"}).Draw(t, "leaf"), 1)
			}
			c.ManagedFields = append(c.ManagedFields, metav1.ManagedFieldsEntry{Manager: jsonTexts.Draw(t, "manager"), FieldsV1: metav1.NewFieldsV1(set)})
		}
		got, err := c.MarshalJSON()
		tree, wantErr := c.Tree()
		if (err == nil) != (wantErr == nil) {
			t.Fatalf("got the error %v, want %v", err, wantErr)
		}
		if want, _ := json.Marshal(tree); err == nil && string(got) != string(want) {
			t.Fatalf("got\n%s, want\n%s", got, want)
		}
		if err == nil && (c.Size() != len(got) || c.Hash() != content.Text(0, string(got))) {
			t.Fatalf("the size or the hash is not that of %s", got)
		}
	})
}

func TestMetadataIsConvertedAsByUpstream(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var m metav1.ObjectMeta
		drawFields(t, reflect.ValueOf(&m).Elem())
		if rapid.IntRange(0, 3).Draw(t, "usual") > 0 {
			m.ManagedFields, m.DeletionTimestamp, m.DeletionGracePeriodSeconds = nil, nil, nil
		}
		got, err := metadataTree(&m)
		if want, wantErr := runtime.DefaultUnstructuredConverter.ToUnstructured(&m); (err == nil) != (wantErr == nil) || !reflect.DeepEqual(got, want) {
			t.Fatalf("got %#v and %v, want %#v and %v", got, err, want, wantErr)
		}
	})
}

func TestUsualFieldSetsAreNotParsed(t *testing.T) {
	const set = `{"f:status":{".":{},"f:conditions":{"k:{\"type\":\"A\"}":{},"k:{\"type\":\"B\"}":{}}}}`
	if rest, ok := cutSortedSet([]byte(set)); !ok || len(rest) > 0 {
		t.Errorf("got %v, with the rest %q", ok, rest)
	}
}
