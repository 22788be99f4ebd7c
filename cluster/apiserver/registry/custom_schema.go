package registry

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	schemacel "k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel/model"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/listtype"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/objectmeta"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	schemavalidation "k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"k8s.io/apiserver/pkg/cel/common"
	"k8s.io/kube-openapi/pkg/validation/spec"
	"sigs.k8s.io/structured-merge-diff/v6/typed"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/internal/trees"
	"github.com/fauxkube/fauxkube/cluster/apiserver/ownership"
)

// customSchema is the schema of a version of a custom resource in one simulation.
type customSchema struct {
	*compiledSchema
	definition *apiextensionsv1.CustomResourceDefinition
	version    *apiextensionsv1.CustomResourceDefinitionVersion
	// patternSizes has the number of instructions of each regular expression that has been needed.
	patternSizes map[string]int64
	// parts has the results of partOf.
	parts map[*apiextensions.JSONSchemaProps]*schemaPart
	// checker spares valid objects the validators whole and status.
	checker *trees.Checker
}

// compiledSchema is the part of a customSchema that simulations share. It is never modified.
type compiledSchema struct {
	props      *apiextensions.JSONSchemaProps
	structural *structuralschema.Structural
	openAPI    *spec.Schema
	form       *trees.Shape
	// whole and status check the OpenAPI schema of the object and of its status; rules are the expressions.
	whole, status schemavalidation.SchemaValidator
	rules         *schemacel.Validator
	quickRules    *trees.Rules
	// mergeType returns the type by which server-side apply merges objects. It is built on first use.
	mergeType func() typed.ParseableType
}

// newSchema returns a schema that was validated with its definition.
func newSchema(d *apiextensionsv1.CustomResourceDefinition, v *apiextensionsv1.CustomResourceDefinitionVersion) *customSchema {
	compiled := versionsOf(d).compiled[v.Name]()
	return &customSchema{
		compiledSchema: compiled, definition: d, version: v, checker: trees.NewChecker(compiled.openAPI),
		patternSizes: map[string]int64{}, parts: map[*apiextensions.JSONSchemaProps]*schemaPart{},
	}
}

func compileSchema(definition string, v *apiextensionsv1.CustomResourceDefinitionVersion) *compiledSchema {
	props := internalSchema(v)
	s := &compiledSchema{props: props, structural: must1(structuralschema.NewStructural(props)).DeepCopy()}
	if err := defaulting.PruneDefaults(s.structural); err != nil {
		panic(fmt.Sprintf("registry: the defaults of %s cannot be pruned: %v", definition, err))
	}
	whole, openAPI, err := schemavalidation.NewSchemaValidator(props)
	s.whole, s.openAPI, s.form = must1(whole, err), openAPI, trees.NewShape(s.structural)
	if status, has := props.Properties["status"]; has {
		s.status = must2(schemavalidation.NewSchemaValidator(&status))
	}
	s.rules = schemacel.NewValidator(s.structural, true, celconfig.PerCallLimit)
	s.quickRules = trees.NewRules(s.rules)
	s.mergeType = sync.OnceValue(func() typed.ParseableType { return ownership.Custom(s.structural) })
	return s
}

func must1[T any](v T, err error) T {
	if err != nil {
		panic(fmt.Sprintf("registry: a schema was accepted that cannot be compiled: %v", err))
	}
	return v
}

func must2[T, U any](v T, _ U, err error) T { return must1(v, err) }

// internalSchema is the schema in the type that upstream's packages work with.
func internalSchema(v *apiextensionsv1.CustomResourceDefinitionVersion) *apiextensions.JSONSchemaProps {
	props := &apiextensions.JSONSchemaProps{}
	if v.Schema != nil && v.Schema.OpenAPIV3Schema != nil {
		if err := apiextensionsv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(v.Schema.OpenAPIV3Schema, props, nil); err != nil {
			panic(fmt.Sprintf("registry: a schema cannot be converted: %v", err))
		}
	}
	return props
}

