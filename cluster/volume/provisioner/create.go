package provisioner

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/sim"
)

// syncClaim creates a volume for a claim that waits for this provisioner.
func (c *Controller) syncClaim(t *sim.Task, key string) error {
	o, ok := c.claims.Get(api.SplitKey(key))
	if !ok {
		return nil
	}
	claim := o.(*corev1.PersistentVolumeClaim)
	class := c.class(claims.Class(claim))
	if !c.isMine(claim, class) {
		return nil
	}
	name := "pvc-" + string(claim.UID)
	if _, exists := c.volumes.Get("", name); exists {
		return nil
	}
	node, err := c.nodeFor(t, claim, class)
	if err != nil {
		return err
	}
	if node == nil || node.Labels[volume.TopologyKey] == "" && c.disks.Reach == volume.InZone {
		return nil // The scheduler chooses another node.
	}
	c.recorder.Eventf(claim, corev1.EventTypeNormal, "Provisioning", "External provisioner is provisioning volume for claim %q", key)
	if why := c.disks.Refusal(&claim.Spec); why != "" {
		c.recorder.Event(claim, corev1.EventTypeWarning, "ProvisioningFailed", why)
		c.claimQueue.AddAfter(key, lastRetry)
		return nil
	}
	if err := c.checkAttributes(t, claim); err != nil {
		c.recorder.Event(claim, corev1.EventTypeWarning, "ProvisioningFailed", err.Error())
		return err
	}
	size := claim.Spec.Resources.Requests[corev1.ResourceStorage]
	disk, err := c.disks.Create(t, c.env.Process, name, size.Value(), node.Labels[volume.TopologyKey])
	if err != nil {
		c.recorder.Event(claim, corev1.EventTypeWarning, "ProvisioningFailed", err.Error())
		return err
	}
	pv := c.persistentVolume(name, claim, class, disk)
	if disk.Zone != node.Labels[volume.TopologyKey] { // An earlier try has created the disk elsewhere.
		node = &corev1.Node{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{volume.TopologyKey: disk.Zone}}}
	}
	pv.Spec.NodeAffinity = c.disks.AffinityFor(node, class.AllowedTopologies)
	_, err = client.Create(t, c.client, api.PersistentVolumes, pv)
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return err // The next try finds the disk by its name.
	}
	c.recorder.Eventf(claim, corev1.EventTypeNormal, "ProvisioningSucceeded", "Successfully provisioned volume %s", name)
	return nil
}

// checkAttributes returns an error if the claim's VolumeAttributesClass is missing or belongs to another driver. The default driver
// stands for whichever one the user's cluster has, so it takes the classes of all.
func (c *Controller) checkAttributes(t *sim.Task, claim *corev1.PersistentVolumeClaim) error {
	name := api.Deref(claim.Spec.VolumeAttributesClassName, "")
	if name == "" {
		return nil
	}
	class, err := client.Get[*storagev1.VolumeAttributesClass](t, c.client, api.VolumeAttributesClasses, "", name)
	switch {
	case apierrors.IsNotFound(err) && c.disks.AssumesAttributes:
		return nil
	case err == nil && class.DriverName != c.disks.Driver && c.disks.Driver != volume.DefaultDriver:
		return fmt.Errorf("the VolumeAttributesClass %s is for the driver %s, not for %s", name, class.DriverName, c.disks.Driver)
	}
	return err
}

// isMine reports whether the claim needs a volume, of this driver, now.
func (c *Controller) isMine(claim *corev1.PersistentVolumeClaim, class *storagev1.StorageClass) bool {
	if claim.Spec.VolumeName != "" || volume.DriverFor(claim.Annotations[claims.Provisioner]) != c.disks.Driver || class == nil {
		return false
	}
	// A class may still name the built-in provisioner whose work the driver has taken over.
	if volume.DriverFor(class.Provisioner) != c.disks.Driver {
		return false
	}
	waits := api.Deref(class.VolumeBindingMode, storagev1.VolumeBindingImmediate) == storagev1.VolumeBindingWaitForFirstConsumer
	return !waits || claim.Annotations[claims.SelectedNode] != ""
}

// nodeFor returns a node that must be able to reach the disk: the one that was chosen for the first pod, else one in any of the cluster's
// zones. It returns nil if the chosen node is gone, and asks the scheduler for another one.
func (c *Controller) nodeFor(t *sim.Task, claim *corev1.PersistentVolumeClaim, class *storagev1.StorageClass) (*corev1.Node, error) {
	name := claim.Annotations[claims.SelectedNode]
	if name == "" && c.disks.Reach == volume.Everywhere {
		return &corev1.Node{}, nil
	}
	if name == "" {
		return c.spread(t, claim, class)
	}
	// Upstream watches all nodes. Disks are created so rarely that asking costs less.
	node, err := client.GetCached[*corev1.Node](t, c.client, api.Nodes, "", name)
	if err == nil {
		return node, nil
	}
	c.recorder.Event(claim, corev1.EventTypeWarning, "ProvisioningFailed", err.Error())
	if !apierrors.IsNotFound(err) {
		return nil, err
	}
	next := api.Shallow(claim)
	next.Annotations = api.Without(next.Annotations, claims.SelectedNode)
	_, err = client.Update(t, c.client, api.PersistentVolumeClaims, next)
	return nil, err
}

