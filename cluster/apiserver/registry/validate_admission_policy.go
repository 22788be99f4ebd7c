package registry

import (
	"fmt"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/validate/content"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/client-go/util/jsonpath"

	"github.com/fauxkube/fauxkube/cluster/apiserver/internal/dynamic"
)

// Limits in pkg/apis/admissionregistration/validation.
const (
	maxAuditAnnotations     = 20
	maxAuditExpressionBytes = 5 * 1024
)

var (
	denialReasons     = []metav1.StatusReason{metav1.StatusReasonForbidden, metav1.StatusReasonInvalid, metav1.StatusReasonRequestEntityTooLarge}
	validationActions = []admissionregistrationv1.ValidationAction{admissionregistrationv1.Audit, admissionregistrationv1.Deny, admissionregistrationv1.Warn}
	policyPatchTypes  = []admissionregistrationv1.PatchType{admissionregistrationv1.PatchTypeApplyConfiguration, admissionregistrationv1.PatchTypeJSONPatch}
	celReservedWords  = []string{
		"as", "break", "const", "continue", "else", "false", "for", "function", "if", "import", "in", "let", "loop", "namespace", "null",
		"package", "return", "true", "var", "void", "while",
	}
)

// policyChecker validates the spec of an admission policy.
type policyChecker struct {
	expressionChecker
	compiler dynamic.Compiler
}

// constraints validates the fields that both kinds of policies begin with.
func (c *policyChecker) constraints(failure *admissionregistrationv1.FailurePolicyType, kind *admissionregistrationv1.ParamKind, m *admissionregistrationv1.MatchResources) field.ErrorList {
	errs := supportedValue(failure, failurePolicies, specPath.Child("failurePolicy"))
	if c.compiler.Params = kind != nil; kind != nil {
		errs = append(errs, validateParamKind(kind, specPath.Child("paramKind"))...)
	}
	path := specPath.Child("matchConstraints")
	if m == nil {
		return append(errs, field.Required(path, ""))
	}
	errs = append(errs, validateMatchResources(m, path)...)
	if len(m.ResourceRules) == 0 {
		errs = append(errs, field.Required(path.Child("resourceRules"), ""))
	}
	return errs
}

// variables declares the variables for the expressions that follow. Match conditions come first, because they cannot use them.
func (c *policyChecker) variables(all []admissionregistrationv1.Variable) (errs field.ErrorList) {
	c.compiler.AllowVariables()
	for i, v := range all {
		path := specPath.Child("variables").Index(i)
		if strings.TrimSpace(v.Name) == "" {
			errs = append(errs, field.Required(path.Child("name"), "name is not specified"))
		} else if len(content.IsCIdentifier(v.Name)) > 0 || slices.Contains(celReservedWords, v.Name) {
			errs = append(errs, field.Invalid(path.Child("name"), v.Name, "must be a valid CEL identifier"))
		}
		errs = append(errs, c.check(&c.compiler, dynamic.Expression{Use: dynamic.Variable, Name: v.Name, Text: v.Expression}, "expression is not specified", path.Child("expression"))...)
	}
	return errs
}

func validateParamKind(k *admissionregistrationv1.ParamKind, path *field.Path) (errs field.ErrorList) {
	add := func(child, value, prefix string, problems []string) {
		if len(problems) > 0 {
			errs = append(errs, field.Invalid(path.Child(child), value, prefix+strings.Join(problems, ",")))
		}
	}
	switch gv, err := schema.ParseGroupVersion(k.APIVersion); {
	case k.APIVersion == "":
		errs = append(errs, field.Required(path.Child("apiVersion"), ""))
	case err != nil:
		add("apiVersion", k.APIVersion, "", []string{err.Error()})
	default:
		if gv.Group != "" {
			add("apiVersion", gv.Group, "", validation.IsDNS1123Subdomain(gv.Group))
		}
		if gv.Version == "" {
			add("apiVersion", k.APIVersion, "", []string{"version must be specified"})
		} else {
			add("apiVersion", gv.Version, "", validation.IsDNS1035Label(gv.Version))
		}
	}
	if k.Kind == "" {
		return append(errs, field.Required(path.Child("kind"), ""))
	}
	add("kind", k.Kind, "may have mixed case, but should otherwise match: ", validation.IsDNS1035Label(strings.ToLower(k.Kind)))
	return errs
}

