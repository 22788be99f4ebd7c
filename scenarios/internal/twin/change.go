package twin

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Changed returns Objects with a change. A pod that is taken off its node is left out if a simulated controller replaces it. Otherwise
// it is there without a node, for the scheduler.
func (m *Model) Changed(c Change) []api.Object {
	return slices.DeleteFunc(slices.Clone(m.Objects), func(o api.Object) bool {
		switch o := o.(type) {
		case *corev1.Node:
			return slices.Contains(c.WithoutNodes, o.Name)
		case *corev1.Pod:
			owner := api.ControllerOf(&o.ObjectMeta)
			return slices.Contains(c.WithoutNodes, o.Spec.NodeName) || c.PlaceAfresh && owner != nil && owner.Kind != api.DaemonSets.Kind && owner.Kind != api.Nodes.Kind
		}
		return false
	})
}