// spread chooses a zone by the claim's name, so that the claims of a StatefulSet's pods are spread over the zones.
func (c *Controller) spread(t *sim.Task, claim *corev1.PersistentVolumeClaim, class *storagev1.StorageClass) (*corev1.Node, error) {
	nodes, err := client.ListAll[*corev1.Node](t, c.client, api.Nodes, "", nil)
	if err != nil {
		return nil, err
	}
	zones := onePerZone(nodes, class.AllowedTopologies)
	if len(zones) == 0 {
		err := fmt.Errorf("error generating accessibility requirements: no available topology found")
		c.recorder.Event(claim, corev1.EventTypeWarning, "ProvisioningFailed", err.Error())
		return nil, err
	}
	hash, index := nameHash(claim.Name)
	return zones[(hash+index)%uint32(len(zones))], nil
}

// controlPlane labels nodes that run no ordinary pods.
const controlPlane = "node-role.kubernetes.io/control-plane"

// onePerZone returns a node that a class allows for each zone, sorted by zone. A zone with control-plane nodes only would do no pod
// any good.
func onePerZone(nodes []*corev1.Node, terms []corev1.TopologySelectorTerm) []*corev1.Node {
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(n *corev1.Node) bool {
		_, reserved := n.Labels[controlPlane]
		return n.Labels[volume.TopologyKey] == "" || reserved || !allows(terms, n.Labels)
	})
	byZone := func(a, b *corev1.Node) int {
		return cmp.Compare(a.Labels[volume.TopologyKey], b.Labels[volume.TopologyKey])
	}
	slices.SortStableFunc(nodes, byZone)
	return slices.CompactFunc(nodes, func(a, b *corev1.Node) bool { return byZone(a, b) == 0 })
}

func allows(terms []corev1.TopologySelectorTerm, labels map[string]string) bool {
	return len(terms) == 0 || slices.ContainsFunc(terms, func(term corev1.TopologySelectorTerm) bool {
		return !slices.ContainsFunc(term.MatchLabelExpressions, func(e corev1.TopologySelectorLabelRequirement) bool {
			value, ok := labels[e.Key]
			return !ok || !slices.Contains(e.Values, value)
		})
	})
}

// nameHash hashes a claim's name. An ordinal at the end, such as a StatefulSet's, counts for itself.
func nameHash(name string) (hash, index uint32) {
	base := name
	if i := strings.LastIndexByte(name, '-'); i >= 0 {
		if n, err := strconv.ParseUint(name[i+1:], 10, 32); err == nil {
			base, index = name[:i], uint32(n)
		}
	}
	h := fnv.New32()
	_, _ = h.Write([]byte(base)) // It never fails.
	return h.Sum32(), index
}

// The annotations that external-provisioner writes, empty where no Secret is needed to delete the volume.
const (
	secretName      = "volume.kubernetes.io/provisioner-deletion-secret-name"
	secretNamespace = "volume.kubernetes.io/provisioner-deletion-secret-namespace"
)

// persistentVolume is the object for a new disk. It refers to the claim, so that nobody else gets it.
func (c *Controller) persistentVolume(name string, claim *corev1.PersistentVolumeClaim, class *storagev1.StorageClass, disk *volume.Disk) *corev1.PersistentVolume {
	pv := &corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{
			Name: name, Finalizers: []string{claims.ProvisionerFinalizer},
			Annotations: map[string]string{claims.ProvisionedBy: c.disks.Driver, secretName: "", secretNamespace: ""},
		},
		Spec: corev1.PersistentVolumeSpec{
			AccessModes: claim.Spec.AccessModes, MountOptions: class.MountOptions, VolumeMode: claim.Spec.VolumeMode,
			Capacity:                      corev1.ResourceList{corev1.ResourceStorage: *resource.NewQuantity(disk.Bytes, resource.BinarySI)},
			ClaimRef:                      client.Reference(claim),
			PersistentVolumeReclaimPolicy: api.Deref(class.ReclaimPolicy, corev1.PersistentVolumeReclaimDelete),
			StorageClassName:              class.Name,
		},
	}
	source := &corev1.CSIPersistentVolumeSource{
		Driver: c.disks.Driver, VolumeHandle: disk.ID, VolumeAttributes: map[string]string{"storage.kubernetes.io/csiProvisionerIdentity": c.identity},
	}
	if api.Deref(claim.Spec.VolumeMode, corev1.PersistentVolumeFilesystem) == corev1.PersistentVolumeFilesystem && !volume.TraitsOf(c.disks.Driver).WithoutAttach {
		source.FSType = cmp.Or(class.Parameters["csi.storage.k8s.io/fstype"], "ext4")
	}
	pv.Spec.CSI = source
	if api.Deref(claim.Spec.VolumeAttributesClassName, "") != "" {
		pv.Spec.VolumeAttributesClassName = claim.Spec.VolumeAttributesClassName
	}
	return pv
}
