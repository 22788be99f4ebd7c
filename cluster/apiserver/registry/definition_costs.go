package registry

import (
	"math"
	"math/bits"
	"strings"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	definitionvalidation "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/validation"
	schemacel "k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apimachinery/pkg/util/validation/field"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"k8s.io/apiserver/pkg/cel/environment"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// If the rules of a schema cost too much together, upstream names up to namedRules of the most expensive ones, each with the error
// contributedCost (apis/apiextensions/validation).
const (
	namedRules      = 4
	contributedCost = "contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema"
)

// breakCostTies makes errs name the same rules of a schema every time. Among rules of equal cost, upstream chooses by the order of maps.
func breakCostTies(errs field.ErrorList, schema *apiextensions.CustomResourceValidation, parent *field.Path) {
	var named field.ErrorList
	for _, e := range errs {
		if e.Detail == contributedCost && strings.HasPrefix(e.Field, parent.String()) { // Upstream gives this error no code.
			named = append(named, e)
		}
	}
	if len(named) < namedRules {
		return
	}
	root := definitionvalidation.RootCELContext(schema.OpenAPIV3Schema)
	observeCosts(root, schema.OpenAPIV3Schema, parent.Child("openAPIV3Schema"))
	for i, rule := range root.TotalCost.MostExpensive {
		named[i].Field = rule.Path.String()
	}
}

// observeCosts adds the rules within a schema to c.TotalCost, in the order of the properties' names.
func observeCosts(c *definitionvalidation.CELSchemaContext, s *apiextensions.JSONSchemaProps, path *field.Path) {
	if s == nil {
		return
	}
	if values := s.AdditionalProperties; values != nil {
		observeCosts(c.ChildAdditionalPropertiesContext(values.Schema), values.Schema, path.Child("additionalProperties"))
	}
	for _, name := range sortedKeys(s.Properties) {
		property := s.Properties[name]
		observeCosts(c.ChildPropertyContext(&property, name), &property, path.Child("properties").Key(name))
	}
	if s.Items != nil {
		observeCosts(c.ChildItemsContext(s.Items.Schema), s.Items.Schema, path.Child("items"))
	}
	if len(s.XValidations) == 0 {
		return
	}
	info, err := c.TypeInfo()
	if err != nil {
		return // Upstream has reported this, and any error of Compile.
	}
	rules, _ := schemacel.Compile(info.Schema, info.DeclType, celconfig.PerCallLimit,
		environment.MustBaseEnvSet(environment.DefaultCompatibilityVersion()), schemacel.StoredExpressionsEnvLoader())
	for i, r := range rules {
		overflow, cost := bits.Mul64(r.MaxCost, api.Deref(c.MaxCardinality, r.MaxCardinality))
		if overflow != 0 {
			cost = math.MaxUint64
		}
		at := path.Child("x-kubernetes-validations").Index(i)
		c.TotalCost.ObserveExpressionCost(at.Child("rule"), cost)
		c.TotalCost.ObserveExpressionCost(at.Child("messageExpression"), r.MessageExpressionMaxCost)
	}
}
