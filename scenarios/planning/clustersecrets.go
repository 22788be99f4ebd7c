package planning

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// clusterSecretSpec has fields of the External Secrets Operator's apis/externalsecrets/v1/clusterexternalsecret_types.go.
type clusterSecretSpec struct {
	ExternalSecretSpec json.RawMessage
	ExternalSecretName string
	Namespaces         []string
	NamespaceSelector  *metav1.LabelSelector
	NamespaceSelectors []*metav1.LabelSelector
}

// selects follows the operator's GetTargetNamespaces.
func (s *clusterSecretSpec) selects(namespace labels.Set) bool {
	matches := func(given *metav1.LabelSelector) bool {
		selector, err := metav1.LabelSelectorAsSelector(given)
		return err == nil && selector.Matches(namespace)
	}
	return slices.Contains(s.Namespaces, namespace[corev1.LabelMetadataName]) ||
		matches(s.NamespaceSelector) || slices.ContainsFunc(s.NamespaceSelectors, matches)
}

// namespaceLabels returns the namespaces that the manifests use, with the labels that these give them.
func namespaceLabels(all []kubectl.Manifest) map[string]labels.Set {
	found := map[string]labels.Set{}
	for _, m := range all {
		name := m.Object().GetNamespace()
		if m.Resource() == api.Namespaces {
			name = m.Object().GetName()
		}
		if name != "" && found[name] == nil {
			found[name] = labels.Set{corev1.LabelMetadataName: name}
		}
		if m.Resource() == api.Namespaces {
			maps.Copy(found[name], m.Object().GetLabels())
		}
	}
	return found
}

// externalSecretsOf returns the ExternalSecrets that the operator would create for a ClusterExternalSecret, in the namespaces of the
// manifests. Other objects, and malformed ones, have none.
func externalSecretsOf(m kubectl.Manifest, all []kubectl.Manifest) (created []kubectl.Manifest) {
	if addons.Of(m.Resource()) != addons.ExternalSecrets || m.Resource().Kind != "ClusterExternalSecret" {
		return nil
	}
	var spec clusterSecretSpec
	data, err := json.Marshal(m.Object().(*api.Custom).Fields["spec"])
	if err != nil || json.Unmarshal(data, &spec) != nil {
		return nil
	}
	data, _ = json.Marshal(map[string]any{ // Its parts come from JSON.
		"apiVersion": m.Resource().APIVersion(), "kind": "ExternalSecret", "spec": spec.ExternalSecretSpec,
		"metadata": map[string]string{"name": cmp.Or(spec.ExternalSecretName, m.Object().GetName())},
	})
	namespaces := namespaceLabels(all)
	for _, name := range api.SortedKeys(namespaces) {
		if spec.selects(namespaces[name]) {
			parsed, _ := kubectl.ParseManifests("-", data, name, false, kubectl.Files{Assumed: func(*addons.Kind) {}}) // Any spec is valid.
			created = append(created, parsed...)
		}
	}
	return created
}