func sameParamKind(a, b *admissionregistrationv1.ParamKind) bool {
	return a == b || a != nil && b != nil && *a == *b
}

// validateValidatingPolicy validates a policy. old is nil on create.
func validateValidatingPolicy(p, old *admissionregistrationv1.ValidatingAdmissionPolicy) field.ErrorList {
	var c policyChecker
	if old != nil {
		c.keepConditions(old.Spec.MatchConditions)
		for _, v := range old.Spec.Validations {
			c.keep(v.Expression)
			c.keep(v.MessageExpression)
		}
		for _, a := range old.Spec.AuditAnnotations {
			c.keep(a.ValueExpression)
		}
	}
	spec := &p.Spec
	errs := c.constraints(spec.FailurePolicy, spec.ParamKind, spec.MatchConstraints)
	if old == nil || !sameParamKind(spec.ParamKind, old.Spec.ParamKind) || !slices.Equal(spec.MatchConditions, old.Spec.MatchConditions) {
		errs = append(errs, c.conditions(&c.compiler, spec.MatchConditions, specPath.Child("matchConditions"))...)
	}
	if len(spec.Variables) > 0 {
		errs = append(errs, c.variables(spec.Variables)...)
	}
	if len(spec.Validations)+len(spec.AuditAnnotations) == 0 {
		const problem = "validations or auditAnnotations must contain at least one item"
		return append(errs, field.Required(specPath.Child("validations"), problem), field.Required(specPath.Child("auditAnnotations"), problem))
	}
	for i := range spec.Validations {
		errs = append(errs, c.validation(&spec.Validations[i], specPath.Child("validations").Index(i))...)
	}
	return append(errs, c.auditAnnotations(p.Name, spec.AuditAnnotations, specPath.Child("auditAnnotations"))...)
}

func (c *policyChecker) validation(v *admissionregistrationv1.Validation, path *field.Path) field.ErrorList {
	errs := c.check(&c.compiler, dynamic.Expression{Use: dynamic.Condition, Text: v.Expression}, "expression is not specified", path.Child("expression"))
	if strings.TrimSpace(v.MessageExpression) != "" {
		errs = append(errs, c.check(&c.compiler, dynamic.Expression{Use: dynamic.Message, Text: v.MessageExpression}, "", path.Child("messageExpression"))...)
	} else if v.MessageExpression != "" {
		errs = append(errs, field.Invalid(path.Child("messageExpression"), v.MessageExpression, "must be non-empty if specified"))
	}
	if trimmed := strings.TrimSpace(v.Message); trimmed == "" && v.Message != "" {
		errs = append(errs, field.Invalid(path.Child("message"), v.Message, "must be non-empty if specified"))
	} else if strings.ContainsAny(trimmed, "\n\r") {
		errs = append(errs, field.Invalid(path.Child("message"), v.Message, "must not contain line breaks"))
	}
	return append(errs, supportedValue(v.Reason, denialReasons, path.Child("reason"))...)
}

