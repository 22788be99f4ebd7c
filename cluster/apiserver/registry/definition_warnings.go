package registry

import (
	"fmt"
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	schemavalidation "k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/cel/environment"
	"k8s.io/kube-openapi/pkg/validation/spec"
)

// definitionHas reports whether any part of any of a definition's schemas meets a condition.
func definitionHas(versions []apiextensionsv1.CustomResourceDefinitionVersion, condition func(*apiextensionsv1.JSONSchemaProps) bool) bool {
	var has func(s *apiextensionsv1.JSONSchemaProps) bool
	has = func(s *apiextensionsv1.JSONSchemaProps) bool {
		return s != nil && (condition(s) || has(s.Not) || s.Items != nil && has(s.Items.Schema) || s.AdditionalProperties != nil && has(s.AdditionalProperties.Schema) ||
			slices.ContainsFunc(slices.Concat(s.AllOf, s.AnyOf, s.OneOf), func(part apiextensionsv1.JSONSchemaProps) bool { return has(&part) }) ||
			slices.ContainsFunc(sortedKeys(s.Properties), func(name string) bool { return has(new(s.Properties[name])) }))
	}
	return slices.ContainsFunc(versions, func(v apiextensionsv1.CustomResourceDefinitionVersion) bool {
		return v.Schema != nil && has(v.Schema.OpenAPIV3Schema)
	})
}

// definitionWarnings names the formats that will not be checked and the unsupported sets, unless old had them. old may be nil.
func definitionWarnings(d, old *apiextensionsv1.CustomResourceDefinition) []string {
	warnings := slices.Clone(versionsOf(d).warnings())
	if old == nil || len(warnings) == 0 {
		return warnings
	}
	return slices.DeleteFunc(warnings, sets.New(schemaWarnings(old.Spec.Versions)...).Has)
}

// setOfType begins the warning about a set whose items are not scalars, which v1.37 added.
const setOfType = "x-kubernetes-list-type: set for items of type "

func schemaWarnings(versions []apiextensionsv1.CustomResourceDefinitionVersion) (warnings []string) {
	definitionHas(versions, func(s *apiextensionsv1.JSONSchemaProps) bool {
		if items := s.Items; s.XListType != nil && *s.XListType == "set" && items != nil && items.Schema != nil {
			if t := items.Schema.Type; t == "object" || t == "array" {
				warnings = append(warnings, fmt.Sprintf("%s%q is not supported by server-side apply or CEL validation rules", setOfType, t))
			}
		}
		if s.Format == "" {
			return false
		}
		schema := &spec.Schema{SchemaProps: spec.SchemaProps{Format: s.Format, Type: []string{s.Type}}}
		for _, format := range schemavalidation.GetUnrecognizedFormats(schema, environment.DefaultCompatibilityVersion()) {
			warnings = append(warnings, fmt.Sprintf("unrecognized format %q", format))
		}
		return false
	})
	return warnings
}
