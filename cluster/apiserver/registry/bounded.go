package registry

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp/syntax"
	"slices"
	"strings"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation/field"
	kjson "sigs.k8s.io/json"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/bounds"
)

// Limits of Fauxkube's own. Package bounds says why there are any. The times are measured.
const (
	// maxPods limits one workload. Each sync of a StatefulSet with a million replicas takes seconds.
	maxPods = 10_000
	// maxRules limits one definition. Compiling a rule takes 0.3 ms.
	maxRules = 2_000
	// schemaBudget limits defaulting and validating one custom object, in units of about 10 ns: one character for one instruction of a
	// regular expression. Each value costs valueCost.
	schemaBudget = 100_000_000
	valueCost    = 200

	// The following two apply to all requests, bounded or not.

	// rulesBudget is a fifth of upstream's RuntimeCELCostBudget, which allows for 3 s.
	rulesBudget = 2_000_000
	// maxErrors limits the invalid fields in one answer. Upstream joins their messages in quadratic time.
	maxErrors = 1_000
)

// invalid is the error for an object with invalid fields.
func (e *Entry) invalid(name string, errs field.ErrorList) error {
	sortMapErrors(errs)
	if more := len(errs) - maxErrors; more > 0 {
		errs = append(errs[:maxErrors], field.Forbidden(nil, fmt.Sprintf("%d more errors are not shown", more)))
	}
	return apierrors.NewInvalid(e.Resource.GroupKind(), name, errs)
}

// checkBounds refuses an object that would hold up the simulation. old is nil on create.
func (e *Entry) checkBounds(ctx *Context, obj, old api.Object) error {
	if !ctx.Bounded {
		return nil
	}
	switch o := obj.(type) {
	case *api.Custom:
		return (&schemaWork{schema: e.custom, left: schemaBudget}).add(e.custom.partOf(e.custom.props), o.Fields, false)
	case *apiextensionsv1.CustomResourceDefinition:
		if data, _ := json.Marshal(&o.Spec); bytes.Count(data, []byte(`{"rule":"`)) > maxRules {
			return bounds.Exceeded("the definition has more than %d validation rules", maxRules)
		}
	case *corev1.PersistentVolume:
		if bounds.HasEnormousNumber(o.Annotations["volume.alpha.kubernetes.io/pre-resize-capacity"]) {
			return bounds.Exceeded("the annotation pre-resize-capacity is an enormous quantity")
		}
	}
	if pods := e.podsWanted(obj); pods > maxPods && (old == nil || pods > e.podsWanted(old)) {
		return bounds.Exceeded("a workload may have %d pods, not %d", maxPods, pods)
	}
	return nil
}

// podsWanted returns how many pods an object wants to run at a time.
func (e *Entry) podsWanted(obj api.Object) int32 {
	switch o := obj.(type) {
	case *batchv1.Job:
		return api.Deref(o.Spec.Parallelism, 1)
	case *batchv1.CronJob:
		return api.Deref(o.Spec.JobTemplate.Spec.Parallelism, 1)
	case *autoscalingv2.HorizontalPodAutoscaler:
		return api.Deref(o.Spec.MinReplicas, 1)
	}
	if e.Resource.HasScale() {
		return api.Deref(*e.Resource.Scale(obj).Replicas, 1)
	}
	return 0
}

// checkPatched checks the JSON that a patch has made of old. Many small patches could otherwise build what no request may bring.
func checkPatched(ctx *Context, data []byte, old api.Object) error {
	if !ctx.Bounded {
		return nil
	}
	after := bounds.ShapeOf(data)
	if err := after.Check(bounds.MaxEntries); err != nil {
		was, _ := json.Marshal(withKind(old))
		if before := bounds.ShapeOf(was); after.Depth > before.Depth || after.Values > before.Values {
			return err // An object that is too large already may still be changed, for example to remove a finalizer.
		}
	}
	return bounds.Quantities(data, func(probe []byte) error {
		if _, isCustom := old.(*api.Custom); isCustom {
			return nil // Decoding it parses no quantities.
		}
		return kjson.UnmarshalCaseSensitivePreserveInts(probe, newLike(old))
	})
}

// schemaWork adds up what defaulting and validating a custom object will cost.
type schemaWork struct {
	schema *customSchema
	left   int64
}

// noSchema is for values that the schema does not describe.
var noSchema = &apiextensions.JSONSchemaProps{}

