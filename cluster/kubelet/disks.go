package kubelet

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/volume"
)

// deviceMountTime is how long the CSI driver takes to mount a disk on the node. Assumed.
const deviceMountTime = 500 * time.Millisecond

// disks are the volumes that the attach-detach controller attaches to the node. The kubelet lists them in the node's status
// from before it mounts them until they are unmounted, which keeps the controller from detaching them.
type disks struct {
	kubelet *Kubelet
	users   map[corev1.UniqueVolumeName]map[types.UID]bool // the pods that use a volume
	csiNode types.UID                                      // the node whose CSINode was created
	// awaited are the syncs that wait for a change of the node's volumes.
	awaited []*mounting
}

func newDisks(k *Kubelet) disks {
	return disks{kubelet: k, users: map[corev1.UniqueVolumeName]map[types.UID]bool{}}
}

// inUse lists the volumes for the node's status.
func (d *disks) inUse() []corev1.UniqueVolumeName { return api.SortedKeys(d.users) }

// use lists a volume in the node's status with its next update, which takes up to ten seconds.
func (d *disks) use(volume corev1.UniqueVolumeName, pod types.UID) {
	if d.users[volume] == nil {
		d.users[volume] = map[types.UID]bool{}
		d.kubelet.node.changed()
	}
	d.users[volume][pod] = true
}

// release takes the volumes of a pod that has ended off the list.
func (d *disks) release(pod types.UID) {
	for _, volume := range d.inUse() {
		delete(d.users[volume], pod)
		if len(d.users[volume]) == 0 {
			delete(d.users, volume)
			d.kubelet.node.changed()
		}
	}
}

// isAttached reports whether the controller has attached a volume that the node's status lists as in use.
func (d *disks) isAttached(volume corev1.UniqueVolumeName) bool {
	o, ok := d.kubelet.informers.node.Get("", d.kubelet.config.NodeName)
	if !ok {
		return false
	}
	status := &o.(*corev1.Node).Status
	return slices.Contains(status.VolumesInUse, volume) &&
		slices.ContainsFunc(status.VolumesAttached, func(a corev1.AttachedVolume) bool { return a.Name == volume })
}

// resolve finds the volume of a claim. It answers with the volume, or with a complaint.
func (d *disks) resolve(namespace, claim string, done func(found *corev1.PersistentVolume, complaint string)) {
	ref := reference{resource: api.PersistentVolumeClaims, name: claim}
	d.kubelet.objects.get(namespace, ref, func(o api.Object, err error) {
		if complaint := ref.complaint(namespace, o, err); complaint != "" {
			done(nil, complaint)
			return
		}
		name := o.(*corev1.PersistentVolumeClaim).Spec.VolumeName
		d.kubelet.objects.get("", reference{resource: api.PersistentVolumes, name: name}, func(o api.Object, err error) {
			if err != nil {
				done(nil, fmt.Sprintf("error processing PVC %s/%s: failed to fetch PV %s from API server: %v", namespace, claim, name, err))
				return
			}
			done(o.(*corev1.PersistentVolume), "")
		})
	})
}

// csiVolume returns the name of a CSI driver's volume, attached or not, or "".
func (a *mountAttempt) csiVolume() corev1.UniqueVolumeName { return cmp.Or(a.disk, a.share) }

// mustAttach reports whether a volume is attached to the node before it is mounted.
func (d *disks) mustAttach(source *corev1.CSIPersistentVolumeSource) bool {
	return !slices.ContainsFunc(d.kubelet.config.Disks, func(d *volume.Disks) bool { return d.Driver == source.Driver && d.WithoutAttach })
}

// onNode is what a driver says of itself in the node's CSINode. On a node like an existing one, it has the same limit and topology.
func (d *disks) onNode(disks *volume.Disks, node string) storagev1.CSINodeDriver {
	if like := d.kubelet.config.Like; like != nil {
		for _, driver := range like.Drivers {
			if driver.Name == disks.Driver {
				driver.NodeID = node
				return driver
			}
		}
	}
	return disks.OnNode(node)
}

// migratedPlugins are the built-in volume plugins whose volumes CSI drivers handle, as a CSINode lists them.
var migratedPlugins = strings.Join([]string{
	"kubernetes.io/aws-ebs", "kubernetes.io/azure-disk", "kubernetes.io/azure-file", "kubernetes.io/cinder", "kubernetes.io/gce-pd",
	"kubernetes.io/portworx-volume", "kubernetes.io/vsphere-volume",
}, ",")

// register creates the node's CSINode with the CSI drivers that run there. Upstream creates it first and adds each driver when that
// has started; without a driver it isn't created here.
func (d *disks) register(node *corev1.Node) {
	if len(d.kubelet.config.Disks) == 0 || d.csiNode == node.UID {
		return
	}
	d.csiNode = node.UID
	var drivers []storagev1.CSINodeDriver
	for _, disks := range d.kubelet.config.Disks {
		drivers = append(drivers, d.onNode(disks, node.Name))
	}
	csiNode := &storagev1.CSINode{
		ObjectMeta: metav1.ObjectMeta{
			Name: node.Name, Annotations: map[string]string{"storage.alpha.kubernetes.io/migrated-plugins": migratedPlugins},
			OwnerReferences: []metav1.OwnerReference{{APIVersion: "v1", Kind: "Node", Name: node.Name, UID: node.UID}},
		},
		Spec: storagev1.CSINodeSpec{Drivers: drivers},
	}
	d.kubelet.client.Start(&api.Request{Verb: api.VerbCreate, Resource: api.CSINodes, Name: node.Name, Object: csiNode}, func(_ *api.Response, err error) {
		switch {
		case apierrors.IsAlreadyExists(err):
			d.replaceStale(node)
		case err != nil:
			d.csiNode = "" // Tried again when the node changes.
		}
	})
}

