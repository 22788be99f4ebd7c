// Package volume is the storage outside of the cluster that PersistentVolumes stand for: the disks of a cloud, as a CSI driver
// presents them.
//
// A real CSI driver comes with a controller and a part on every node. Beside the driver's controller run the sidecars of the
// Kubernetes CSI project, which translate between API objects and calls of the driver:
//
//	provisioner   external-provisioner: creates a disk and a PersistentVolume for a claim, and deletes both
//	attacher      external-attacher: attaches disks to nodes, as VolumeAttachments say
//	resizer       external-resizer: expands the disks of claims that ask for more
//
// They call the methods of [Disks], which take the time that a cloud takes. The driver is installed in every cluster, with the
// default StorageClass "standard", as managed clusters, kind and minikube have it. A disk belongs to a zone and can be
// attached to one node at a time.
//
// Further drivers behave alike. Those of the well-known clouds have the topology keys of the real ones; topology.go names their versions.
// drivers.go says which have volumes for several nodes.
package volume
