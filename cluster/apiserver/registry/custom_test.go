package registry

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
)

const gadgets = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: gadgets.example.com, uid: "1", generation: 1}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: gadgets, kind: Gadget}
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            default: {}
            properties: {a: {type: integer, default: 1}, b: {type: integer}, free: {type: object, x-kubernetes-preserve-unknown-fields: true}}
`

func gadgetEntry(t *testing.T) (*Entry, *api.Resource) {
	o, _, err := api.Decode([]byte(gadgets))
	must(t, err)
	d, table := o.(*apiextensionsv1.CustomResourceDefinition), api.NewTable()
	defaultDefinition(d)
	storeVersion(d)
	if errs := validateDefinition(d, nil); len(errs) > 0 {
		t.Fatal(errs)
	}
	table.Expect(d)
	r := table.ForName("gadgets")
	return Defined(r, d), r
}

// Unknown fields go and defaults come, and nothing else changes: compared with the rules for this one schema, written down.
func TestCustomObjectsTakeTheFormOfTheirSchema(t *testing.T) {
	e, r := gadgetEntry(t)
	rapid.Check(t, func(t *rapid.T) {
		spec := map[string]any{}
		for _, name := range []string{"a", "b", "x"} {
			if value := rapid.SampledFrom([]any{"absent", nil, int64(7)}).Draw(t, name); value != "absent" {
				spec[name] = value
			}
		}
		spec["free"] = map[string]any{"x": int64(1)}
		c := r.New().(*api.Custom)
		c.Fields = map[string]any{"other": true}
		want := map[string]any{"spec": map[string]any{"a": int64(1)}}
		if rapid.Bool().Draw(t, "has a spec") {
			c.Fields["spec"] = spec
			kept := maps.Clone(spec)
			delete(kept, "x")
			if kept["a"] == nil {
				kept["a"] = int64(1)
			}
			if kept["b"] == nil {
				delete(kept, "b")
			}
			want["spec"] = kept
		}
		sent := c.DeepCopyObject().(*api.Custom)
		ctx := &Context{}
		shaped := api.Shallow(c)
		if err := e.fillIn(ctx, shaped); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, shaped.Fields); diff != "" {
			t.Fatal(diff)
		}
		if diff := cmp.Diff(sent.Fields, c.Fields); diff != "" {
			t.Fatalf("the object that was sent has changed: %s", diff)
		}
		if !slices.Contains(ctx.Warnings, `unknown field "other"`) {
			t.Fatalf("warned of %q", ctx.Warnings)
		}
	})
}

func TestAnApplyChangesMetadataOnlyAsItSays(t *testing.T) {
	e, r := gadgetEntry(t)
	live := r.New().(*api.Custom)
	live.Name, live.Labels, live.Finalizers = "one", map[string]string{"a": "1"}, []string{"example.com/f"}
	for _, labels := range []map[string]any{{"a": "1"}, {"a": "2"}, {}} {
		merged := validated(live)
		merged["metadata"].(map[string]any)["labels"] = labels
		data, err := json.Marshal(merged)
		must(t, err)
		want, err := e.decodePatched(&Context{}, data, live)
		must(t, err)
		got, err := e.decodeMerged(&Context{}, merged, live)
		must(t, err)
		if diff := cmp.Diff(api.Meta(want), api.Meta(got)); diff != "" {
			t.Errorf("with the labels %v: %s", labels, diff)
		}
	}
}

// A bookmark is not an object: it gets no defaults.
func TestBookmarksHaveNoFields(t *testing.T) {
	e, r := gadgetEntry(t)
	if shown := e.Present(api.Bookmark(r, "5", false).Object).(*api.Custom); len(shown.Fields) > 0 || shown.ResourceVersion != "5" {
		t.Errorf("the bookmark is shown as %+v", shown)
	}
}

// Definitions that would break their objects are refused, in upstream's words.
func TestWrongDefinitionsAreRefused(t *testing.T) {
	for _, c := range []struct{ replace, with, want string }{
		{"name: gadgets.example.com", "name: gadgets", `metadata.name: Invalid value: "gadgets": must be spec.names.plural+"."+spec.group`},
		{"storage: true", "storage: false", "must have exactly one version marked as storage version"},
		{"a: {type: integer, default: 1}", "a: {default: 1}", "properties[a].type: Required value: must not be empty for specified object fields"},
		{"a: {type: integer, default: 1}", "a: {type: integer, default: x}", "properties[a].default: Invalid value"},
		{"default: {}\n", "default: {}\n            x-kubernetes-validations: [{rule: self.nope > 1}]\n", "undefined field 'nope'"},
	} {
		o, _, err := api.Decode([]byte(strings.Replace(gadgets, c.replace, c.with, 1)))
		must(t, err)
		d := o.(*apiextensionsv1.CustomResourceDefinition)
		defaultDefinition(d)
		if got := validateDefinition(d, nil).ToAggregate(); got == nil || !strings.Contains(got.Error(), c.want) {
			t.Errorf("%s: refused with %v, want %s", c.with, got, c.want)
		}
	}
}

// Creating an object drops its status, but a client reads the status's default.
func TestTheDefaultOfAStatusIsRead(t *testing.T) {
	withStatus := strings.Replace(gadgets, "    schema:", "    subresources: {status: {}}\n    schema:", 1) +
		"          status: {type: object, default: {}, properties: {phase: {type: string, default: Pending}}}\n"
	o, _, err := api.Decode([]byte(withStatus))
	must(t, err)
	d, table := o.(*apiextensionsv1.CustomResourceDefinition), api.NewTable()
	defaultDefinition(d)
	table.Expect(d)
	r := table.ForName("gadgets")
	e, c := Defined(r, d), r.New().(*api.Custom)
	c.Name, c.Fields = "one", map[string]any{"status": map[string]any{"phase": "Done"}}
	out, err := e.Create(demo().context(), "demo", c)
	must(t, err)
	if got := e.Present(out.Object).(*api.Custom).FieldOf("status.phase"); got != "Pending" {
		t.Errorf("the phase is %v", got)
	}
}
