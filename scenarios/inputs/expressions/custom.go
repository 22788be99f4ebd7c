package expressions

import (
	"cmp"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
)

type schema = apiextensionsv1.JSONSchemaProps

// kindLiteral matches every string literal that may be the name of a kind.
var kindLiteral = regexp.MustCompile(`['"]([\w./-]+)['"]`)

// withCustomKinds returns env with the custom kinds that an expression may name, and those kinds.
func withCustomKinds(env *cel.Env, text string, kinds *api.Table) (*cel.Env, []*api.Resource, error) {
	named := customKindsIn(text, kinds)
	if len(named) == 0 {
		return env, nil, nil
	}
	p := newCustomProvider(env)
	options := []cel.EnvOption{cel.CustomTypeProvider(p), kindMacros(func(name string) *api.Resource {
		if r := customKind(kinds, name); slices.Contains(named, r) {
			return r
		}
		return kindOf(name)
	})}
	for _, r := range named {
		t, functions := p.declareKind(r)
		options = slices.Concat(options, functions, kindFunctions(r, t, customConverter(r)))
	}
	env, err := env.Extend(options...)
	return env, named, err
}

// customKindsIn returns the custom kinds that an expression names.
func customKindsIn(text string, kinds *api.Table) []*api.Resource {
	if kinds == nil || len(kinds.Resources()) == len(api.Resources()) {
		return nil
	}
	var named []*api.Resource
	for _, match := range kindLiteral.FindAllStringSubmatch(text, -1) {
		resource, _, _ := strings.Cut(match[1], "/") // can takes a subresource after it.
		if r := cmp.Or(customKind(kinds, match[1]), customKind(kinds, resource)); r != nil && !slices.Contains(named, r) {
			named = append(named, r)
		}
	}
	return named
}

func customConverter(r *api.Resource) converter {
	root := rootSchema(r)
	return func(o api.Object, found *Lookups) ref.Val {
		if err := registry.CheckShowable(o, r); err != nil {
			return types.WrapErr(err)
		}
		c := o.(*api.Custom).As(r)
		return &customObject{root: c, fields: c.Fields, place: place{resource: r, schema: root, found: found}}
	}
}

// customKind finds a custom kind by any of its names. Built-in kinds come first.
func customKind(kinds *api.Table, name string) *api.Resource {
	if kindOf(name) != nil {
		return nil
	}
	if r := kinds.ForName(name); r != nil {
		return r
	}
	for _, r := range kinds.Resources() {
		if r.Custom && name == r.APIVersion()+"/"+r.Kind {
			return kinds.ForKind(r.APIVersion(), r.Kind)
		}
	}
	return nil
}

// rootSchema returns the schema of a kind, with the fields that every object has.
func rootSchema(r *api.Resource) *schema {
	root := schema{XPreserveUnknownFields: new(true)}
	if v := r.Definition.Version.Schema; v != nil && v.OpenAPIV3Schema != nil {
		root = *v.OpenAPIV3Schema
	}
	properties := map[string]schema{"apiVersion": {Type: "string"}, "kind": {Type: "string"}, "metadata": {Type: "object"}}
	maps.Copy(properties, root.Properties)
	root.Type, root.Properties = "object", properties
	return &root
}

// isOpen reports whether a value may have fields that its schema does not list. A nil schema allows anything.
func isOpen(s *schema) bool {
	return s == nil || api.Deref(s.XPreserveUnknownFields, false) || s.XEmbeddedResource ||
		s.AdditionalProperties != nil && s.AdditionalProperties.Schema == nil && s.AdditionalProperties.Allows
}

// entriesOf returns the schema of the values of a map, and nil for everything else.
func entriesOf(s *schema) *schema {
	if s == nil || s.AdditionalProperties == nil {
		return nil
	}
	return s.AdditionalProperties.Schema
}

func itemsOf(s *schema) *schema {
	if s == nil || s.Items == nil {
		return nil
	}
	return s.Items.Schema
}

// customProvider tells CEL's checker about the types in the schemas of custom kinds.
type customProvider struct {
	types.Provider
	// fields are those of each object type, by the names of the type and the field.
	fields map[string]map[string]*types.Type
}

func newCustomProvider(env *cel.Env) *customProvider {
	return &customProvider{Provider: env.CELTypeProvider(), fields: map[string]map[string]*types.Type{}}
}

// declareKind returns the type of a kind's objects, and the functions that take it.
func (p *customProvider) declareKind(r *api.Resource) (*types.Type, []cel.EnvOption) {
	t := p.declare(kindID(r), rootSchema(r))
	fields := p.fields[kindID(r)]
	if fields == nil {
		return t, nil
	}
	fields["metadata"] = celType(reflect.TypeFor[metav1.ObjectMeta]())
	return t, []cel.EnvOption{cel.Function("ready", readyOverload(r, t)), cel.Function(readyInView, readyInViewOverload(r, t))}
}

// declare returns the type of a schema. An object gets the given name.
func (p *customProvider) declare(name string, s *schema) *types.Type {
	switch {
	case s == nil:
	case s.Type == "string" && s.Format == "date-time":
		return types.TimestampType
	case s.Type == "string":
		return types.StringType
	case s.Type == "integer":
		return types.IntType
	case s.Type == "number":
		return types.DoubleType
	case s.Type == "boolean":
		return types.BoolType
	case s.Type == "array":
		return types.NewListType(p.declare(name+"[]", itemsOf(s)))
	case entriesOf(s) != nil:
		return types.NewMapType(types.StringType, p.declare(name+"[]", entriesOf(s)))
	case s.Type == "object" && !isOpen(s):
		fields := map[string]*types.Type{}
		for field, of := range s.Properties { //sim:unordered builds another map
			fields[field] = p.declare(name+"/"+field, &of)
		}
		p.fields[name] = fields
		return types.NewObjectType(name, traits.FieldTesterType|traits.IndexerType)
	}
	return types.DynType
}

// FindStructType implements types.Provider.
func (p *customProvider) FindStructType(name string) (*types.Type, bool) {
	if p.fields[name] == nil {
		return p.Provider.FindStructType(name)
	}
	return types.NewTypeTypeWithParam(types.NewObjectType(name)), true
}

// FindStructFieldType implements types.Provider.
func (p *customProvider) FindStructFieldType(name, field string) (*types.FieldType, bool) {
	if p.fields[name] == nil {
		return p.Provider.FindStructFieldType(name, field)
	}
	t, ok := p.fields[name][field]
	return &types.FieldType{Type: t}, ok
}
