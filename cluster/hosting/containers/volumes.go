package containers

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/cluster/hosting/volumes"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/disk"
)

// volumeKey identifies a writable volume: a persistent volume, a folder of a node, or a volume of a pod.
type volumeKey struct {
	owner types.UID
	name  string
	// subPathExpr makes a volume of its own for the pod, because its value is not known here.
	subPathExpr string
}

var predecessorWait = sim.AssumedWait("the end of a deleted pod with the same claim", "")

// awaitPredecessor delays a start while a pod that was deleted by force still uses one of its claims on the node. Two processes share no
// locks, with which a real program would wait for the other.
func (k *realController) awaitPredecessor(t *sim.Task) {
	const step, patience = 100 * time.Millisecond, 5 * time.Second // The kubelet gives such a pod 2 s.
	for waited := time.Duration(0); waited < patience && slices.ContainsFunc(k.runner.starts, k.succeeds); waited += step {
		t.For(predecessorWait).Sleep(step)
	}
}

func (k *realController) succeeds(other *realController) bool {
	if !other.Running || other.process.Machine() != k.process.Machine() {
		return false
	}
	pod, _ := k.spec()
	if stored, _ := other.spec(); stored != nil || pod == nil || pod.Namespace != other.pod.Namespace {
		return false
	}
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		return v.PersistentVolumeClaim != nil && slices.ContainsFunc(other.disks.mounts, func(m *programMount) bool {
			claim, _ := api.ClaimOf(other.pod, m.source)
			return claim == v.PersistentVolumeClaim.ClaimName
		})
	})
}

// mounts returns the volumes of a built program, with the files that earlier starts have left. It must be called after describe.
func (k *realController) mounts() *volumes.Session {
	var all []volumes.Mount
	for i := range k.container.VolumeMounts {
		m := &k.container.VolumeMounts[i]
		mount := volumes.Mount{Path: path.Join("/", m.MountPath), SubPath: m.SubPath}
		if !kubeletWrites(k.pod, m.Name) {
			own := k.mountWritable(m)
			k.disks.mounts = append(k.disks.mounts, own)
			mount.Volume, mount.Space = own.volume.files, own.space
		}
		all = append(all, mount)
	}
	k.disks.program = k
	k.disks.session = volumes.NewSession(all, k.cluster.Simulation.Now)
	return k.disks.session
}

func (k *realController) mountWritable(m *corev1.VolumeMount) *programMount {
	own := &programMount{path: path.Join("/", m.MountPath), subPath: path.Join("/", m.SubPath), source: &corev1.Volume{}}
	if i := slices.IndexFunc(k.pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == m.Name }); i >= 0 {
		own.source = &k.pod.Spec.Volumes[i]
	}
	v := k.writableVolume(k.keyOf(m, own.source), own.source)
	own.volume = v
	own.space = k.spaceOf(own)
	v.unmountIfUnused()
	own.shared = slices.ContainsFunc(v.users, func(other *realController) bool {
		return other.Running && slices.ContainsFunc(other.disks.mounts, own.overlaps)
	})
	v.users = append(v.users, k)
	if cache := k.runner.pageCacheOf(k.process.Machine()); !slices.Contains(cache.volumes, v) {
		cache.volumes = append(cache.volumes, v)
	}
	return own
}

func (m *programMount) overlaps(other *programMount) bool {
	a, b := strings.TrimSuffix(m.subPath, "/")+"/", strings.TrimSuffix(other.subPath, "/")+"/"
	return m.volume == other.volume && (strings.HasPrefix(a, b) || strings.HasPrefix(b, a))
}

// claimOf returns nil if a volume has no claim.
func (k *realController) claimOf(source *corev1.Volume) *corev1.PersistentVolumeClaim {
	name, _ := api.ClaimOf(k.pod, source)
	o, _ := k.cluster.Store.Get(api.PersistentVolumeClaims, api.Key(k.pod.Namespace, name))
	claim, _ := o.(*corev1.PersistentVolumeClaim)
	return claim
}

