package judges

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/networkpolicy"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// The namespace, labels and address of the user's ingress controller are unknown, unless it is in the manifests. A policy therefore blocks
// a path only if none of the peers that it allows can be the controller. A peer that may be the controller gets a note.
var (
	// controllerWords occur in the names of controllers, and in the labels by which policies allow them.
	controllerWords = []string{
		"ingress", "gateway", "traefik", "envoy", "istio", "contour", "haproxy", "kong", "apisix", "ambassador", "emissary", "skipper", "caddy",
	}
	// monitoringWords occur in the labels by which policies allow the scraping of metrics.
	monitoringWords = []string{"monitoring", "prometheus", "observability", "grafana"}
	// nameLabels say which program a pod runs.
	nameLabels = []string{"app", "k8s-app", "app.kubernetes.io/name"}
)

func containsAny(text string, words []string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return word != "" && strings.Contains(strings.ToLower(text), word) })
}

// denial returns the policies that keep the controller from a port of a pod.
func (t *trace) denial(pod *corev1.Pod, port int32, protocol corev1.Protocol) Cause {
	if t.accepts(api.NetworkPolicies) {
		return Cause{}
	}
	policies := api.Items[*networkingv1.NetworkPolicy](t.store.List(api.NetworkPolicies, pod.Namespace, nil))
	isolating, peers := networkpolicy.Clients(policies, pod, port, protocol)
	if len(isolating) == 0 {
		return Cause{}
	}
	names := strings.Join(isolating, " and ")
	controllers, certain := t.controllerPods()
	var allowed, possible []string
	for _, peer := range peers {
		everyPod := peer.NamespaceSelector != nil && selectorText(peer.NamespaceSelector)+selectorText(peer.PodSelector) == ""
		if certain && t.selectsAny(peer, pod, controllers) || everyPod && slices.Contains(t.Classes, "nginx") {
			return Cause{}
		}
		allowed = append(allowed, peerText(peer, pod.Namespace))
		if t.Mesh || peer.IPBlock != nil || t.selectsAny(peer, pod, controllers) || !certain && t.mayBeController(peer, pod) {
			possible = append(possible, peerText(peer, pod.Namespace))
		}
	}
	switch {
	case len(possible) > 0:
		t.note(reports.Skipped, "not checked: that its controller is among the clients that NetworkPolicy %s allows at port %d: %s", names, port, strings.Join(possible, "; "))
		return Cause{}
	case len(allowed) == 0:
		return NewCausef(refs.ReasonDenied,
			"NetworkPolicy %s blocks the way: no client may connect to port %d (%s) of the backend's pods", names, port, protocol)
	}
	return NewCausef(refs.ReasonDenied,
		"NetworkPolicy %s blocks the way from the ingress controller: port %d (%s) of the backend's pods is open only to %s",
		names, port, protocol, strings.Join(allowed, "; "))
}

// controllerPods returns the pods whose image is that of a proxy. certain says that they are the controller of the class nginx.
func (t *trace) controllerPods() (pods []*corev1.Pod, certain bool) {
	running := func(words ...string) []*corev1.Pod {
		return slices.DeleteFunc(api.Items[*corev1.Pod](t.store.List(api.Pods, "", nil)), func(p *corev1.Pod) bool {
			return api.IsPodTerminal(p) || !containsAny(p.Spec.Containers[0].Image, words)
		})
	}
	if pods = running("ingress-nginx/controller"); len(pods) > 0 && slices.Equal(t.Classes, []string{"nginx"}) && len(t.Gateways) == 0 {
		return pods, true
	}
	return running(controllerWords...), false
}

func (t *trace) selectsAny(peer networkingv1.NetworkPolicyPeer, server *corev1.Pod, clients []*corev1.Pod) bool {
	return slices.ContainsFunc(clients, func(c *corev1.Pod) bool {
		return networkpolicy.Selects(peer, server, c, t.namespaceLabels(c.Namespace))
	})
}

// mayBeController reports whether the selectors of a peer can be meant for a controller that is not in the manifests.
func (t *trace) mayBeController(peer networkingv1.NetworkPolicyPeer, server *corev1.Pod) bool {
	words := slices.Concat(controllerWords, t.Classes)
	namespaces := []string{server.Namespace}
	if peer.NamespaceSelector != nil {
		namespaces = selectedNames(peer.NamespaceSelector)
	}
	// Controllers have a namespace of their own, or run in kube-system. The pods of a Gateway often run in its namespace.
	mayHost := func(name string) bool {
		return name == metav1.NamespaceSystem || slices.Contains(t.Gateways, name) || containsAny(name, words) || t.store.List(api.Pods, name, nil) == nil
	}
	if len(namespaces) > 0 && !slices.ContainsFunc(namespaces, mayHost) {
		return false
	}
	text := selectorText(peer.NamespaceSelector) + " " + selectorText(peer.PodSelector)
	namesProgram := peer.PodSelector != nil && slices.ContainsFunc(nameLabels, func(key string) bool { return peer.PodSelector.MatchLabels[key] != "" })
	if namesProgram && t.selectsAny(peer, server, api.Items[*corev1.Pod](t.store.List(api.Pods, "", nil))) {
		return false // It is meant for a program of the manifests.
	}
	return containsAny(text, words) || !containsAny(text, monitoringWords)
}

// selectedNames returns the namespaces to which a selector is limited by their names, or nil.
func selectedNames(s *metav1.LabelSelector) []string {
	if name := s.MatchLabels[corev1.LabelMetadataName]; name != "" {
		return []string{name}
	}
	for _, e := range s.MatchExpressions {
		if e.Key == corev1.LabelMetadataName && e.Operator == metav1.LabelSelectorOpIn {
			return e.Values
		}
	}
	return nil
}

func selectorText(s *metav1.LabelSelector) string {
	if s == nil || len(s.MatchLabels)+len(s.MatchExpressions) == 0 {
		return ""
	}
	return metav1.FormatLabelSelector(s)
}

func peerText(peer networkingv1.NetworkPolicyPeer, namespace string) string {
	if peer.IPBlock != nil {
		return "addresses in " + peer.IPBlock.CIDR
	}
	pods := "pods"
	if text := selectorText(peer.PodSelector); text != "" {
		pods += " with " + text
	}
	switch text := selectorText(peer.NamespaceSelector); {
	case peer.NamespaceSelector == nil:
		return pods + " in namespace " + namespace
	case text == "":
		return pods + " in any namespace"
	default:
		return pods + " in namespaces with " + text
	}
}
