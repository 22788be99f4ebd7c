package judges

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
	"github.com/fauxkube/fauxkube/cluster/networkpolicy"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// unservedWebhooks finds webhooks that no call can reach, which a run may not notice if they were configured last. That is a finding if
// they would refuse objects of the run.
func (i *Inactive) unservedWebhooks(o api.Object) (c Cause, notes []reports.Note) {
	for _, w := range webhook.In(o) {
		lack := i.lackOfService(&w)
		switch {
		case len(w.Rules) == 0: // Knative's webhook, for example, writes its rules when it starts.
			notes = append(notes, reports.Note{
				Kind: reports.Skipped, Code: "webhook-without-rules", Subject: w.Name,
				Message: fmt.Sprintf("its webhook %s has no rules and is never called, although its program may add some", w.Name),
			})
		case lack == "":
		case !w.FailsOpen() && !c.Found() && i.matchesAnObject(&w):
			c = NewCausef("Unreachable", "every request for its webhook %s is refused: %s", w.Name, lack)
		default:
			notes = append(notes, remark("webhook-unserved", w.Name, "its webhook %s cannot be called: %s", w.Name, lack))
		}
	}
	return c, notes
}

func (i *Inactive) lackOfService(w *webhook.Configured) string {
	if !i.cluster.CallsPods(w) {
		return ""
	}
	key, port := api.Key(w.ClientConfig.Service.Namespace, w.ClientConfig.Service.Name), webhook.PortOf(w.ClientConfig.Service)
	o, exists := i.store.Get(api.Services, key)
	if !exists {
		return "there is no Service " + key
	}
	s := &o.(*corev1.Service).Spec
	at := slices.IndexFunc(s.Ports, func(p corev1.ServicePort) bool { return p.Port == port })
	switch {
	case s.Type == corev1.ServiceTypeExternalName:
		return ""
	case at < 0:
		return fmt.Sprintf("the Service %s has no port %d", key, port)
	case len(s.Selector) == 0:
		return ""
	}
	pods := slices.DeleteFunc(api.Items[*corev1.Pod](i.store.List(api.Pods, o.GetNamespace(), labels.SelectorFromSet(s.Selector))), api.IsPodTerminal)
	// If calls have failed, the run has shown what the loss of the pods does. Pods that are not ready are findings of their own.
	if len(pods) == 0 && !slices.ContainsFunc(i.cluster.WebhookUses(), func(use cluster.WebhookUse) bool { return use.Name == w.Name && use.Failed > 0 }) {
		return "the Service " + key + " has no pod"
	}
	first := ""
	for _, pod := range pods {
		why := i.closedPort(pod, s.Ports[at].TargetPort)
		if why == "" {
			return ""
		}
		first = cmp.Or(first, why)
	}
	return first
}

// closedPort says why the control plane cannot connect to a port of a pod. A policy's address range may be meant for it, and the
// policies of an imported cluster may admit it in ways that are not simulated.
func (i *Inactive) closedPort(pod *corev1.Pod, target intstr.IntOrString) string {
	port := target.IntVal
	var ports []runtime.Port
	for _, c := range refs.LastingContainers(&pod.Spec) {
		ports = append(ports, runtime.PortsOf(&c)...)
		if at := slices.IndexFunc(c.Ports, func(p corev1.ContainerPort) bool { return p.Name == target.StrVal }); at >= 0 && target.Type == intstr.String {
			port = c.Ports[at].ContainerPort
		}
	}
	if listens, _ := runtime.Listens(ports, port, corev1.ProtocolTCP); !listens || port == 0 {
		return "no container of its pods declares the targetPort " + target.String()
	}
	if i.accepts(api.NetworkPolicies) || i.cluster.Topology().Existing != nil {
		return ""
	}
	policies := api.Items[*networkingv1.NetworkPolicy](i.store.List(api.NetworkPolicies, pod.Namespace, nil))
	isolating, peers := networkpolicy.Clients(policies, pod, port, corev1.ProtocolTCP)
	if len(isolating) == 0 || slices.ContainsFunc(peers, func(p networkingv1.NetworkPolicyPeer) bool { return p.IPBlock != nil }) {
		return ""
	}
	return fmt.Sprintf("NetworkPolicy %s keeps the control plane from port %d of its pods", strings.Join(isolating, " and "), port)
}

// matchesAnObject ignores the definitions that the run has installed for kinds of add-ons.
func (i *Inactive) matchesAnObject(w *webhook.Configured) bool {
	installed := func(o api.Object) bool {
		return api.ResourceOf(o) == api.CustomResourceDefinitions &&
			slices.ContainsFunc(i.cluster.Topology().Definitions, func(d *apiextensionsv1.CustomResourceDefinition) bool { return d.Name == o.GetName() })
	}
	return slices.ContainsFunc(i.store.Resources(), func(r *api.Resource) bool {
		return isFor(w, r) && slices.ContainsFunc(i.store.List(r, "", nil), func(o api.Object) bool { return !installed(o) && i.isCalledFor(w, o) })
	})
}

// isFor reports whether a rule names a resource or one of its subresources. No webhook is called for the configurations of webhooks.
func isFor(w *webhook.Configured, r *api.Resource) bool {
	return r.Group != admissionv1.GroupName && slices.ContainsFunc(w.Rules, func(rule admissionv1.RuleWithOperations) bool {
		return (slices.Contains(rule.APIGroups, r.Group) || slices.Contains(rule.APIGroups, "*")) && slices.ContainsFunc(rule.Resources, func(name string) bool {
			name, _, _ = strings.Cut(name, "/")
			return name == r.Name || name == "*"
		})
	})
}

func (i *Inactive) isCalledFor(w *webhook.Configured, o api.Object) bool {
	matches := func(s *metav1.LabelSelector, set labels.Set) bool {
		selector, err := metav1.LabelSelectorAsSelector(s)
		return s == nil || err != nil || selector.Matches(set)
	}
	namespace := o.GetNamespace()
	if api.ResourceOf(o) == api.Namespaces {
		namespace = o.GetName()
	}
	return matches(w.ObjectSelector, o.GetLabels()) && (namespace == "" || matches(w.NamespaceSelector, i.namespaceLabels(namespace)))
}

func (s *selectors) namespaceLabels(name string) labels.Set {
	if o, ok := s.store.Get(api.Namespaces, name); ok {
		return o.GetLabels()
	}
	return nil
}
