package convergence

import (
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// webhook has the fields that say for which objects a webhook of either kind is called.
type webhook struct {
	rules               []admissionv1.RuleWithOperations
	namespaces, objects *metav1.LabelSelector
}

// isIdleWebhook reports whether an object configures webhooks, and none of them matches an object of the cluster. Such webhooks cannot
// have changed the run. Operations and matchConditions are ignored, which can only make more objects match.
func (i *Inactive) isIdleWebhook(o api.Object) bool {
	var all []webhook
	switch o := o.(type) {
	case *admissionv1.ValidatingWebhookConfiguration:
		for _, w := range o.Webhooks {
			all = append(all, webhook{w.Rules, w.NamespaceSelector, w.ObjectSelector})
		}
	case *admissionv1.MutatingWebhookConfiguration:
		for _, w := range o.Webhooks {
			all = append(all, webhook{w.Rules, w.NamespaceSelector, w.ObjectSelector})
		}
	default:
		return false
	}
	// Programs such as Knative's webhook install an empty configuration, and write its rules when they start.
	return len(all) > 0 && !slices.ContainsFunc(all, func(w webhook) bool {
		return len(w.rules) == 0 || slices.ContainsFunc(i.store.Resources(), func(r *api.Resource) bool {
			return w.isFor(r) && slices.ContainsFunc(i.store.List(r, "", nil), func(o api.Object) bool { return i.isCalledFor(&w, o) })
		})
	})
}

// isFor reports whether a rule names a resource or one of its subresources. No webhook is called for the configurations of webhooks.
func (w *webhook) isFor(r *api.Resource) bool {
	return r.Group != admissionv1.GroupName && slices.ContainsFunc(w.rules, func(rule admissionv1.RuleWithOperations) bool {
		return (slices.Contains(rule.APIGroups, r.Group) || slices.Contains(rule.APIGroups, "*")) && slices.ContainsFunc(rule.Resources, func(name string) bool {
			name, _, _ = strings.Cut(name, "/")
			return name == r.Name || name == "*"
		})
	})
}

func (i *Inactive) isCalledFor(w *webhook, o api.Object) bool {
	matches := func(s *metav1.LabelSelector, set labels.Set) bool {
		selector, err := metav1.LabelSelectorAsSelector(s)
		return s == nil || err != nil || selector.Matches(set)
	}
	namespace := o.GetNamespace()
	if api.ResourceOf(o) == api.Namespaces {
		namespace = o.GetName()
	}
	return matches(w.objects, o.GetLabels()) && (namespace == "" || matches(w.namespaces, i.namespaceLabels(namespace)))
}

func (s *selectors) namespaceLabels(name string) labels.Set {
	if o, ok := s.store.Get(api.Namespaces, name); ok {
		return o.GetLabels()
	}
	return nil
}
