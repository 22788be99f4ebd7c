// Package provisioner is the CSI sidecar external-provisioner: for a claim that names its driver it creates a disk and a
// PersistentVolume, and it deletes both when the claim is gone and the volume's reclaim policy is Delete.
//
// The persistentvolume-binder-controller marks the claims with an annotation, and binds the new volume to the claim. Of a class
// that waits for the first consumer, a claim also needs the node that the scheduler has chosen: the disk is created in its zone.
//
// A claim's VolumeAttributesClass must exist and name the driver. The volume gets its name, and its parameters have no effect.
//
// Names, annotations, finalizers and Events are those of external-provisioner v6 and of
// sig-storage-lib-external-provisioner v13. Not modelled: snapshots and clones as data sources, and CSIStorageCapacity.
package provisioner