// add counts a value. parsed says that a rule above it parses quantities.
func (w *schemaWork) add(part *schemaPart, value any, parsed bool) error {
	p := part.JSONSchemaProps
	if value == nil && p.Default != nil {
		value = *p.Default
	}
	if parsed = parsed || part.parses; part.enormous {
		return bounds.Exceeded("a validation rule has an enormous quantity")
	}
	w.left -= valueCost + int64(len(p.Enum)+len(p.Properties)+len(p.XValidations))*valueCost/10
	if text, ok := value.(string); ok {
		w.left -= int64(len(text)) * (1 + w.schema.patternSize(p.Pattern))
		if parsed && bounds.HasEnormousNumber(text) && !strings.ContainsFunc(text, isNotInNumbers) {
			return bounds.Exceeded("a validation rule may parse an enormous quantity")
		}
	}
	if w.left < 0 {
		return bounds.Exceeded("the defaults and patterns of the schema would take too long for this object")
	}
	for _, other := range part.alternatives {
		if err := w.add(other, value, parsed); err != nil {
			return err
		}
	}
	return w.addParts(part, value, parsed)
}

func isNotInNumbers(r rune) bool { return !strings.ContainsRune("0123456789+-.eEinumkKMGTP", r) }

// addParts counts the entries of a list or map, with those that defaults will add.
func (w *schemaWork) addParts(p *schemaPart, value any, parsed bool) (err error) {
	others := noSchema
	switch v := value.(type) {
	case []any:
		if p.Items != nil && p.Items.Schema != nil {
			others = p.Items.Schema
		}
		for i, items := 0, w.schema.partOf(others); i < len(v) && err == nil; i++ {
			err = w.add(items, v[i], parsed)
		}
	case map[string]any:
		if p.AdditionalProperties != nil && p.AdditionalProperties.Schema != nil {
			others = p.AdditionalProperties.Schema
		}
		const usualFields = 16
		var unknown []string
		known := append(make([]*property, 0, usualFields), p.defaulted...)
		for name, field := range v { //sim:unordered they are sorted below
			if property := p.properties[name]; property == nil {
				unknown = append(unknown, name)
			} else if field != nil && property.schema.Default == nil {
				known = append(known, property)
			}
		}
		slices.Sort(unknown)
		for _, name := range unknown {
			if err == nil {
				err = w.add(w.schema.partOf(others), v[name], parsed)
			}
		}
		slices.SortFunc(known, func(a, b *property) int { return a.index - b.index })
		for _, property := range known {
			if err == nil {
				err = w.add(w.schema.partOf(property.schema), v[property.name], parsed)
			}
		}
	}
	return err
}

// schemaPart is what schemaWork needs of a part of the schema.
type schemaPart struct {
	*apiextensions.JSONSchemaProps
	// parses says that one of its rules parses quantities, and enormous that such a rule has an enormous number.
	parses, enormous bool
	// alternatives are those of allOf, anyOf, oneOf and not.
	alternatives []*schemaPart
	properties   map[string]*property
	defaulted    []*property
}

// property is an entry of a schema's properties. index is its place in the order of their names.
type property struct {
	name   string
	index  int
	schema *apiextensions.JSONSchemaProps
}

func (s *customSchema) partOf(p *apiextensions.JSONSchemaProps) *schemaPart {
	if known := s.parts[p]; known != nil {
		return known
	}
	part := &schemaPart{JSONSchemaProps: p, properties: map[string]*property{}}
	for _, r := range p.XValidations {
		if strings.Contains(r.Rule, "quantity(") || strings.Contains(r.Rule, "isQuantity(") {
			part.parses, part.enormous = true, part.enormous || bounds.HasEnormousNumber(r.Rule)
		}
	}
	for _, others := range [...][]apiextensions.JSONSchemaProps{p.AllOf, p.AnyOf, p.OneOf} {
		for i := range others {
			part.alternatives = append(part.alternatives, s.partOf(&others[i]))
		}
	}
	if p.Not != nil {
		part.alternatives = append(part.alternatives, s.partOf(p.Not))
	}
	for i, name := range sortedKeys(p.Properties) {
		if part.properties[name] = (&property{name, i, new(p.Properties[name])}); p.Properties[name].Default != nil {
			part.defaulted = append(part.defaulted, part.properties[name])
		}
	}
	s.parts[p] = part
	return part
}

// patternSize returns the number of instructions of a regular expression. Matching runs at most all of them for each character.
func (s *customSchema) patternSize(pattern string) int64 {
	size, known := s.patternSizes[pattern]
	if known || pattern == "" {
		return size
	}
	if parsed, err := syntax.Parse(pattern, syntax.Perl); err == nil {
		if program, err := syntax.Compile(parsed.Simplify()); err == nil {
			size = int64(len(program.Inst))
		}
	}
	s.patternSizes[pattern] = size
	return size
}