func (c *policyChecker) auditAnnotations(policy string, all []admissionregistrationv1.AuditAnnotation, path *field.Path) (errs field.ErrorList) {
	if len(all) > maxAuditAnnotations {
		errs = append(errs, field.Invalid(path, all, fmt.Sprintf("must not have more than %d auditAnnotations", maxAuditAnnotations)))
	}
	seen := map[string]bool{}
	for i, a := range all {
		key, value := path.Index(i).Child("key"), path.Index(i).Child("valueExpression")
		if policy == "" {
			errs = append(errs, field.Invalid(key, a.Key, "requires metadata.name be non-empty"))
		} else {
			errs = append(errs, checkQualified(policy+"/"+a.Key, key)...)
		}
		if trimmed := strings.TrimSpace(a.ValueExpression); len(trimmed) > maxAuditExpressionBytes {
			errs = append(errs, field.Required(value, fmt.Sprintf("must not exceed %d bytes in length", maxAuditExpressionBytes)))
		} else {
			for _, err := range c.check(&c.compiler, dynamic.Expression{Use: dynamic.AuditAnnotation, Text: trimmed}, "valueExpression is not specified", value) {
				if errs = append(errs, err); err.Type == field.ErrorTypeInvalid {
					err.BadValue = a.ValueExpression
				}
			}
		}
		if seen[a.Key] {
			errs = append(errs, field.Duplicate(key, a.Key))
		}
		seen[a.Key] = true
	}
	return errs
}

func validatePolicyStatus(p, _ *admissionregistrationv1.ValidatingAdmissionPolicy) (errs field.ErrorList) {
	status := field.NewPath("status")
	if p.Status.TypeChecking != nil {
		for i, w := range p.Status.TypeChecking.ExpressionWarnings {
			path := status.Child("typeChecking", "expressionWarnings").Index(i)
			if w.Warning == "" {
				errs = append(errs, field.Required(path.Child("warning"), ""))
			}
			if ref := strings.TrimSpace(w.FieldRef); ref == "" {
				errs = append(errs, field.Required(path.Child("fieldRef"), ""))
			} else if err := jsonpath.New("spec").Parse("{" + ref + "}"); err != nil {
				errs = append(errs, field.Invalid(path.Child("fieldRef"), ref, "invalid JSONPath: "+err.Error()))
			}
		}
	}
	return append(errs, metav1validation.ValidateConditions(p.Status.Conditions, status.Child("conditions"))...)
}

// validateMutatingPolicy validates a policy. old is nil on create.
func validateMutatingPolicy(p, old *admissionregistrationv1.MutatingAdmissionPolicy) field.ErrorList {
	var c policyChecker
	if old != nil {
		c.keepConditions(old.Spec.MatchConditions)
		for _, m := range old.Spec.Mutations {
			if m.ApplyConfiguration != nil {
				c.keep(m.ApplyConfiguration.Expression)
			}
		}
	}
	spec := &p.Spec
	errs := c.constraints(spec.FailurePolicy, spec.ParamKind, spec.MatchConstraints)
	errs = append(errs, validateMutatingOperations(spec.MatchConstraints, specPath.Child("matchConstraints"))...)
	if old == nil || !sameParamKind(spec.ParamKind, old.Spec.ParamKind) || !slices.Equal(spec.MatchConditions, old.Spec.MatchConditions) {
		errs = append(errs, c.conditions(&c.compiler, spec.MatchConditions, specPath.Child("matchConditions"))...)
	}
	errs = append(errs, c.variables(spec.Variables)...)
	if len(spec.Mutations) == 0 {
		errs = append(errs, field.Required(specPath.Child("mutations"), "mutations must contain at least one item"))
	}
	for i := range spec.Mutations {
		errs = append(errs, c.mutation(&spec.Mutations[i], specPath.Child("mutations").Index(i))...)
	}
	if spec.ReinvocationPolicy == "" {
		return append(errs, field.Required(specPath.Child("reinvocationPolicy"), ""))
	}
	return append(errs, supportedValue(&spec.ReinvocationPolicy, reinvocationPolicies, specPath.Child("reinvocationPolicy"))...)
}

