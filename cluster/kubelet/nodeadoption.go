package kubelet

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// takeOver updates the labels and resources of an existing node.
func (n *nodeKeeper) takeOver() {
	k := n.kubelet
	k.client.Start(&api.Request{Verb: api.VerbGet, Resource: api.Nodes, Name: k.config.NodeName}, func(r *api.Response, err error) {
		if err != nil {
			n.register()
			return
		}
		node := r.Object.(*corev1.Node)
		initial, _ := k.initialNode()
		body := n.adoption(node, initial)
		if body == nil {
			n.done()
			return
		}
		k.client.Start(&api.Request{Verb: api.VerbPatch, Resource: api.Nodes, Subresource: "status", Name: node.Name, Patch: body}, func(_ *api.Response, err error) {
			if err != nil {
				n.register()
				return
			}
			n.done()
		})
	})
}

// defaultLabels are the labels that a kubelet corrects on an existing node.
var defaultLabels = []string{
	corev1.LabelHostname, corev1.LabelTopologyZone, corev1.LabelTopologyRegion, corev1.LabelFailureDomainBetaZone,
	corev1.LabelFailureDomainBetaRegion, corev1.LabelInstanceTypeStable, corev1.LabelInstanceType, corev1.LabelOSStable,
	corev1.LabelArchStable, "beta.kubernetes.io/os", "beta.kubernetes.io/arch",
}

// adoption returns the patch that sets the labels, annotations and resources of this kubelet on an existing node, or nil if there
// is nothing to change.
func (n *nodeKeeper) adoption(node, initial *corev1.Node) *api.PatchBody {
	labels, annotations := node.Labels, node.Annotations
	for _, l := range defaultLabels {
		if v, has := initial.Labels[l]; has && labels[l] != v {
			labels = api.With(labels, l, v)
		}
	}
	if annotations[annotationAttach] != "true" {
		annotations = api.With(annotations, annotationAttach, "true")
	}
	sameResources := equalResources(node.Status.Capacity, n.adoptResources(node.Status.Capacity))
	if sameResources && len(labels) == len(node.Labels) && api.MatchesSet(initialDefaults(initial), node.Labels) && len(annotations) == len(node.Annotations) {
		return nil
	}
	wanted := initialDefaults(initial)
	return &api.PatchBody{Type: types.StrategicMergePatchType, SizeBytes: 60 + 60*len(wanted), Apply: func(o api.Object) (api.Object, error) {
		next := api.Shallow(o.(*corev1.Node))
		for _, l := range defaultLabels {
			if v, has := wanted[l]; has {
				next.Labels = api.With(next.Labels, l, v)
			}
		}
		next.Annotations = api.With(next.Annotations, annotationAttach, "true")
		if !sameResources {
			next.Status.Capacity, next.Status.Allocatable = n.adoptResources(next.Status.Capacity), n.adoptResources(next.Status.Allocatable)
		}
		return next, nil
	}}
}

func initialDefaults(initial *corev1.Node) map[string]string {
	out := map[string]string{}
	for _, l := range defaultLabels {
		if v, has := initial.Labels[l]; has {
			out[l] = v
		}
	}
	return out
}
