package trees

import (
	"reflect"
	"testing"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/listtype"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/objectmeta"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
)

type props = apiextensions.JSONSchemaProps

var (
	names   = rapid.SampledFrom([]string{"a", "b", "metadata"})
	scalars = rapid.SampledFrom([]any{nil, true, int64(1), int64(1 << 40), 1.0, 0.5, "", "a", "1", "2020-01-01T00:00:00Z"})
	leaves  = rapid.SampledFrom([]props{
		{Type: "string"}, {Type: "string", MaxLength: new(int64(1))}, {Type: "string", Pattern: "^a"}, {Type: "string", Format: "date-time"},
		{Type: "string", Enum: []apiextensions.JSON{"a"}}, {Type: "string", Default: new(apiextensions.JSON("a"))},
		{Type: "integer", Format: "int32"}, {Type: "number", Minimum: new(1.0)}, {Type: "boolean"}, {XIntOrString: true}, {XPreserveUnknownFields: new(true)},
	})
)

func rarely(t *rapid.T) bool { return rapid.IntRange(0, 7).Draw(t, "rarely") == 7 }

func drawSchema(t *rapid.T, depth int) (p props) {
	limit := func() *int64 {
		if rarely(t) {
			return new(int64(1))
		}
		return nil
	}
	switch kind := rapid.IntRange(0, 3).Draw(t, "kind"); {
	case depth == 0 || kind == 3:
		p = leaves.Draw(t, "leaf")
	case kind == 2:
		p = props{Type: "array", Items: &apiextensions.JSONSchemaPropsOrArray{Schema: new(drawSchema(t, depth-1))}, MinItems: limit(), MaxItems: limit()}
	case kind == 1:
		p = props{Type: "object", MinProperties: limit(), MaxProperties: limit(), AdditionalProperties: &apiextensions.JSONSchemaPropsOrBool{Allows: !rarely(t)}}
		if p.AdditionalProperties.Allows && !rarely(t) {
			p.AdditionalProperties.Schema = new(drawSchema(t, depth-1))
		}
	default:
		p = props{Type: "object", Properties: map[string]props{"a": drawSchema(t, depth-1), "b": drawSchema(t, depth-1)}, XEmbeddedResource: rarely(t)}
		if rarely(t) {
			p.Required = []string{"a"}
		}
		if rarely(t) {
			p.OneOf = []props{{Required: []string{"a"}}, {Required: []string{"b"}}}
		}
	}
	if p.Nullable = rarely(t); rarely(t) {
		p.XPreserveUnknownFields = new(true)
	}
	return p
}

// drawValue mostly follows the structure of a schema, which may be nil.
func drawValue(t *rapid.T, p *props) any {
	if p == nil || rarely(t) {
		if p = nil; !rarely(t) {
			return scalars.Draw(t, "scalar")
		}
		return rapid.SampledFrom([]any{map[string]any{"a": nil}, map[string]any{}, []any{map[string]any{"b": "a"}}}).Draw(t, "other")
	}
	switch p.Type {
	case "array":
		return append([]any{}, rapid.SliceOfN(rapid.Custom(func(t *rapid.T) any { return drawValue(t, p.Items.Schema) }), 0, 2).Draw(t, "items")...)
	case "object":
		fields := map[string]any{}
		for _, name := range rapid.SliceOfN(names, 0, 3).Draw(t, "names") {
			if property, has := p.Properties[name]; has {
				fields[name] = drawValue(t, &property)
			} else {
				fields[name] = drawValue(t, api.Deref(p.AdditionalProperties, apiextensions.JSONSchemaPropsOrBool{}).Schema)
			}
		}
		return fields
	}
	return scalars.Draw(t, "scalar")
}

const valuesPerSchema = 30

func TestCheckerAgreesWithUpstream(t *testing.T) {
	verdicts := map[bool]int{}
	rapid.Check(t, func(t *rapid.T) {
		p := drawSchema(t, 3)
		upstream, schema, err := validation.NewSchemaValidator(&p)
		if err != nil {
			t.Fatal(err)
		}
		checker := NewChecker(schema)
		for range valuesPerSchema {
			value := drawValue(t, &p)
			want := upstream.Validate(value).IsValid()
			if verdicts[want]++; checker.Valid(value) != want {
				t.Fatalf("upstream says %v about %#v", want, value)
			}
		}
	})
	if verdicts[true] < 100 || verdicts[false] < 100 {
		t.Errorf("too few values of one verdict: %v", verdicts)
	}
}

