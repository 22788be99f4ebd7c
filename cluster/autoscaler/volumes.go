package autoscaler

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api/claims"
)

// addAvailableVolumes restricts a pod to the nodes that can reach one of the existing volumes to which a claim could be bound.
func (s *State) addAvailableVolumes(p *Pod, claim *corev1.PersistentVolumeClaim) {
	var choices []corev1.NodeSelectorTerm
	search := claims.Search{Claim: claim}
	for _, o := range s.volumes.List("", nil) {
		v := o.(*corev1.PersistentVolume)
		if found, _ := search.Find([]*corev1.PersistentVolume{v}); found == nil || !claims.HasAccessModes(v, claim) { // An invalid selector finds none.
			continue
		}
		if v.Spec.NodeAffinity == nil || v.Spec.NodeAffinity.Required == nil {
			return
		}
		choices = append(choices, v.Spec.NodeAffinity.Required.NodeSelectorTerms...)
	}
	if len(choices) == 0 {
		p.impossible = "node(s) didn't find available persistent volumes to bind"
		return
	}
	p.volumes = append(p.volumes, anyOf(choices...))
}
