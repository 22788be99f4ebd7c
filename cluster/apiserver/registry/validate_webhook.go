package registry

import (
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	webhookutil "k8s.io/apiserver/pkg/util/webhook"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/internal/dynamic"
)

var (
	failurePolicies      = []admissionregistrationv1.FailurePolicyType{admissionregistrationv1.Fail, admissionregistrationv1.Ignore}
	matchPolicies        = []admissionregistrationv1.MatchPolicyType{admissionregistrationv1.Equivalent, admissionregistrationv1.Exact}
	reinvocationPolicies = []admissionregistrationv1.ReinvocationPolicyType{admissionregistrationv1.IfNeededReinvocationPolicy, admissionregistrationv1.NeverReinvocationPolicy}
	// The first two classes are allowed in new configurations.
	sideEffectClasses = []admissionregistrationv1.SideEffectClass{
		admissionregistrationv1.SideEffectClassNone, admissionregistrationv1.SideEffectClassNoneOnDryRun,
		admissionregistrationv1.SideEffectClassSome, admissionregistrationv1.SideEffectClassUnknown,
	}
	reviewVersions = []string{"v1", "v1beta1"}
)

// supportedValue checks an optional value. Unlike oneOf, it does not accept the empty string.
func supportedValue[T ~string](value *T, allowed []T, path *field.Path) field.ErrorList {
	if value == nil || slices.Contains(allowed, *value) {
		return nil
	}
	return field.ErrorList{field.NotSupported(path, *value, allowed)}
}

// asMutatingWebhooks converts validating webhooks, which have the same fields except reinvocationPolicy.
func asMutatingWebhooks(hooks []admissionregistrationv1.ValidatingWebhook) (all []admissionregistrationv1.MutatingWebhook) {
	for _, h := range hooks {
		all = append(all, admissionregistrationv1.MutatingWebhook{
			Name: h.Name, ClientConfig: h.ClientConfig, Rules: h.Rules, FailurePolicy: h.FailurePolicy, MatchPolicy: h.MatchPolicy,
			NamespaceSelector: h.NamespaceSelector, ObjectSelector: h.ObjectSelector, SideEffects: h.SideEffects, TimeoutSeconds: h.TimeoutSeconds,
			AdmissionReviewVersions: h.AdmissionReviewVersions, MatchConditions: h.MatchConditions,
		})
	}
	return all
}

// webhookAllowances are the mistakes that an update may keep, because an older version of the API has accepted them.
type webhookAllowances struct {
	sideEffects, unknownVersions, repeatedNames, labelValues bool
	// sameConditions says that no match condition has changed. They are not checked then.
	sameConditions bool
	expressions    expressionChecker
}

func allowancesOf(hooks, old []admissionregistrationv1.MutatingWebhook) (a webhookAllowances) {
	names := map[string]bool{}
	for _, h := range old {
		a.sideEffects = a.sideEffects || h.SideEffects == nil || !slices.Contains(sideEffectClasses[:2], *h.SideEffects)
		a.unknownVersions = a.unknownVersions || len(h.AdmissionReviewVersions) > 0 && !hasReviewVersion(h.AdmissionReviewVersions)
		a.repeatedNames, names[h.Name] = a.repeatedNames || names[h.Name], true
		a.labelValues = a.labelValues || len(validateHookSelectors(h.NamespaceSelector, h.ObjectSelector, false, nil)) > 0
		a.expressions.keepConditions(h.MatchConditions)
	}
	a.sameConditions = slices.EqualFunc(hooks, old, func(x, y admissionregistrationv1.MutatingWebhook) bool {
		return slices.Equal(x.MatchConditions, y.MatchConditions)
	})
	return a
}