func TestUpstreamLeavesWhatFits(t *testing.T) {
	fitting := 0
	rapid.Check(t, func(t *rapid.T) {
		p := props{Type: "object", Properties: map[string]props{"spec": drawSchema(t, 3)}}
		s, err := structuralschema.NewStructural(&p)
		if err != nil {
			t.Fatal(err)
		}
		for range valuesPerSchema {
			fields := map[string]any{"spec": drawValue(t, new(p.Properties["spec"]))}
			if !NewShape(s).Fits(fields) {
				continue
			}
			fitting++
			shaped := runtime.DeepCopyJSON(fields)
			pruning.Prune(shaped, s, true)
			defaulting.PruneNonNullableNullsWithoutDefaults(shaped, s)
			refused := objectmeta.Coerce(nil, shaped, s, false, false)
			if defaulting.Default(shaped, s); refused != nil || !reflect.DeepEqual(shaped, fields) {
				t.Fatalf("upstream makes %#v of %#v (%v)", shaped, fields, refused)
			}
		}
	})
	if fitting < 100 {
		t.Errorf("only %d values fit", fitting)
	}
}

func TestObjectsAreEqualIfTheirEncodingsAre(t *testing.T) {
	table := api.NewTable()
	table.Expect(&apiextensionsv1.CustomResourceDefinition{ObjectMeta: metav1.ObjectMeta{Name: "things.example.com"}, Spec: apiextensionsv1.CustomResourceDefinitionSpec{
		Group: "example.com", Names: apiextensionsv1.CustomResourceDefinitionNames{Plural: "things", Kind: "Thing"},
		Versions: []apiextensionsv1.CustomResourceDefinitionVersion{{Name: "v1", Served: true, Storage: true}},
	}})
	var all []api.Object
	for _, spec := range []any{
		nil, int64(1), 1.0, "1", true, []any(nil), []any{}, []any{int64(1)}, []any{1.0}, map[string]any(nil), map[string]any{}, map[string]any{"a": nil}, map[string]any{"b": nil},
	} {
		for _, set := range []string{`{"f:a":{},"f:b":{}}`, `{"f:b":{},"f:a":{}}`, `{"f:a":{}}`} {
			c := table.ForKind("example.com/v1", "Thing").New().(*api.Custom)
			c.Fields, c.ManagedFields = map[string]any{"spec": spec}, []metav1.ManagedFieldsEntry{{FieldsV1: &metav1.FieldsV1{}}}
			c.ManagedFields[0].FieldsV1.SetRawBytes([]byte(set))
			all = append(all, c)
		}
	}
	for _, a := range all {
		for _, b := range all {
			if want := api.EqualObjects(a, b); EqualObjects(a, b) != want {
				t.Errorf("want %v for %#v and %#v", want, a, b)
			}
		}
	}
}

func TestDuplicatesAreFoundAsByUpstream(t *testing.T) {
	text := props{Type: "string"}
	listOf := func(kind string, item props, keys ...string) props {
		return props{Type: "array", XListType: &kind, XListMapKeys: keys, Items: &apiextensions.JSONSchemaPropsOrArray{Schema: &item}}
	}
	item := props{Type: "object", Properties: map[string]props{"a": text, "b": listOf("set", text)}}
	rapid.Check(t, func(t *rapid.T) {
		list := rapid.SampledFrom([]props{listOf("map", item, "a"), listOf("map", item, "a", "b"), listOf("atomic", item), listOf("set", item)}).Draw(t, "list")
		p := props{Type: "object", Properties: map[string]props{
			"a": list, "b": {Type: "object", AdditionalProperties: &apiextensions.JSONSchemaPropsOrBool{Allows: true, Schema: &list}},
		}}
		s, err := structuralschema.NewStructural(&p)
		if err != nil {
			t.Fatal(err)
		}
		texts := rapid.SampledFrom([]any{"a", "b", "c", int64(1), nil})
		items := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) any {
			return map[string]any{"a": texts.Draw(t, "a"), "b": rapid.SliceOfN(texts, 0, 2).Draw(t, "b")}
		}), 0, 2)
		shape := NewShape(s)
		for range valuesPerSchema {
			value := map[string]any{"a": items.Draw(t, "a"), "b": map[string]any{"c": items.Draw(t, "c")}}
			if errs := listtype.ValidateListSetsAndMaps(nil, s, value); len(errs) > 0 && shape.HasNoDuplicates(value) {
				t.Fatalf("upstream finds %v in %v", errs, value)
			}
		}
		if usual := []any{map[string]any{"a": "a", "b": []any{"a", "b"}}, map[string]any{"a": "b"}}; *list.XListType != "set" && !shape.HasNoDuplicates(map[string]any{"a": usual}) {
			t.Fatal("a usual list is left to upstream")
		}
	})
}
