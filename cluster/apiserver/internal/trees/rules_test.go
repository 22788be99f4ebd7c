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
	compareRules(t, s, objects)
}

// Each rule is alone in its schema, so that no other one reads what it must notice.
func TestRulesAreRememberedOnlyByAllThatTheyRead(t *testing.T) {
	number, text := props{Type: "integer"}, props{Type: "string"}
	item := props{Type: "object", Properties: map[string]props{"a": number, "b": text}}
	fields := map[string]props{
		"n": number, "text": text, "item": item, "a-b": number, "namespace": number,
		"list": {Type: "array", Items: &apiextensions.JSONSchemaPropsOrArray{Schema: &item}},
		"map":  {Type: "object", AdditionalProperties: &apiextensions.JSONSchemaPropsOrBool{Allows: true, Schema: &number}},
	}
	objects := rapid.Custom(func(t *rapid.T) any {
		number := func() any { return rapid.Int64Range(0, 1).Draw(t, "number") }
		text := func() string { return rapid.SampledFrom([]string{"a", "bb"}).Draw(t, "text") }
		item := func() any { return map[string]any{"a": number(), "b": text()} }
		all := map[string]any{
			"n": number(), "text": text(), "item": item(), "a-b": number(), "namespace": number(), "map": map[string]any{text(): number()},
			"list": []any{item(), item()}[:rapid.IntRange(0, 2).Draw(t, "length")],
		}
		delete(all, rapid.SampledFrom([]string{"", "", "n", "item", "list", "map"}).Draw(t, "missing"))
		return all
	})
	for _, rule := range []string{
		"self.n == oldSelf.n", "has(self.n) && has(self.item.a)", "self.item == oldSelf.item", "self.a__dash__b == 1", "self.__namespace__ == 1",
		"size(self.list) == 1", "self.text.size() == 1", "self.list.exists(i, i.a == 1)", "self.list.exists(i, self.list.exists(j, j != i))",
		"self.list.all(i, self.list.exists(j, j.a != i.a))", "self.list.exists(self, self.a == .self.n)", "self.list[0].a == 1",
		"self.list.exists(k, v, k == v.a)", "self.list.filter(i, i.a == 1).exists(i, i.b == 'a')", "self.list.map(i, i.a).sum() == 1",
		"self.map.exists(k, k == 'a')", "self.map.exists(k, self.map[k] == 1)", "self.text in self.map", "has(self.map.a)",
		"self.?item.a.orValue(0) == 1", "self.?item.optMap(i, i.a).orValue(0) == 1", "(self.n == 1 ? self.item : oldSelf.item).a == 1",
		"[self.item].exists(i, i.a == 1)", "{'k': self.item}.k.a == 1", "self.list.sortBy(i, i.b)[0].a == 1",
	} {
		t.Run(rule, func(t *testing.T) {
			s, err := structuralschema.NewStructural(new(ruled(props{Type: "object", Properties: fields}, rule)))
			if err != nil {
				t.Fatal(err)
			}
			compareRules(t, s, objects)
		})
	}
}

// compareRules requires upstream's verdict and cost for random objects.
func compareRules(t *testing.T, s *structuralschema.Structural, objects *rapid.Generator[any]) {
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
