package volume

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
)

// Traits are what a well-known driver can do. Where that depends on the parameters of a StorageClass, they are assumed to allow it.
type Traits struct {
	Known bool
	// WithoutAttach and Reach are as in Disks.
	WithoutAttach bool
	Reach         Reach
	// These say what several nodes can use at once: a file system, a raw block device, or an existing disk that nobody writes to.
	sharesFiles, sharesDevices, sharesReading bool
	// hasLocalDevices says that there are raw block devices although nothing is attached.
	hasLocalDevices bool
}

var (
	fileServer  = Traits{WithoutAttach: true, Reach: Everywhere, sharesFiles: true}
	localFolder = Traits{WithoutAttach: true, Reach: OnNode}
	localDevice = Traits{WithoutAttach: true, Reach: OnNode, hasLocalDevices: true}
	storagePool = Traits{Reach: Everywhere, sharesFiles: true, sharesDevices: true}
)

// Installers of CephFS differ, and Rook's attaches. Portworx does not, but here only an attachment keeps a disk to one node.
var drivers = map[string]Traits{
	DefaultDriver:                     {},
	"csi.hetzner.cloud":               {},
	"dobs.csi.digitalocean.com":       {},
	"ebs.csi.aws.com":                 {sharesDevices: true},
	"ebs.csi.eks.amazonaws.com":       {sharesDevices: true},
	"disk.csi.azure.com":              {sharesDevices: true},
	"cinder.csi.openstack.org":        {sharesDevices: true},
	"diskplugin.csi.alibabacloud.com": {sharesDevices: true, sharesReading: true},
	"pd.csi.storage.gke.io":           {sharesDevices: true, sharesReading: true},
	"csi.vsphere.vmware.com":          {sharesFiles: true},
	"local-path.rancher.io":           localFolder,
	"local.openebs.io":                localDevice,
	"local.csi.openebs.io":            localDevice,
	"zfs.csi.openebs.io":              localDevice,
	"rbd.csi.ceph.com":                {Reach: Everywhere, sharesDevices: true, sharesReading: true},
	"cephfs.csi.ceph.com":             {Reach: Everywhere, sharesFiles: true},
	"driver.longhorn.io":              storagePool,
	"pxd.portworx.com":                storagePool,
	"csi.trident.netapp.io":           storagePool,
	"nfs.csi.k8s.io":                  fileServer,
	"smb.csi.k8s.io":                  fileServer,
	"efs.csi.aws.com":                 fileServer,
	"fsx.csi.aws.com":                 fileServer,
	"fsx.openzfs.csi.aws.com":         fileServer,
	"s3.csi.aws.com":                  fileServer,
	"file.csi.azure.com":              fileServer,
	"blob.csi.azure.com":              fileServer,
	"filestore.csi.storage.gke.io":    fileServer,
	"gcsfuse.csi.storage.gke.io":      fileServer,
	"nfs.manila.csi.openstack.org":    fileServer,
	"cephfs.manila.csi.openstack.org": fileServer,
	"nasplugin.csi.alibabacloud.com":  fileServer,
	"fss.csi.oraclecloud.com":         fileServer,
	"csi.juicefs.com":                 fileServer,
}

// renamed are the drivers whose installers put a namespace or a release into the name: a part of that name, and the driver that it is like.
var renamed = [][2]string{
	{".rbd.csi.ceph.com", "rbd.csi.ceph.com"}, {".cephfs.csi.ceph.com", "cephfs.csi.ceph.com"},
	{"nfs-subdir-external-provisioner.", "nfs.csi.k8s.io"}, {"nfs-server-provisioner.", "nfs.csi.k8s.io"},
	{"local-path-provisioner.", "local-path.rancher.io"},
}

// KnownDrivers returns the sorted names of the well-known drivers.
func KnownDrivers() []string { return api.SortedKeys(drivers) }

// TraitsOf returns what a driver can do, or the zero value if it is not well known.
func TraitsOf(driver string) Traits {
	for _, r := range renamed {
		if strings.Contains(driver, r[0]) {
			driver = r[1]
		}
	}
	t, known := drivers[driver]
	t.Known = known
	return t
}

func isForSeveralNodes(mode corev1.PersistentVolumeAccessMode) bool {
	return mode == corev1.ReadWriteMany || mode == corev1.ReadOnlyMany
}

// shares reports whether several nodes can write to a volume. Of a driver that is not known, an existing cluster may show it.
func (d *Disks) shares(mode *corev1.PersistentVolumeMode) bool {
	switch t := TraitsOf(d.Driver); {
	case !t.Known:
		return d.adoptedShared
	case api.Deref(mode, "") == corev1.PersistentVolumeBlock:
		return t.sharesDevices
	default:
		return t.sharesFiles
	}
}

// IsShared reports whether the driver attaches a volume to several nodes at once.
func (d *Disks) IsShared(pv *corev1.PersistentVolumeSpec) bool {
	return slices.ContainsFunc(pv.AccessModes, isForSeveralNodes) && d.shares(pv.VolumeMode) ||
		slices.Contains(pv.AccessModes, corev1.ReadOnlyMany) && TraitsOf(d.Driver).sharesReading
}

// Refusal says why no volume is created for a claim, or "". Each driver words its errors differently, so none is imitated.
func (d *Disks) Refusal(claim *corev1.PersistentVolumeClaimSpec) string {
	t, i := TraitsOf(d.Driver), slices.IndexFunc(claim.AccessModes, isForSeveralNodes)
	switch {
	case claim.DataSource != nil:
		return "Fauxkube does not simulate volumes from snapshots or clones: remove spec.dataSource to test with an empty one"
	case t.WithoutAttach && !t.hasLocalDevices && api.Deref(claim.VolumeMode, "") == corev1.PersistentVolumeBlock:
		return "block volumes are not supported by " + d.Driver
	case i < 0 || d.shares(claim.VolumeMode):
		return ""
	case d.Driver == DefaultDriver:
		return fmt.Sprintf("Fauxkube assumes that this StorageClass has disks for one node, like a cloud's default; if yours has %s, add its manifest", claim.AccessModes[i])
	case !t.Known:
		return d.unknownSharing()
	}
	return fmt.Sprintf("access mode %s is not supported by %s: want ReadWriteOnce or ReadWriteOncePod", claim.AccessModes[i], d.Driver)
}

func (d *Disks) unknownSharing() string {
	return "Fauxkube does not know the driver " + d.Driver + ", and assumes disks for one node; if it has shared volumes, test with nfs.csi.k8s.io in its place"
}

// DriverFor returns the name of the simulated CSI driver that does the work of a provisioner, or "" if there is none. The drivers of the
// plugins that were built in are those of k8s.io/csi-translation-lib.
func DriverFor(provisioner string) string {
	switch provisioner {
	case claims.NoProvisioner:
		return ""
	case "kubernetes.io/aws-ebs":
		return "ebs.csi.aws.com"
	case "kubernetes.io/gce-pd":
		return "pd.csi.storage.gke.io"
	case "kubernetes.io/azure-disk":
		return "disk.csi.azure.com"
	case "kubernetes.io/azure-file":
		return "file.csi.azure.com"
	case "kubernetes.io/cinder":
		return "cinder.csi.openstack.org"
	case "kubernetes.io/vsphere-volume":
		return "csi.vsphere.vmware.com"
	case "kubernetes.io/portworx-volume":
		return "pxd.portworx.com"
	}
	if domain, name, ok := strings.Cut(provisioner, "/"); ok { // such as rancher.io/local-path, which is no valid name for a driver
		return strings.ToLower(name + "." + domain)
	}
	return provisioner
}