func (c *policyChecker) mutation(m *admissionregistrationv1.Mutation, path *field.Path) (errs field.ErrorList) {
	type member struct {
		field string
		use   dynamic.Use
		text  *string
	}
	chosen, other := member{"applyConfiguration", dynamic.ApplyConfiguration, nil}, member{"jsonPatch", dynamic.JSONPatch, nil}
	if m.ApplyConfiguration != nil {
		chosen.text = &m.ApplyConfiguration.Expression
	}
	if m.JSONPatch != nil {
		other.text = &m.JSONPatch.Expression
	}
	switch m.PatchType {
	case "":
		return field.ErrorList{field.Required(path.Child("patchType"), "")}
	case admissionregistrationv1.PatchTypeApplyConfiguration:
	case admissionregistrationv1.PatchTypeJSONPatch:
		chosen, other = other, chosen
	default:
		return supportedValue(&m.PatchType, policyPatchTypes, path.Child("patchType"))
	}
	when := "be specified when patchType is " + string(m.PatchType)
	if chosen.text == nil {
		errs = append(errs, field.Required(path.Child(chosen.field), "must "+when))
	} else {
		errs = c.check(&c.compiler, dynamic.Expression{Use: chosen.use, Text: strings.TrimSpace(*chosen.text)}, "", path.Child(chosen.field, "expression"))
	}
	if other.text != nil {
		errs = append(errs, field.Invalid(path.Child(other.field), "{"+other.field+"}", "must not "+when))
	}
	return errs
}

func validateValidatingBinding(b *admissionregistrationv1.ValidatingAdmissionPolicyBinding) field.ErrorList {
	errs := validatePolicyBinding(b.Spec.PolicyName, b.Spec.ParamRef, b.Spec.MatchResources)
	actions, path := b.Spec.ValidationActions, specPath.Child("validationActions")
	seen := map[admissionregistrationv1.ValidationAction]bool{}
	for i, action := range actions {
		errs = append(errs, supportedValue(&action, validationActions, path.Index(i))...)
		if seen[action] {
			errs = append(errs, field.Duplicate(path.Index(i), action))
		}
		seen[action] = true
	}
	if seen[admissionregistrationv1.Deny] && seen[admissionregistrationv1.Warn] {
		errs = append(errs, field.Invalid(path, actions,
			"must not contain both Deny and Warn (repeating the same validation failure information in the API response and headers serves no purpose)"))
	}
	if len(actions) == 0 {
		errs = append(errs, field.Required(path, ""))
	}
	return errs
}

func validateMutatingBinding(b *admissionregistrationv1.MutatingAdmissionPolicyBinding) field.ErrorList {
	return append(validatePolicyBinding(b.Spec.PolicyName, b.Spec.ParamRef, b.Spec.MatchResources),
		validateMutatingOperations(b.Spec.MatchResources, specPath.Child("matchResources"))...)
}

func validatePolicyBinding(policy string, ref *admissionregistrationv1.ParamRef, m *admissionregistrationv1.MatchResources) field.ErrorList {
	return slices.Concat(requiredSubdomain(policy, specPath.Child("policyName")), validateParamRef(ref, specPath.Child("paramRef")),
		validateMatchResources(m, specPath.Child("matchResources")))
}

func validateParamRef(ref *admissionregistrationv1.ParamRef, path *field.Path) field.ErrorList {
	if ref == nil {
		return nil
	}
	const exclusive = "name and selector are mutually exclusive"
	errs := invalid(path.Child("name"), ref.Name, content.IsPathSegmentName(ref.Name))
	hasBoth := ref.Name != "" && ref.Selector != nil
	if hasBoth {
		errs = append(errs, field.Forbidden(path.Child("name"), exclusive))
	}
	errs = append(errs, metav1validation.ValidateLabelSelector(ref.Selector, metav1validation.LabelSelectorValidationOptions{}, path.Child("selector"))...)
	if hasBoth {
		errs = append(errs, field.Forbidden(path.Child("selector"), exclusive))
	}
	if ref.Name == "" && ref.Selector == nil {
		errs = append(errs, field.Required(path, "one of name or selector must be specified"))
	}
	action, at := ref.ParameterNotFoundAction, path.Child("parameterNotFoundAction")
	if action == nil || *action == "" {
		return append(errs, field.Required(at, ""))
	}
	return append(errs, supportedValue(action, []admissionregistrationv1.ParameterNotFoundActionType{admissionregistrationv1.DenyAction, admissionregistrationv1.AllowAction}, at)...)
}