// validateWebhooks validates the webhooks of a configuration. old is nil on create.
func validateWebhooks(hooks, old []admissionregistrationv1.MutatingWebhook) (errs field.ErrorList) {
	allowed, names := allowancesOf(hooks, old), map[string]bool{}
	effects := sideEffectClasses[:2]
	if allowed.sideEffects {
		effects = sideEffectClasses
	}
	for i := range hooks {
		h, path := &hooks[i], field.NewPath("webhooks").Index(i)
		errs = append(errs, validation.IsFullyQualifiedName(path.Child("name"), h.Name)...)
		for j := range h.Rules {
			errs = append(errs, validateAdmissionRule(&h.Rules[j], path.Child("rules").Index(j))...)
		}
		errs = append(errs, supportedValue(h.FailurePolicy, failurePolicies, path.Child("failurePolicy"))...)
		errs = append(errs, supportedValue(h.MatchPolicy, matchPolicies, path.Child("matchPolicy"))...)
		if h.SideEffects == nil {
			var choices []string
			for _, class := range effects {
				choices = append(choices, string(class))
			}
			errs = append(errs, field.Required(path.Child("sideEffects"), "must specify one of "+strings.Join(choices, ", ")))
		}
		errs = append(errs, supportedValue(h.SideEffects, effects, path.Child("sideEffects"))...)
		if t := h.TimeoutSeconds; t != nil && (*t < 1 || *t > 30) {
			errs = append(errs, field.Invalid(path.Child("timeoutSeconds"), *t, "the timeout value must be between 1 and 30 seconds"))
		}
		errs = append(errs, validateHookSelectors(h.NamespaceSelector, h.ObjectSelector, allowed.labelValues, path)...)
		errs = append(errs, supportedValue(h.ReinvocationPolicy, reinvocationPolicies, path.Child("reinvocationPolicy"))...)
		errs = append(errs, validateHookClient(&h.ClientConfig, path.Child("clientConfig"))...)
		if !allowed.sameConditions {
			errs = append(errs, allowed.expressions.conditions(&dynamic.Compiler{}, h.MatchConditions, path.Child("matchConditions"))...)
		}
		errs = append(errs, validateReviewVersions(h.AdmissionReviewVersions, allowed.unknownVersions, path.Child("admissionReviewVersions"))...)
		if h.Name != "" && names[h.Name] && !allowed.repeatedNames {
			errs = append(errs, field.Duplicate(path.Child("name"), h.Name))
		}
		names[h.Name] = true
	}
	return errs
}

func validateHookSelectors(namespaces, objects *metav1.LabelSelector, anyValue bool, path *field.Path) field.ErrorList {
	options := metav1validation.LabelSelectorValidationOptions{AllowInvalidLabelValueInSelector: anyValue}
	return append(metav1validation.ValidateLabelSelector(namespaces, options, path.Child("namespaceSelector")),
		metav1validation.ValidateLabelSelector(objects, options, path.Child("objectSelector"))...)
}

func hasReviewVersion(versions []string) bool {
	return slices.ContainsFunc(versions, func(v string) bool { return slices.Contains(reviewVersions, v) })
}

func validateReviewVersions(versions []string, unknownAllowed bool, path *field.Path) (errs field.ErrorList) {
	known := strings.Join(reviewVersions, ", ")
	if len(versions) == 0 {
		return field.ErrorList{field.Required(path, "must specify one of "+known)}
	}
	seen := map[string]bool{}
	for i, v := range versions {
		if seen[v] {
			errs = append(errs, field.Invalid(path.Index(i), v, "duplicate version"))
			continue
		}
		seen[v] = true
		errs = append(errs, invalid(path.Index(i), v, validation.IsDNS1035Label(v))...)
	}
	if !unknownAllowed && !hasReviewVersion(versions) {
		errs = append(errs, field.Invalid(path, versions, "must include at least one of "+known))
	}
	return errs
}

func validateHookClient(c *admissionregistrationv1.WebhookClientConfig, path *field.Path) field.ErrorList {
	switch {
	case (c.URL == nil) == (c.Service == nil):
		return field.ErrorList{field.Required(path, "exactly one of url or service is required")}
	case c.URL != nil:
		return webhookutil.ValidateWebhookURL(path.Child("url"), *c.URL, true)
	}
	// Upstream passes name and namespace in the wrong order, so that each error names the other field.
	return webhookutil.ValidateWebhookService(path.Child("service"), c.Service.Name, c.Service.Namespace, c.Service.Path, api.Deref(c.Service.Port, 0))
}