func (s *customSchema) hasStatus() bool {
	return s.version.Subresources != nil && s.version.Subresources.Status != nil
}

// shape brings a request's object into the form of the schema: unknown fields are dropped, or refused if the client wants
// that, and defaults are filled in. Only the outermost map of the result may be changed.
func (s *customSchema) shape(ctx *Context, c *api.Custom) error {
	if c.Fields != nil && s.form.Fits(c.Fields) {
		c.Fields, c.Schema = maps.Clone(c.Fields), s
		return nil
	}
	c.Fields = runtime.DeepCopyJSON(c.Fields)
	if c.Fields == nil {
		c.Fields = map[string]any{}
	}
	unknown := pruning.PruneWithOptions(c.Fields, s.structural, true, structuralschema.UnknownFieldPathOptions{TrackUnknownFieldPaths: true})
	defaulting.PruneNonNullableNullsWithoutDefaults(c.Fields, s.structural)
	fieldErr, more := objectmeta.CoerceWithOptions(nil, c.Fields, s.structural, false, objectmeta.CoerceOptions{ReturnUnknownFieldPaths: true})
	if fieldErr != nil {
		return apierrors.NewBadRequest(fieldErr.Error())
	}
	if unknown = append(unknown, more...); len(unknown) > 0 {
		if err := s.reportUnknown(ctx, unknown); err != nil {
			return err
		}
	}
	defaulting.Default(c.Fields, s.structural)
	c.Schema = s
	return nil
}

func (s *customSchema) reportUnknown(ctx *Context, paths []string) error {
	slices.Sort(paths)
	for i, path := range paths {
		paths[i] = fmt.Sprintf("unknown field %q", path)
	}
	switch ctx.FieldValidation {
	case metav1.FieldValidationStrict:
		return apierrors.NewBadRequest(fmt.Sprintf("%s in version %q cannot be handled as a %s: strict decoding error: %s",
			s.definition.Spec.Names.Kind, s.version.Name, s.definition.Spec.Names.Kind, strings.Join(paths, ", ")))
	case metav1.FieldValidationIgnore:
	default:
		ctx.Warnings = append(ctx.Warnings, paths...)
	}
	return nil
}

// present returns an object in a version whose schema this is. It may have been written under another schema. Bookmarks, which have no
// fields, get none.
func (s *customSchema) present(c *api.Custom, r *api.Resource) *api.Custom {
	shown := c.As(r)
	if c.Fields == nil || c.Schema == s && !s.lacksStatus(c) {
		return shown
	}
	shown = api.Shallow(shown)
	if shown.Schema = s; s.form.Fits(c.Fields) {
		shown.Fields = maps.Clone(c.Fields)
		return shown
	}
	shown.Fields = runtime.DeepCopyJSON(c.Fields)
	pruning.Prune(shown.Fields, s.structural, true)
	defaulting.PruneNonNullableNullsWithoutDefaults(shown.Fields, s.structural)
	defaulting.Default(shown.Fields, s.structural)
	return shown
}

// lacksStatus reports whether the default of an object's status is missing. Creating an object drops its status, after defaulting.
func (s *customSchema) lacksStatus(c *api.Custom) bool {
	_, has := c.Fields["status"]
	return !has && s.structural.Properties["status"].Default.Object != nil
}

// validated is what validation sees of an object. Neither schemas nor rules can refer to managedFields, which are slow to convert.
func validated(c *api.Custom) map[string]any {
	c = api.Shallow(c)
	c.ManagedFields = nil
	return tree(c)
}

// tree is the whole object.
func tree(c *api.Custom) map[string]any {
	all, err := c.Tree()
	if err != nil {
		panic(fmt.Sprintf("registry: the metadata of a %s has no JSON: %v", api.ResourceOf(c).Kind, err))
	}
	return all
}

