package twin

import (
	"slices"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// PodWebhook has the fields of scenarios.PodWebhook, which documents them.
type PodWebhook struct {
	Name, Service                     string
	NamespaceSelector, ObjectSelector *metav1.LabelSelector
	Conditional                       bool
}

// podWebhooks lists the webhooks inside the cluster without whose answer no pod is created.
func podWebhooks(objects []api.Object) (found []PodWebhook) {
	add := func(h admissionv1.ValidatingWebhook) {
		service := h.ClientConfig.Service
		if service != nil && api.Deref(h.FailurePolicy, admissionv1.Fail) == admissionv1.Fail && slices.ContainsFunc(h.Rules, coversNewPods) {
			found = append(found, PodWebhook{h.Name, api.Key(service.Namespace, service.Name), h.NamespaceSelector, h.ObjectSelector, len(h.MatchConditions) > 0})
		}
	}
	for _, o := range objects {
		switch o := o.(type) {
		case *admissionv1.ValidatingWebhookConfiguration:
			for _, h := range o.Webhooks {
				add(h)
			}
		case *admissionv1.MutatingWebhookConfiguration:
			for _, h := range o.Webhooks {
				add(admissionv1.ValidatingWebhook{
					Name: h.Name, ClientConfig: h.ClientConfig, FailurePolicy: h.FailurePolicy, Rules: h.Rules,
					NamespaceSelector: h.NamespaceSelector, ObjectSelector: h.ObjectSelector, MatchConditions: h.MatchConditions,
				})
			}
		}
	}
	return found
}

func coversNewPods(r admissionv1.RuleWithOperations) bool {
	return hasOneOf(r.Operations, admissionv1.Create, "*") && hasOneOf(r.APIGroups, "", "*") && hasOneOf(r.APIVersions, "v1", "*") &&
		hasOneOf(r.Resources, "pods", "pods/*", "*", "*/*") && api.Deref(r.Scope, admissionv1.AllScopes) != admissionv1.ClusterScope
}

func hasOneOf[T comparable](list []T, values ...T) bool {
	return slices.ContainsFunc(list, func(v T) bool { return slices.Contains(values, v) })
}
