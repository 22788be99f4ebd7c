package needs

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// Drivers for the claims that the default driver refuses, because several nodes use them.
const (
	sharedFilesDriver   = "nfs.csi.k8s.io"
	sharedDevicesDriver = "driver.longhorn.io"
)

// addStorage adds the volume that a claim names, or else its class.
func (l *List) addStorage(user api.Object, claim *corev1.PersistentVolumeClaim) {
	if claim.Spec.VolumeName != "" {
		need(l, user, volumeFor(claim))
		return
	}
	class := need(l, user, &storagev1.StorageClass{
		ObjectMeta: named(claims.Class(claim)), Provisioner: volume.DefaultDriver,
		VolumeBindingMode: new(storagev1.VolumeBindingWaitForFirstConsumer), AllowVolumeExpansion: new(true),
	})
	modes := claim.Spec.AccessModes
	switch {
	case class.Name == "local-path" && slices.Equal(modes, []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}):
		class.Provisioner = "rancher.io/local-path" // k3s has this class.
	case !slices.Contains(modes, corev1.ReadWriteMany) && !slices.Contains(modes, corev1.ReadOnlyMany):
	case api.Deref(claim.Spec.VolumeMode, "") == corev1.PersistentVolumeBlock:
		class.Provisioner = sharedDevicesDriver
	case class.Provisioner == volume.DefaultDriver:
		class.Provisioner = sharedFilesDriver
	}
}

// volumeFor returns a volume that suits the claim that names it, and that all nodes can use.
func volumeFor(claim *corev1.PersistentVolumeClaim) *corev1.PersistentVolume {
	spec := &claim.Spec
	var reservation *corev1.ObjectReference
	if claim.Namespace != "" { // Otherwise it is a template.
		reservation = &corev1.ObjectReference{Namespace: claim.Namespace, Name: claim.Name}
	}
	return &corev1.PersistentVolume{ObjectMeta: named(spec.VolumeName), Spec: corev1.PersistentVolumeSpec{
		AccessModes: spec.AccessModes, Capacity: spec.Resources.Requests, StorageClassName: claims.Class(claim),
		VolumeMode: spec.VolumeMode, ClaimRef: reservation,
		PersistentVolumeSource: corev1.PersistentVolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/assumed/" + spec.VolumeName}},
	}}
}

// VolumeOf returns the need for a volume that is reserved for a claim, and that is large enough if the claim grows.
func VolumeOf(claim *corev1.PersistentVolumeClaim) *Need {
	named := claim.DeepCopy()
	named.Spec.VolumeName = claim.Namespace + "." + claim.Name
	named.Spec.Resources.Requests = api.Quantities("storage", "1Pi")
	return &Need{Object: volumeFor(named), Users: []reports.Ref{refs.Of(claim)}}
}

// addClaims adds the claims of a pod's volumes, and what the claims of its ephemeral volumes need.
func (l *List) addClaims(user api.Object, spec *corev1.PodSpec) {
	for i := range spec.Volumes {
		switch v := &spec.Volumes[i]; {
		case isReplaced(user, v):
		case v.PersistentVolumeClaim != nil:
			l.addClaim(user, v.PersistentVolumeClaim.ClaimName, isDevice(spec, v))
		case v.Ephemeral != nil && v.Ephemeral.VolumeClaimTemplate != nil:
			l.addStorage(user, &corev1.PersistentVolumeClaim{Spec: v.Ephemeral.VolumeClaimTemplate.Spec})
		}
	}
}

// isReplaced reports whether a StatefulSet puts a claim of its own in place of a volume.
func isReplaced(user api.Object, v *corev1.Volume) bool {
	set, ok := user.(*appsv1.StatefulSet)
	return ok && slices.ContainsFunc(set.Spec.VolumeClaimTemplates, func(c corev1.PersistentVolumeClaim) bool { return c.Name == v.Name })
}

func isDevice(spec *corev1.PodSpec, v *corev1.Volume) bool {
	return slices.ContainsFunc(slices.Concat(spec.InitContainers, spec.Containers), func(c corev1.Container) bool {
		return slices.ContainsFunc(c.VolumeDevices, func(d corev1.VolumeDevice) bool { return d.Name == v.Name })
	})
}

// addClaim adds a claim. One that several pods mount gets a volume for several nodes, which the default driver does not provision.
func (l *List) addClaim(user api.Object, name string, isDevice bool) {
	claim := need(l, user, &corev1.PersistentVolumeClaim{ObjectMeta: beside(user, name), Spec: corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		Resources:   corev1.VolumeResourceRequirements{Requests: api.Quantities("storage", "1Gi")},
	}})
	n, spec := l.byRef[refs.Of(claim)], &claim.Spec
	if n == nil {
		return
	}
	if isDevice {
		spec.VolumeMode = new(corev1.PersistentVolumeBlock)
	}
	replicas, _ := api.ReplicasOf(user)
	if l.sharesClaims || len(n.Users) > 1 || replicas.Desired > 1 || api.ResourceOf(user) == api.DaemonSets {
		spec.AccessModes[0] = corev1.ReadWriteMany
		spec.StorageClassName, spec.VolumeName = new(""), claim.Namespace+"."+claim.Name
		n.Volume = volumeFor(claim)
	}
}