func (k *realController) keyOf(m *corev1.VolumeMount, source *corev1.Volume) volumeKey {
	switch claim := k.claimOf(source); {
	case m.SubPathExpr != "":
	case claim != nil:
		if bound, exists := k.cluster.Store.Get(api.PersistentVolumes, claim.Spec.VolumeName); exists {
			return volumeKey{owner: bound.GetUID()}
		}
		return volumeKey{owner: claim.UID}
	case source.HostPath != nil:
		return volumeKey{name: path.Join(k.process.Machine().Name(), source.HostPath.Path)}
	}
	return volumeKey{owner: k.pod.UID, name: m.Name, subPathExpr: m.SubPathExpr}
}

// writableVolume returns the volume that an earlier start has mounted, or a new one.
func (k *realController) writableVolume(key volumeKey, source *corev1.Volume) *programVolume {
	all := k.runner.programVolumesOf()
	if all[key] != nil {
		return all[key]
	}
	discardEnded(all)
	name := fmt.Sprint("volume/", key)
	v := &programVolume{
		name: name, files: volumes.New(name), disk: k.process.Machine().Disk(), claimed: k.claimOf(source) != nil,
		inMemory: source.EmptyDir != nil && source.EmptyDir.Medium != corev1.StorageMediumDefault,
	}
	if v.claimed {
		v.disk = disk.New(k.cluster.Simulation, disk.Config{Name: name})
	}
	all[key] = v
	return v
}

// discardEnded frees the volumes that belong to pods that have ended. A workload whose pods are evicted again and again leaves many.
func discardEnded(all map[volumeKey]*programVolume) {
	for key, v := range all { //sim:unordered each by itself
		if len(v.users) > 0 && key.owner == v.users[0].pod.UID && !slices.ContainsFunc(v.users, (*realController).holdsVolumes) {
			v.files, v.users = volumes.New(v.name), nil
			delete(all, key)
		}
	}
}

// spaceOf returns how much fits on a volume now.
func (k *realController) spaceOf(m *programMount) turns.VolumeSpace {
	space := turns.VolumeSpace{Bytes: m.space.Bytes, InMemory: m.volume.inMemory, Full: m.volume.disk.Full() && !m.volume.inMemory}
	if claim := k.claimOf(m.source); claim != nil {
		space.Bytes = claimedBytes(claim)
	} else if space.Bytes == 0 {
		space.Bytes = k.localBytes(m)
	}
	return space
}

// localBytes returns the size of the file system that has a volume without a claim.
func (k *realController) localBytes(m *programMount) int64 {
	const assumed = 100 << 30 // The default of a pool, for a node that names no ephemeral storage.
	o, _ := k.cluster.Store.Get(api.Nodes, k.pod.Spec.NodeName)
	node, _ := o.(*corev1.Node)
	status := &cmp.Or(node, &corev1.Node{}).Status
	if !m.volume.inMemory {
		return cmp.Or(status.Capacity.StorageEphemeral().Value(), assumed)
	}
	return kubelet.SizeInMemory(k.pod, m.source.EmptyDir, cmp.Or(status.Allocatable.Memory().Value(), assumed))
}

// claimedBytes returns the size of a claim's volume. The simulated drivers round requests up to whole gibibytes, but not all real ones do.
func claimedBytes(claim *corev1.PersistentVolumeClaim) int64 {
	const gibibyte = 1 << 30
	requested, capacity := claim.Spec.Resources.Requests.Storage().Value(), claim.Status.Capacity.Storage().Value()
	if capacity == 0 || capacity == (requested+gibibyte-1)/gibibyte*gibibyte {
		return requested
	}
	return capacity
}

// passWrites gives a running program the files that described containers have written to a volume.
func (k *realController) passWrites(pod *corev1.Pod, volume string) {
	l := k.cluster.KubeletOf(pod.Spec.NodeName).Launch(pod, k.Container, k.server.IP(), k.cluster.Store)
	for i := range k.container.VolumeMounts {
		m := &k.container.VolumeMounts[i]
		at := path.Join("/", m.MountPath)
		var files turns.Header
		for _, name := range api.SortedKeys(l.Files) {
			if m.Name == volume && !strings.HasSuffix(name, "/") && kubelet.MountOf(k.container, name) == m {
				files = append(files, turns.Field{Name: strings.TrimPrefix(name, at), Value: string(l.Files[name])})
			}
		}
		if len(files) > 0 {
			k.gate.Remount(at, files)
		}
	}
}