// csiNodeRetry is after how long upstream tries again to create a CSINode (initBackoff in pkg/volume/csi/csi_plugin.go).
const csiNodeRetry = 30 * time.Millisecond

// replaceStale creates the CSINode anew if there is one that belongs to an earlier Node with this name: the garbage collector would delete
// that. See ensureNodeOwnsCSINode in pkg/volume/csi/nodeinfomanager.
func (d *disks) replaceStale(node *corev1.Node) {
	k := d.kubelet
	again := func() {
		d.csiNode = ""
		k.process.For(registration).After(csiNodeRetry, func() { d.register(node) })
	}
	k.client.Start(&api.Request{Verb: api.VerbGet, Resource: api.CSINodes, Name: node.Name}, func(r *api.Response, err error) {
		if err != nil {
			d.csiNode = "" // Tried again when the node changes.
			return
		}
		isOwner := func(owner metav1.OwnerReference) bool { return owner.UID == node.UID }
		if slices.ContainsFunc(r.Object.GetOwnerReferences(), isOwner) {
			return
		}
		k.client.Start(&api.Request{Verb: api.VerbDelete, Resource: api.CSINodes, Name: node.Name}, func(*api.Response, error) { again() })
	})
}

// expandTime is how long the CSI driver takes to expand a mounted file system. Assumed.
const expandTime = 500 * time.Millisecond

// expand grows the file systems of a running pod's volumes whose disks have grown. Upstream too reads the claims at each sync of a
// pod.
func (d *disks) expand(w *worker) {
	for i := range w.pod.Spec.Volumes {
		v := &w.pod.Spec.Volumes[i]
		if a := w.volumes.attempts[v.Name]; a == nil || a.csiVolume() == "" {
			continue
		}
		name, _ := api.ClaimOf(w.pod, v)
		d.kubelet.objects.get(w.pod.Namespace, reference{resource: api.PersistentVolumeClaims, name: name}, func(o api.Object, err error) {
			claim, ok := o.(*corev1.PersistentVolumeClaim)
			if err != nil || !ok || claim.Status.AllocatedResourceStatuses[corev1.ResourceStorage] != corev1.PersistentVolumeClaimNodeResizePending {
				return
			}
			d.kubelet.process.For(mountingWait).After(expandTime, func() { d.expanded(w, claim) })
		})
	}
}

// claimPatchBytes is the length of a patch of a claim's status, about.
const claimPatchBytes = 200

func isOfResize(c corev1.PersistentVolumeClaimCondition) bool {
	return c.Type != corev1.PersistentVolumeClaimUnused
}

// expanded writes the volume's new size to its claim.
func (d *disks) expanded(w *worker, claim *corev1.PersistentVolumeClaim) {
	k := d.kubelet
	k.objects.get("", reference{resource: api.PersistentVolumes, name: claim.Spec.VolumeName}, func(o api.Object, err error) {
		if err != nil {
			return // The next sync of the pod tries again.
		}
		size := o.(*corev1.PersistentVolume).Spec.Capacity[corev1.ResourceStorage]
		body := &api.PatchBody{Type: types.StrategicMergePatchType, SizeBytes: claimPatchBytes, Apply: func(old api.Object) (api.Object, error) {
			next := api.Shallow(old.(*corev1.PersistentVolumeClaim))
			next.Status.Capacity = corev1.ResourceList{corev1.ResourceStorage: size}
			next.Status.AllocatedResourceStatuses = nil
			next.Status.Conditions = slices.DeleteFunc(slices.Clone(next.Status.Conditions), isOfResize)
			return next, nil
		}}
		r := &api.Request{Verb: api.VerbPatch, Resource: api.PersistentVolumeClaims, Subresource: "status", Namespace: claim.Namespace, Name: claim.Name, Patch: body}
		k.client.Start(r, func(_ *api.Response, err error) {
			if err != nil {
				return
			}
			message := fmt.Sprintf("MountVolume.NodeExpandVolume succeeded for volume %q %s", claim.Spec.VolumeName, k.config.NodeName)
			k.event(w.pod, corev1.EventTypeNormal, "FileSystemResizeSuccessful", message)
			k.record(claim, corev1.EventTypeNormal, "FileSystemResizeSuccessful", message)
		})
	})
}

// MountOf returns the innermost mount that a file lies in, nil if it lies in the container's own file system.
func MountOf(c *corev1.Container, file string) *corev1.VolumeMount {
	var innermost *corev1.VolumeMount
	for i := range c.VolumeMounts {
		m := &c.VolumeMounts[i]
		if strings.HasPrefix(file+"/", strings.TrimSuffix(path.Clean(m.MountPath), "/")+"/") && (innermost == nil || len(m.MountPath) > len(innermost.MountPath)) {
			innermost = m
		}
	}
	return innermost
}