// validateNew checks everything that upstream's strategy does, in its order. Its packages range over maps: the errors are sorted.
func (s *customSchema) validateNew(c *api.Custom) field.ErrorList {
	obj := validated(c)
	var errs field.ErrorList
	if !s.checker.Valid(obj) {
		errs = schemavalidation.ValidateCustomResource(nil, obj, s.whole)
	}
	errs = append(errs, s.validateScale(c, true)...)
	errs = append(errs, objectmeta.Validate(context.Background(), nil, obj, s.structural, false)...)
	errs = append(errs, listtype.ValidateListSetsAndMaps(nil, s.structural, obj)...)
	return s.withRules(errs, obj, nil)
}

// validateUpdate tolerates what was invalid before and has not changed.
func (s *customSchema) validateUpdate(c, old *api.Custom) field.ErrorList {
	obj, was := validated(c), validated(old)
	correlation := common.NewCorrelatedObject(obj, was, &model.Structural{Structural: s.structural})
	var errs field.ErrorList
	if !s.checker.Valid(obj) {
		errs = schemavalidation.ValidateCustomResourceUpdate(nil, obj, was, s.whole, schemavalidation.WithRatcheting(correlation))
	}
	errs = append(errs, s.validateScale(c, true)...)
	errs = append(errs, objectmeta.Validate(context.Background(), nil, obj, s.structural, false)...)
	errs = append(errs, s.newListErrors(obj, was)...)
	return s.withRules(errs, obj, was, schemacel.WithRatcheting(correlation))
}

// validateStatus checks only the schema of the status, and all rules.
func (s *customSchema) validateStatus(c, old *api.Custom) field.ErrorList {
	obj, was := validated(c), validated(old)
	correlation := common.NewCorrelatedObject(obj, was, &model.Structural{Structural: s.structural})
	var errs field.ErrorList
	if status, has := obj["status"]; has && s.status != nil && !s.checker.Property("status").Valid(status) {
		errs = schemavalidation.ValidateCustomResourceUpdate(field.NewPath("status"), status, was["status"], s.status, schemavalidation.WithRatcheting(correlation.Key("status")))
	}
	errs = append(errs, s.validateScale(c, false)...)
	errs = append(errs, s.newListErrors(obj, was)...)
	return s.withRules(errs, obj, was, schemacel.WithRatcheting(correlation))
}

// newListErrors are violations of sets and maps, unless the old object had some.
func (s *customSchema) newListErrors(obj, was map[string]any) field.ErrorList {
	if s.form.HasNoDuplicates(obj) {
		return nil
	}
	errs := listtype.ValidateListSetsAndMaps(nil, s.structural, obj)
	if len(errs) > 0 && len(listtype.ValidateListSetsAndMaps(nil, s.structural, was)) > 0 {
		return nil
	}
	return errs
}

// withRules adds the violations of the schema's expressions. was is nil for a new object, for which transition rules do not count.
func (s *customSchema) withRules(errs field.ErrorList, obj, was map[string]any, options ...schemacel.Option) field.ErrorList {
	sortErrors(errs)
	switch {
	case s.rules == nil:
		return errs
	case blocking(errs):
		return append(errs, field.Invalid(nil, nil, "some validation rules were not checked because the object was invalid; correct the existing errors to complete validation"))
	}
	var before any
	if was != nil {
		before = was
	}
	if s.quickRules.Hold(obj, before, rulesBudget) {
		return errs
	}
	more, left := s.rules.Validate(context.Background(), nil, s.structural, obj, before, rulesBudget, options...)
	if left < 0 {
		more = append(more, field.Forbidden(nil, fmt.Sprintf("Fauxkube's cost budget for the rules of an object is %d, and that of Kubernetes %d",
			rulesBudget, celconfig.RuntimeCELCostBudget)))
	}
	return append(errs, sortErrors(more)...)
}

func sortErrors(errs field.ErrorList) field.ErrorList {
	slices.SortStableFunc(errs, func(a, b *field.Error) int {
		return cmp.Or(cmp.Compare(a.Field, b.Field), cmp.Compare(a.Type, b.Type), cmp.Compare(a.Detail, b.Detail))
	})
	return errs
}
