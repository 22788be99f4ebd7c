package registry

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
)

const (
	gadgetProperty = "b: {type: integer}"
	gadgetSpec     = "spec.validation.openAPIV3Schema.properties[spec]"
)

// editedGadgets returns the definition of gadgets after replacements in its text.
func editedGadgets(t *testing.T, oldNew ...string) *apiextensionsv1.CustomResourceDefinition {
	t.Helper()
	o, _, err := api.Decode([]byte(strings.NewReplacer(oldNew...).Replace(gadgets)))
	must(t, err)
	d := o.(*apiextensionsv1.CustomResourceDefinition)
	defaultDefinition(d)
	storeVersion(d)
	return d
}

func wantErrorsAt(t *testing.T, errs field.ErrorList, fields ...string) {
	t.Helper()
	if !slices.EqualFunc(errs, fields, func(e *field.Error, name string) bool { return e.Field == name }) {
		t.Errorf("got %v, want errors at %q", errs, fields)
	}
}

func TestErrorsOfADefinitionDoNotDependOnTheOrderOfMaps(t *testing.T) {
	// Each rule is within its own limit. The last costs most, and the others are tied.
	var properties []string
	for i, items := range append(slices.Repeat([]int{1_500_000}, 19), 1_600_000) {
		properties = append(properties, fmt.Sprintf(
			`p%02d: {type: array, maxItems: %d, items: {type: integer}, x-kubernetes-validations: [{rule: "self.all(x, x > 0)"}]}`, i, items))
	}
	d := editedGadgets(t, gadgetProperty, strings.Join(properties, ", "))
	want := []string{"spec.validation.openAPIV3Schema"}
	for _, name := range []string{"p00", "p01", "p02", "p19"} {
		want = append(want, gadgetSpec+".properties["+name+"].x-kubernetes-validations[0].rule")
	}
	for range 3 {
		wantErrorsAt(t, validateDefinition(d, nil), want...)
	}
}

func TestADefinitionOnWhichUpstreamPanicsIsRefused(t *testing.T) {
	d := editedGadgets(t, gadgetProperty, "b: {type: integer, $ref: other}")
	d.Spec.Versions[0].SelectableFields = []apiextensionsv1.SelectableField{{JSONPath: ".spec.a"}}
	wantErrorsAt(t, validateDefinition(d, nil), gadgetSpec+".properties[b].$ref")
	d.Spec.Versions[0].Schema.OpenAPIV3Schema = nil
	wantErrorsAt(t, validateDefinition(d, nil), "spec.versions[0].schema.openAPIV3Schema")
}

func TestAcceptedSchemasHideNoErrorOfADefinition(t *testing.T) {
	valid := editedGadgets(t)
	for _, c := range []struct {
		replace, with string
		want          []string
	}{
		{"scope: Namespaced", "scope: Cluster", nil},
		{"scope: Namespaced", "scope: Global", []string{"spec.scope"}},
		// The second error is about the defaults in the schema.
		{"  scope:", "  preserveUnknownFields: true\n  scope:", []string{"spec.preserveUnknownFields", "spec.preserveUnknownFields"}},
		{gadgetProperty, "b: {}", []string{gadgetSpec + ".properties[b].type"}},
	} {
		for _, old := range []*apiextensionsv1.CustomResourceDefinition{nil, valid} {
			d := editedGadgets(t, c.replace, c.with)
			versionsByName.Clear()
			wantErrorsAt(t, validateDefinition(d, old), c.want...)
			wantErrorsAt(t, validateDefinition(valid, nil))
			wantErrorsAt(t, validateDefinition(d, old), c.want...)
		}
	}
}

func TestAcceptedSchemasOfADefinitionAreNotValidatedAgain(t *testing.T) {
	allocations := func(property string) float64 {
		d := withSharedVersions(editedGadgets(t, gadgetProperty, property))
		return testing.AllocsPerRun(3, func() { wantErrorsAt(t, validateDefinition(d, nil)) })
	}
	rules := strings.Repeat("{rule: self > 0}, ", 20)
	if plain, ruled := allocations(gadgetProperty), allocations("b: {type: integer, x-kubernetes-validations: ["+rules+"]}"); ruled > 2*plain {
		t.Errorf("%v allocations with rules, and %v without", ruled, plain)
	}
}

func TestErrorsOfADefinitionDoNotDependOnTheClock(t *testing.T) {
	d := editedGadgets(t, gadgetProperty, "b: {type: object, x-kubernetes-validations: [{rule: self > 0}]}")
	if errs := validateDefinition(d, nil); len(errs) != 1 || !strings.Contains(errs[0].Detail, "applied to '(selfType0, int)'") {
		t.Errorf("got %v", errs)
	}
}
