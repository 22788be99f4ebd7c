package registry

import (
	"reflect"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func webhookEntries() []*Entry {
	type (
		validating = admissionregistrationv1.ValidatingWebhookConfiguration
		mutating   = admissionregistrationv1.MutatingWebhookConfiguration
	)
	const prefix = "/registry/admissionregistration.k8s.io/"
	return []*Entry{configurationEntry(&Entry{
		Resource:  api.ValidatingWebhookConfigurations,
		KeyPrefix: prefix + "validatingwebhookconfigurations/",
		defaults: fill(func(c *validating) {
			for i := range c.Webhooks {
				w := &c.Webhooks[i]
				defaultWebhook(&w.FailurePolicy, &w.MatchPolicy, &w.NamespaceSelector, &w.ObjectSelector, &w.TimeoutSeconds, w.Rules, w.ClientConfig.Service)
			}
		}),
		validateNew: with(func(c *validating) field.ErrorList { return validateWebhooks(asMutatingWebhooks(c.Webhooks), nil) }),
		update: both(func(c, old *validating) field.ErrorList {
			return validateWebhooks(asMutatingWebhooks(c.Webhooks), asMutatingWebhooks(old.Webhooks))
		}),
	}, func(c *validating) api.Message { return &validating{Webhooks: c.Webhooks} }), configurationEntry(&Entry{
		Resource:  api.MutatingWebhookConfigurations,
		KeyPrefix: prefix + "mutatingwebhookconfigurations/",
		defaults: fill(func(c *mutating) {
			for i := range c.Webhooks {
				w := &c.Webhooks[i]
				defaultWebhook(&w.FailurePolicy, &w.MatchPolicy, &w.NamespaceSelector, &w.ObjectSelector, &w.TimeoutSeconds, w.Rules, w.ClientConfig.Service)
				orDefault(&w.ReinvocationPolicy, admissionregistrationv1.NeverReinvocationPolicy)
			}
		}),
		validateNew: with(func(c *mutating) field.ErrorList { return validateWebhooks(c.Webhooks, nil) }),
		update:      both(func(c, old *mutating) field.ErrorList { return validateWebhooks(c.Webhooks, old.Webhooks) }),
	}, func(c *mutating) api.Message { return &mutating{Webhooks: c.Webhooks} })}
}

// configurationEntry adds what the kinds of the group admissionregistration.k8s.io have in common. The generation counts
// the changes of what spec returns.
func configurationEntry[T any](e *Entry, spec func(*T) api.Message) *Entry {
	e.deep, e.conditionalOnly, e.name, e.meta = true, true, subdomainName, anyFinalizers
	same := api.Equal[api.Message]
	if e.Resource == api.ValidatingWebhookConfigurations || e.Resource == api.MutatingWebhookConfigurations {
		same = sameAsDecoded
	}
	e.prepareCreate = func(_ *Context, obj api.Object) { obj.SetGeneration(1) }
	e.prepareUpdate = func(_ *Context, obj, old api.Object) {
		if specOf := with(spec); !same(specOf(obj), specOf(old)) {
			obj.SetGeneration(old.GetGeneration() + 1)
		}
	}
	e.warnCreate = staticNameWarnings
	e.warnUpdate = func(obj, _ api.Object) []string { return staticNameWarnings(obj) }
	return e
}

// sameAsDecoded compares like upstream's strategies for webhooks, to which an empty list differs from the missing one that
// has been read from the store.
func sameAsDecoded(sent, stored api.Message) bool {
	data := make([]byte, stored.Size())
	decoded := newLike(stored.(api.Object))
	if _, err := stored.MarshalToSizedBuffer(data); err != nil {
		return false
	}
	return decoded.(interface{ Unmarshal([]byte) error }).Unmarshal(data) == nil && reflect.DeepEqual(sent, decoded)
}

const (
	staticSuffix           = ".static.k8s.io"
	staticNamesAreReserved = `names ending with "` + staticSuffix + `" are reserved for static manifest-based configurations ` +
		"and cannot be managed via the API"
)

func staticNameWarnings(obj api.Object) []string {
	if !strings.HasSuffix(obj.GetName(), staticSuffix) {
		return nil
	}
	return []string{"metadata.name: " + staticNamesAreReserved}
}

// reviews are the resources for which no webhook is called (pkg/kubeapiserver/admission/exclusion).
var reviews = map[string][]string{
	"authentication.k8s.io": {"selfsubjectreviews", "tokenreviews"},
	"authorization.k8s.io":  {"localsubjectaccessreviews", "selfsubjectaccessreviews", "selfsubjectrulesreviews", "subjectaccessreviews"},
}

// reviewRuleWarnings warns about the rules of a webhook configuration that name reviews. It ignores other objects.
func reviewRuleWarnings(obj api.Object) []string {
	var hooks []admissionregistrationv1.MutatingWebhook
	switch c := obj.(type) {
	case *admissionregistrationv1.MutatingWebhookConfiguration:
		hooks = c.Webhooks
	case *admissionregistrationv1.ValidatingWebhookConfiguration:
		hooks = asMutatingWebhooks(c.Webhooks)
	}
	var w warnings
	for i := range hooks {
		for j, rule := range hooks[i].Rules {
			at := field.NewPath("webhooks").Index(i).Child("rules").Index(j)
			for _, group := range rule.APIGroups {
				for _, name := range reviews[group] {
					w.add(slices.Contains(rule.Resources, name), at,
						"%s.%s is excluded from admission webhooks; this rule will have no effect", name, group)
				}
			}
		}
	}
	return w
}

// defaultWebhook fills in what pkg/apis/admissionregistration/v1/defaults.go does.
func defaultWebhook(failure **admissionregistrationv1.FailurePolicyType, match **admissionregistrationv1.MatchPolicyType, namespaces, objects **metav1.LabelSelector,
	timeout **int32, rules []admissionregistrationv1.RuleWithOperations, service *admissionregistrationv1.ServiceReference,
) {
	orDefault(failure, admissionregistrationv1.Fail)
	orDefault(match, admissionregistrationv1.Equivalent)
	orDefault(namespaces, metav1.LabelSelector{})
	orDefault(objects, metav1.LabelSelector{})
	orDefault(timeout, 10)
	for i := range rules {
		orDefault(&rules[i].Scope, admissionregistrationv1.AllScopes)
	}
	if service != nil {
		orDefault(&service.Port, 443)
	}
}

func orDefault[T any](to **T, value T) {
	if *to == nil {
		*to = &value
	}
}
