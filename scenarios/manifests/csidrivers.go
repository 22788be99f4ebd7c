package manifests

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/reports"
	references "github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// LongestDriverName is the greatest length that the API allows for the name of a CSI driver.
const LongestDriverName = 63

// AssumeDrivers adds the well-known CSI drivers that the objects need to a cluster, and returns a note for each. An existing cluster
// only gets those of stubs: its dump shows what it has.
func AssumeDrivers(t *cluster.Topology, objects []kubectl.Manifest) (notes []reports.Note) {
	if t.Existing != nil {
		objects = slices.DeleteFunc(slices.Clone(objects), func(m kubectl.Manifest) bool {
			return !references.IsStub(m.Object()) && len(ClassesOf(m.Object())) == 0
		})
	}
	for _, name := range neededDrivers(objects) {
		isInstalled := name == volume.DefaultDriver && t.Existing == nil || slices.Contains(t.CSIDrivers, name)
		if volume.TraitsOf(name).Known && len(name) <= LongestDriverName && !isInstalled {
			t.CSIDrivers = append(slices.Clip(t.CSIDrivers), name)
			notes = append(notes, reports.Note{
				Kind: reports.Assumed, Code: "driver-assumed", Subject: name,
				Message: "the driver " + name + " is assumed to be installed, and the parameters of its classes and volumes to be valid",
			})
		}
	}
	for _, m := range objects {
		if d, ok := m.Object().(*storagev1.CSIDriver); ok && slices.Contains(t.CSIDrivers, d.Name) {
			if t.AppliedCSIDrivers == nil {
				t.AppliedCSIDrivers = map[string]bool{}
			}
			t.AppliedCSIDrivers[d.Name] = api.Deref(d.Spec.AttachRequired, true)
		}
	}
	return notes
}

// neededDrivers returns the drivers of volumes, and of the classes that claims use.
func neededDrivers(objects []kubectl.Manifest) (names []string) {
	used := map[string]bool{}
	for _, m := range objects {
		for _, class := range ClassesOf(m.Object()) {
			used[class] = true
		}
	}
	for _, m := range objects {
		switch o := m.Object().(type) {
		case *storagev1.StorageClass:
			if used[o.Name] || used[""] && o.Annotations["storageclass.kubernetes.io/is-default-class"] == "true" {
				names = append(names, volume.DriverFor(o.Provisioner))
			}
		case *corev1.PersistentVolume:
			if o.Spec.CSI != nil {
				names = append(names, o.Spec.CSI.Driver)
			}
		}
	}
	return names
}

// ClassesOf returns the classes of a claim, or of the claims that are created for a workload.
func ClassesOf(o api.Object) (names []string) {
	switch o := o.(type) {
	case *corev1.PersistentVolumeClaim:
		return []string{claims.Class(o)}
	case *appsv1.StatefulSet:
		for i := range o.Spec.VolumeClaimTemplates {
			names = append(names, claims.Class(&o.Spec.VolumeClaimTemplates[i]))
		}
	}
	if spec := api.PodSpecOf(o); spec != nil {
		for i := range spec.Volumes {
			if e := spec.Volumes[i].Ephemeral; e != nil && e.VolumeClaimTemplate != nil {
				names = append(names, api.Deref(e.VolumeClaimTemplate.Spec.StorageClassName, ""))
			}
		}
	}
	return names
}
