package cluster

import (
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/internal/hosting/child"
	"github.com/fauxkube/fauxkube/cluster/internal/hosting/turns"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
)

// volumeKey identifies a writable volume: a claim, or a volume of a pod.
type volumeKey struct {
	owner types.UID
	name  string
	// subPathExpr makes a volume of its own for the pod, because its value is not known here.
	subPathExpr string
}

// mounts returns the mounts of a built program, with the files that earlier starts have left. It must be called after describe.
func (k *realController) mounts() (all []child.Mount) {
	if !k.isBuilt() {
		return nil
	}
	k.writable = map[volumeKey]*child.Volume{}
	for i := range k.container.VolumeMounts {
		m := &k.container.VolumeMounts[i]
		mount := child.Mount{Path: path.Join("/", m.MountPath), SubPath: m.SubPath}
		if !kubeletWrites(k.pod, m.Name) {
			mount.Volume = k.writableVolume(k.keyOf(m))
		}
		all = append(all, mount)
	}
	return all
}

func (k *realController) keyOf(m *corev1.VolumeMount) volumeKey {
	volumes := k.pod.Spec.Volumes
	if i := slices.IndexFunc(volumes, func(v corev1.Volume) bool { return v.Name == m.Name }); i >= 0 && m.SubPathExpr == "" {
		name, _ := api.ClaimOf(k.pod, &volumes[i])
		if claim, exists := k.cluster.store.Get(api.PersistentVolumeClaims, api.Key(k.pod.Namespace, name)); exists {
			return volumeKey{owner: claim.GetUID()}
		}
	}
	return volumeKey{owner: k.pod.UID, name: m.Name, subPathExpr: m.SubPathExpr}
}

// writableVolume returns the volume that an earlier start has mounted, or a new one.
func (k *realController) writableVolume(key volumeKey) *child.Volume {
	starts := k.cluster.controllers.starts
	if i := slices.IndexFunc(starts, func(s *realController) bool { return s.writable[key] != nil }); i >= 0 {
		k.writable[key] = starts[i].writable[key]
	} else if k.writable[key] == nil {
		k.writable[key] = &child.Volume{}
	}
	return k.writable[key]
}

// passWrites gives a running program the files that described containers have written to a volume.
func (k builtContainer) passWrites(pod *corev1.Pod, volume string) {
	l := k.cluster.kubeletOf(pod.Spec.NodeName).Launch(pod, k.Container, k.server.IP(), k.cluster.store)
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
