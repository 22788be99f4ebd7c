package trees

import (
	"context"
	"testing"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	schemacel "k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"pgregory.net/rapid"
)

func ruled(p props, rules ...string) props {
	for _, rule := range rules {
		p.XValidations = append(p.XValidations, apiextensions.ValidationRule{Rule: rule})
	}
	return p
}

func TestRulesAgreeWithUpstream(t *testing.T) {
	number := props{Type: "integer"}
	item := props{Type: "object", Required: []string{"name"}, Properties: map[string]props{"name": {Type: "string"}, "n": ruled(number, "self >= oldSelf")}}
	p := ruled(props{Type: "object", Properties: map[string]props{
		"list":     ruled(props{Type: "array", XListType: new("map"), XListMapKeys: []string{"name"}, Items: &apiextensions.JSONSchemaPropsOrArray{Schema: &item}}, "self.all(i, i.n != 7)"),
		"map":      {Type: "object", AdditionalProperties: &apiextensions.JSONSchemaPropsOrBool{Allows: true, Schema: new(ruled(number, "self != 6", "self == oldSelf"))}},
		"optional": {Type: "integer", XValidations: apiextensions.ValidationRules{{Rule: "self <= oldSelf.orValue(1)", OptionalOldSelf: new(true)}}},
		"embedded": ruled(props{Type: "object", XEmbeddedResource: true, XPreserveUnknownFields: new(true)}, "self.metadata.name != 'c'"),
	}}, "self.metadata.name != 'c'", "!has(oldSelf.map) || has(self.map)")
	s, err := structuralschema.NewStructural(&p)
	if err != nil {
		t.Fatal(err)
	}
	numbers, texts := rapid.SampledFrom([]int64{0, 1, 1, 1, 2, 6, 7}), rapid.SampledFrom([]string{"a", "a", "b", "b", "c"})
	objects := rapid.Custom(func(t *rapid.T) any {
		named := func() map[string]any {
			return map[string]any{"metadata": map[string]any{"name": texts.Draw(t, "name")}}
		}
		item := func() any { return map[string]any{"name": texts.Draw(t, "key"), "n": numbers.Draw(t, "n")} }
		all := map[string]any{"list": []any{item(), item()}, "map": map[string]any{texts.Draw(t, "key"): numbers.Draw(t, "n")}, "optional": numbers.Draw(t, "n"), "embedded": named()}
		object := named()
		for _, name := range []string{"list", "map", "optional", "embedded"} {
			if rapid.Bool().Draw(t, name) {
				object[name] = all[name]
			}
		}
		return object
	})
	upstream := schemacel.NewValidator(s, true, celconfig.PerCallLimit)
	rules, verdicts := NewRules(upstream), map[bool]int{}
	rapid.Check(t, func(t *rapid.T) {
		const budget = 1000
		for range valuesPerSchema {
			value, old := objects.Draw(t, "value"), objects.Draw(t, "old")
			if rarely(t) {
				old = nil
			} else if rapid.Bool().Draw(t, "unchanged") {
				old = value
			}
			errs, left := upstream.Validate(context.Background(), nil, s, value, old, budget)
			if verdicts[len(errs) == 0]++; rules.Hold(value, old, budget) != (len(errs) == 0) {
				t.Fatalf("upstream finds %v in %v after %v", errs, value, old)
			}
			if len(errs) == 0 && (rules.Hold(value, old, budget-left) || !rules.Hold(value, old, budget-left+1)) {
				t.Fatalf("the cost of %v after %v is not %d", value, old, budget-left)
			}
		}
	})
	if verdicts[true] < 100 || verdicts[false] < 100 {
		t.Errorf("too few objects of one verdict: %v", verdicts)
	}
}
