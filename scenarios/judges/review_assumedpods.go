package judges

import (
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/coredns"
)

// assumedPods returns the matching pods that a real cluster would have and this one does not run. Their spec is nil if it is not known.
func (s *selectors) assumedPods(namespace string, selector labels.Selector) []candidate {
	if selector.Empty() {
		return nil
	}
	all := s.monitoringPods(namespace)
	if namespace == metav1.NamespaceSystem {
		all = append(all, s.systemPods()...)
	}
	return slices.DeleteFunc(all, func(c candidate) bool { return !selector.Matches(labels.Set(c.labels)) })
}

// systemPods are those of kubeadm's add-ons (cmd/kubeadm/app/phases/addons). A dump that covers kube-system shows which ones there are.
func (s *selectors) systemPods() []candidate {
	t := s.running.Topology()
	if t.Existing != nil && len(s.store.List(api.DaemonSets, metav1.NamespaceSystem, nil)) > 0 {
		return nil
	}
	proxy := &appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceSystem, Name: "kube-proxy"}}
	all := []candidate{{proxy, map[string]string{"k8s-app": "kube-proxy"}, &corev1.PodSpec{}}}
	if !t.Traffic.Enabled { // Otherwise CoreDNS runs, or the scenario has disabled it.
		d := coredns.Deployment()
		all = append(all, candidate{d, d.Spec.Template.Labels, &d.Spec.Template.Spec})
	}
	return all
}

// monitoringLabels has for each workload of the Prometheus Operator the name of its application, followed by the keys of the labels that
// have the object's name. See the functions makeSelectorLabels of the operator.
var monitoringLabels = map[string][]string{
	"Prometheus":      {"prometheus", "prometheus", "operator.prometheus.io/name"},
	"PrometheusAgent": {"prometheus-agent", "operator.prometheus.io/name"},
	"Alertmanager":    {"alertmanager", "alertmanager"},
	"ThanosRuler":     {"thanos-ruler", "thanos-ruler"},
}

// monitoringPods are those that the Prometheus Operator would start.
func (s *selectors) monitoringPods(namespace string) (all []candidate) {
	for _, r := range s.store.Resources() {
		words := monitoringLabels[r.Kind]
		if words == nil || !addons.Find(r.Group, r.Kind).StartsPods() || s.isHandled(r) {
			continue
		}
		for _, o := range s.store.List(r, namespace, nil) {
			set := map[string]string{}
			own, _, _ := unstructured.NestedStringMap(o.(*api.Custom).Fields, "spec", "podMetadata", "labels")
			maps.Copy(set, own)
			set["app.kubernetes.io/name"], set["app.kubernetes.io/instance"], set["app.kubernetes.io/managed-by"] = words[0], o.GetName(), "prometheus-operator"
			for _, key := range words[1:] {
				set[key] = o.GetName()
			}
			all = append(all, candidate{object: o, labels: set})
		}
	}
	return all
}
