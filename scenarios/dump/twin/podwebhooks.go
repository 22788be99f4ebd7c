package twin

import (
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
)

// PodWebhook has the fields of planning.PodWebhook, which documents them.
type PodWebhook struct {
	Name, Service                     string
	NamespaceSelector, ObjectSelector *metav1.LabelSelector
	Conditional                       bool
}

// podWebhooks lists the webhooks inside the cluster without whose answer no pod is created.
func podWebhooks(objects []api.Object) (found []PodWebhook) {
	for _, o := range objects {
		for _, h := range webhook.In(o) {
			if s := h.ClientConfig.Service; s != nil && !h.FailsOpen() && slices.ContainsFunc(h.Rules, coversNewPods) {
				found = append(found, PodWebhook{h.Name, api.Key(s.Namespace, s.Name), h.NamespaceSelector, h.ObjectSelector, len(h.MatchConditions) > 0})
			}
		}
	}
	return found
}

// isUsable reports whether a configuration has webhooks that can be called. Their URLs do not matter, and may have been redacted.
func isUsable(configuration api.Object) bool {
	entry := registry.For(api.ResourceOf(configuration))
	return len(webhook.In(configuration)) > 0 && !slices.ContainsFunc(entry.Problems(entry.Defaulted(configuration)), func(problem *field.Error) bool {
		return !strings.HasSuffix(problem.Field, ".clientConfig.url")
	})
}

func coversNewPods(r admissionv1.RuleWithOperations) bool {
	return hasOneOf(r.Operations, admissionv1.Create, "*") && hasOneOf(r.APIGroups, "", "*") && hasOneOf(r.APIVersions, "v1", "*") &&
		hasOneOf(r.Resources, "pods", "pods/*", "*", "*/*") && api.Deref(r.Scope, admissionv1.AllScopes) != admissionv1.ClusterScope
}

func hasOneOf[T comparable](list []T, values ...T) bool {
	return slices.ContainsFunc(list, func(v T) bool { return slices.Contains(values, v) })
}
