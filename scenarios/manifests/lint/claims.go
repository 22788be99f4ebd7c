package lint

import (
	"cmp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// losesData reports whether the deletion of a claim may delete data. That no pod mounts it here says nothing about the real cluster.
func (d *Change) losesData(claim *corev1.PersistentVolumeClaim) bool {
	if owner := api.ControllerOf(&claim.ObjectMeta); owner != nil && owner.Kind == api.Pods.Kind || d.isScratchOfHook(claim) {
		return false
	}
	latest := byRef(slices.Concat(d.Before, d.After))
	if v, isKnown := latest[refs.To(api.PersistentVolumes, claim.Spec.VolumeName)].(*corev1.PersistentVolume); isKnown && !refs.IsStub(v) {
		return cmp.Or(v.Spec.PersistentVolumeReclaimPolicy, corev1.PersistentVolumeReclaimRetain) != corev1.PersistentVolumeReclaimRetain
	}
	if name := claim.Spec.StorageClassName; name != nil && *name == "" { // Retain is the default for volumes that are made by hand.
		return refs.IsStub(claim)
	}
	class, isKnown := latest[refs.To(api.StorageClasses, claims.Class(claim))].(*storagev1.StorageClass)
	return !isKnown || api.Deref(class.ReclaimPolicy, "") != corev1.PersistentVolumeReclaimRetain
}

// Endangered returns the claims that may lose their data with a deleted unit. units has that unit for claims and namespaces.
func (d *Change) Endangered(units map[reports.Ref]reports.Ref) (all []Loss) {
	for _, claim := range ofType[*corev1.PersistentVolumeClaim](d.Before) {
		unit := cmp.Or(units[refs.Of(claim)], units[refs.To(api.Namespaces, claim.Namespace)])
		if unit.Name != "" && !d.Gone[refs.Of(claim)] && d.losesData(claim) {
			text := refs.Title(unit) + ", which may delete this claim and its data before the new owner has it"
			all = append(all, Loss{Object: refs.Of(claim), Others: []reports.Ref{unit}, Text: text})
		}
	}
	return all
}

// isScratchOfHook reports whether a claim is a hook that only Jobs use. Each deployment replaces those.
func (d *Change) isScratchOfHook(claim *corev1.PersistentVolumeClaim) bool {
	isClaim := func(v corev1.Volume) bool {
		return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == claim.Name
	}
	mounts := func(o api.Object) bool {
		return isLastingWorkload(o) && slices.ContainsFunc(api.PodSpecOf(o).Volumes, isClaim)
	}
	return claim.Annotations["helm.sh/hook"]+claim.Annotations["argocd.argoproj.io/hook"] != "" && !slices.ContainsFunc(d.Before, mounts)
}

func (d *Change) addClaimsOf(set *appsv1.StatefulSet) {
	policy := api.Deref(set.Spec.PersistentVolumeClaimRetentionPolicy, appsv1.StatefulSetPersistentVolumeClaimRetentionPolicy{})
	for _, claim := range set.Spec.VolumeClaimTemplates {
		claim.Namespace, claim.Name = set.Namespace, claim.Name+"-"+set.Name+"-0"
		d.Before = append(d.Before, &claim)
		if d.Gone[refs.Of(set)] && policy.WhenDeleted == appsv1.DeletePersistentVolumeClaimRetentionPolicyType {
			d.Gone[refs.Of(&claim)] = true
		}
	}
}

// setsOf returns the StatefulSets whose templates give a claim its name.
func (d *Change) setsOf(claim *corev1.PersistentVolumeClaim) (all []reports.Ref) {
	for _, o := range d.Before {
		set, isSet := o.(*appsv1.StatefulSet)
		isTemplate := func(t corev1.PersistentVolumeClaim) bool {
			return strings.TrimRight(claim.Name, "0123456789") == t.Name+"-"+set.Name+"-"
		}
		if isSet && set.Namespace == claim.Namespace && slices.ContainsFunc(set.Spec.VolumeClaimTemplates, isTemplate) {
			all = append(all, refs.Of(set))
		}
	}
	return all
}
