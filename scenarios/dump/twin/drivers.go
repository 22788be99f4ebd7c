package twin

import (
	"cmp"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/cluster/volume"
)

const defaultClassAnnotation = "storageclass.kubernetes.io/is-default-class"

// migrate turns a volume of a plugin that was built in into one of its CSI driver. Only those are attached and detached in the twin.
func migrate(pv *corev1.PersistentVolume) {
	plugin := ""
	switch s := &pv.Spec; {
	case s.AWSElasticBlockStore != nil:
		plugin = "aws-ebs"
	case s.GCEPersistentDisk != nil:
		plugin = "gce-pd"
	case s.AzureDisk != nil:
		plugin = "azure-disk"
	case s.Cinder != nil:
		plugin = "cinder"
	case s.VsphereVolume != nil:
		plugin = "vsphere-volume"
	case s.PortworxVolume != nil:
		plugin = "portworx-volume"
	default:
		return
	}
	pv.Spec.PersistentVolumeSource = corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: volume.DriverFor("kubernetes.io/" + plugin), VolumeHandle: pv.Name}}
	pv.Annotations = api.Without(pv.Annotations, corev1.MountOptionAnnotation) // A CSI volume with it could not be updated.
	if pv.Annotations[claims.ProvisionedBy] != "" {
		pv.Annotations = api.With(api.Without(pv.Annotations, claims.MigratedTo), claims.ProvisionedBy, pv.Spec.CSI.Driver)
	}
}

// completeClasses assumes the StorageClasses that claims name, and the CSIDrivers of classes and volumes.
func (b *builder) completeClasses() {
	b.assumeClasses()
	attached := map[string]bool{} // by driver: whether it may have volumes that only one node can use
	for _, class := range all[*storagev1.StorageClass](b, api.StorageClasses) {
		if driver := volume.DriverFor(class.Provisioner); driver != "" {
			class.Provisioner, attached[driver] = driver, true
		}
	}
	seen := map[string]bool{}
	for _, pv := range all[*corev1.PersistentVolume](b, api.PersistentVolumes) {
		if csi := pv.Spec.CSI; csi != nil {
			attached[csi.Driver], seen[csi.Driver] = seen[csi.Driver] && attached[csi.Driver] || !isShared(pv.Spec.AccessModes), true
		}
	}
	b.CSIDrivers = api.SortedKeys(attached)
	for _, name := range b.CSIDrivers {
		if b.objects[api.CSIDrivers][name] == nil {
			attached[name] = attached[name] && !volume.TraitsOf(name).WithoutAttach
			driver := add(b, &storagev1.CSIDriver{ObjectMeta: metav1.ObjectMeta{Name: name},
				Spec: storagev1.CSIDriverSpec{AttachRequired: new(attached[name])}})
			if name != volume.DefaultDriver {
				b.note(assumedObjects, driver)
			}
		}
	}
	for _, claim := range all[*corev1.PersistentVolumeClaim](b, api.PersistentVolumeClaims) {
		if b.isStuck(claim) {
			claim.Spec.VolumeName = unavailableVolume
		}
	}
}

// isStuck reports whether the real provisioner has failed to make a volume for a claim. The simulated one would succeed.
func (b *builder) isStuck(claim *corev1.PersistentVolumeClaim) bool {
	asked := claim.Annotations[claims.Provisioner] != "" || claim.Annotations[claims.BetaProvisioner] != ""
	return claim.Status.Phase == corev1.ClaimPending && claim.Spec.VolumeName == "" && asked && b.overdue(&claim.CreationTimestamp)
}

func (b *builder) assumeClasses() {
	if b.complete(api.StorageClasses, "") {
		return
	}
	wanted := append(all[*corev1.PersistentVolumeClaim](b, api.PersistentVolumeClaims), b.laterClaims()...)
	for _, set := range all[*appsv1.StatefulSet](b, api.StatefulSets) {
		for i := range set.Spec.VolumeClaimTemplates {
			wanted = append(wanted, &set.Spec.VolumeClaimTemplates[i])
		}
	}
	class := func(name, provisioner string) *storagev1.StorageClass {
		return &storagev1.StorageClass{
			ObjectMeta: metav1.ObjectMeta{Name: name}, Provisioner: cmp.Or(provisioner, volume.DefaultDriver),
			VolumeBindingMode: new(storagev1.VolumeBindingWaitForFirstConsumer), AllowVolumeExpansion: new(true),
		}
	}
	for _, claim := range wanted {
		name, provisioner := claims.Class(claim), cmp.Or(claim.Annotations[claims.Provisioner], claim.Annotations[claims.BetaProvisioner])
		if name == "" || b.objects[api.StorageClasses][name] != nil {
			continue
		}
		if pv := get[*corev1.PersistentVolume](b, api.PersistentVolumes, "", claim.Spec.VolumeName); pv != nil && pv.Spec.CSI != nil {
			provisioner = pv.Spec.CSI.Driver
		} else if pv != nil && provisioner == "" {
			provisioner = claims.NoProvisioner
		}
		assume(b, class(name, provisioner))
	}
	// Most clusters have a default class. It is listed only if a claim depends on it.
	standard := get[*storagev1.StorageClass](b, api.StorageClasses, "", volume.DefaultClass)
	if standard == nil {
		standard = add(b, class(volume.DefaultClass, ""))
		if slices.ContainsFunc(wanted, func(c *corev1.PersistentVolumeClaim) bool { return !claims.HasClass(c) }) {
			b.note(assumedObjects, standard)
		}
	}
	standard.Annotations = api.With(standard.Annotations, defaultClassAnnotation, "true")
}
