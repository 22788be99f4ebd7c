package ownership

import (
	_ "embed"
	"fmt"
	"slices"
	"strconv"
	"sync"

	"go.yaml.in/yaml/v3"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/kube-openapi/pkg/schemaconv"
	"k8s.io/kube-openapi/pkg/util"
	"k8s.io/kube-openapi/pkg/validation/spec"
	"sigs.k8s.io/structured-merge-diff/v6/schema"
	"sigs.k8s.io/structured-merge-diff/v6/typed"

	"github.com/fauxkube/fauxkube/cluster/api"
)

//go:embed builtin.yaml
var builtInYAML []byte

//go:embed podgroup.yaml
var podGroupYAML []byte

var builtIn = sync.OnceValue(func() *typed.Parser {
	p := &typed.Parser{}
	if err := yaml.Unmarshal(slices.Concat(builtInYAML, podGroupYAML), &p.Schema.Types); err != nil {
		panic(fmt.Sprintf("ownership: builtin.yaml: %v", err))
	}
	return p
})

// BuiltIn returns the type of an object of a built-in kind.
func BuiltIn(obj api.Object) typed.ParseableType {
	t := builtIn().Type(obj.(util.OpenAPIModelNamer).OpenAPIModelName())
	if !t.IsValid() {
		panic(fmt.Sprintf("ownership: builtin.yaml lacks %T: run make generate", obj))
	}
	return t
}

// Custom returns the type of a custom resource. As upstream, it falls back to a type that merges maps and replaces lists
// if the schema cannot be converted.
func Custom(s *structuralschema.Structural) typed.ParseableType {
	const name = "custom"
	root := s.ToKubeOpenAPI()
	declareMetadata(root, true)
	converted, err := schemaconv.ToSchemaFromOpenAPI(map[string]*spec.Schema{name: root}, false)
	if err != nil {
		return typed.DeducedParseableType
	}
	var parts []schema.TypeDef
	for _, t := range converted.Types {
		nameParts(t.Atom, &parts)
	}
	p := &typed.Parser{Schema: schema.Schema{Types: slices.Concat(converted.Types, parts, builtIn().Schema.Types)}}
	return p.Type(name)
}

// nameParts replaces the maps and lists below a type by references to named types. At each value the library compares its type with
// itself, down to the next names.
func nameParts(a schema.Atom, parts *[]schema.TypeDef) {
	name := func(r *schema.TypeRef) {
		if r.Inlined.Map == nil && r.Inlined.List == nil || r.Inlined.Scalar != nil { // The library recognizes untyped values only inline.
			return
		}
		nameParts(r.Inlined, parts)
		t := schema.TypeDef{Name: "part" + strconv.Itoa(len(*parts)), Atom: r.Inlined}
		*parts, r.NamedType, r.Inlined = append(*parts, t), &t.Name, schema.Atom{}
	}
	if a.List != nil {
		name(&a.List.ElementType)
	}
	if a.Map != nil {
		name(&a.Map.ElementType)
		for i := range a.Map.Fields {
			name(&a.Map.Fields[i].Type)
		}
	}
}

// declareMetadata adds apiVersion, kind and metadata to the root and to embedded resources. Definitions need not declare them.
func declareMetadata(s *spec.Schema, root bool) {
	for name, property := range s.Properties { //sim:unordered each entry is rewritten by itself
		declareMetadata(&property, false)
		s.Properties[name] = property
	}
	if s.Items != nil && s.Items.Schema != nil {
		declareMetadata(s.Items.Schema, false)
	}
	if s.AdditionalProperties != nil && s.AdditionalProperties.Schema != nil {
		declareMetadata(s.AdditionalProperties.Schema, false)
	}
	if embedded, _ := s.Extensions.GetBool("x-kubernetes-embedded-resource"); embedded || root {
		s.SetProperty("apiVersion", *spec.StringProperty())
		s.SetProperty("kind", *spec.StringProperty())
		s.SetProperty("metadata", *spec.RefSchema("#/definitions/" + metav1.ObjectMeta{}.OpenAPIModelName()))
	}
}
