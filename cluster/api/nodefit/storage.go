package nodefit

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
)

// storage is what a pod's claims require of a node.
type storage struct {
	// bound is for the claims that have a volume, and future for the others.
	bound, future []reach
	// missing and unbindable keep the pod off all nodes.
	missing, unbindable Obstacle
}

// reach has the nodes that can use a claim, and the obstacle of all others.
type reach struct {
	terms    []corev1.NodeSelectorTerm
	nodes    Selector
	obstacle Obstacle
}

func newReach(rule Rule, claim *corev1.PersistentVolumeClaim, choices []corev1.NodeSelectorTerm) reach {
	return reach{choices, AnyOf(choices...), Obstacle{rule, api.KeyOf(claim), "node(s) didn't match PersistentVolume's node affinity"}}
}

func unreached(all []reach, n *corev1.Node) Obstacle {
	for i := range all {
		if !all[i].nodes.Matches(n) {
			return all[i].obstacle
		}
	}
	return Obstacle{}
}

// AddClaim limits the nodes that suit the pod by a claim that is yet to be created.
func (p *Pod) AddClaim(objects Objects, claim *corev1.PersistentVolumeClaim) {
	p.storage.add(objects, claim)
}

// VolumeTerms returns, for each claim that only some nodes can use, the terms of which they match one.
func (p *Pod) VolumeTerms() (all [][]corev1.NodeSelectorTerm) {
	for _, r := range slices.Concat(p.storage.bound, p.storage.future) {
		all = append(all, r.terms)
	}
	return all
}

func (s *storage) addClaimsOf(objects Objects, pod *corev1.Pod) {
	for i := range pod.Spec.Volumes {
		name, _ := api.ClaimOf(pod, &pod.Spec.Volumes[i])
		if name == "" {
			continue
		}
		key := api.Key(pod.Namespace, name)
		if claim, exists := objects.Get(api.PersistentVolumeClaims, key); exists {
			s.add(objects, claim.(*corev1.PersistentVolumeClaim))
		} else {
			s.missing = cmp.Or(s.missing, Obstacle{Claim, key, fmt.Sprintf("persistentvolumeclaim %q not found", name)})
		}
	}
}

func (s *storage) add(objects Objects, claim *corev1.PersistentVolumeClaim) {
	volume, bound := objects.Get(api.PersistentVolumes, claim.Spec.VolumeName)
	if !bound {
		s.addUnbound(objects, claim)
	} else if required := nodesOf(volume.(*corev1.PersistentVolume)); required != nil {
		s.bound = append(s.bound, newReach(Volume, claim, required.NodeSelectorTerms))
	}
}

// nodesOf returns nil for a volume that all nodes reach.
func nodesOf(v *corev1.PersistentVolume) *corev1.NodeSelector {
	return api.Deref(v.Spec.NodeAffinity, corev1.VolumeNodeAffinity{}).Required
}

func (s *storage) addUnbound(objects Objects, claim *corev1.PersistentVolumeClaim) {
	o, _ := objects.Get(api.StorageClasses, api.Deref(claim.Spec.StorageClassName, ""))
	class, exists := o.(*storagev1.StorageClass)
	waits := exists && api.Deref(class.VolumeBindingMode, "") == storagev1.VolumeBindingWaitForFirstConsumer
	if !waits {
		s.unbindable = Obstacle{Claim, api.KeyOf(claim), "pod has unbound immediate PersistentVolumeClaims"}
	}
	switch {
	case waits && class.Provisioner == "kubernetes.io/no-provisioner":
		s.addAvailable(objects, claim)
	case exists && len(class.AllowedTopologies) > 0:
		s.future = append(s.future, newReach(NewVolume, claim, AllowedBy(class)))
	}
}

// AllowedBy returns the allowed topologies of a class as the terms of a node selector.
func AllowedBy(class *storagev1.StorageClass) []corev1.NodeSelectorTerm {
	choices := make([]corev1.NodeSelectorTerm, len(class.AllowedTopologies))
	for i, allowed := range class.AllowedTopologies {
		for _, e := range allowed.MatchLabelExpressions {
			in := corev1.NodeSelectorRequirement{Key: e.Key, Operator: corev1.NodeSelectorOpIn, Values: e.Values}
			choices[i].MatchExpressions = append(choices[i].MatchExpressions, in)
		}
	}
	return choices
}

// addAvailable requires a node that reaches one of the existing volumes to which a claim could be bound.
func (s *storage) addAvailable(objects Objects, claim *corev1.PersistentVolumeClaim) {
	var choices []corev1.NodeSelectorTerm
	search := claims.Search{Claim: claim}
	for _, o := range objects.List(api.PersistentVolumes, "", nil) {
		v := o.(*corev1.PersistentVolume)
		found, _ := search.Find([]*corev1.PersistentVolume{v}) // An invalid selector finds none.
		if found == nil || !claims.HasAccessModes(v, claim) {
			continue
		}
		if nodesOf(v) == nil {
			return
		}
		choices = append(choices, nodesOf(v).NodeSelectorTerms...)
	}
	if len(choices) == 0 {
		s.unbindable = Obstacle{Claim, api.KeyOf(claim), "node(s) didn't find available persistent volumes to bind"}
		return
	}
	s.future = append(s.future, newReach(NewVolume, claim, choices))
}
