package lint

import (
	"fmt"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

// In a volume whose files the kubelet writes, it creates a directory for each mount below that volume (MakeNestedMountpoints in
// pkg/volume/util). The container runtime cannot mount a file onto that directory.

// nestedFiles returns such mounts, unless the old container has one too. That would show that they work in the user's cluster.
func (c *container) nestedFiles(old *container) []Mistake {
	if len(old.filesInVolumes()) > 0 {
		return nil
	}
	return c.filesInVolumes()
}

func (c *container) filesInVolumes() (all []Mistake) {
	const text = "mounts the file %s in container %s inside the volume %s, so the container cannot start; use one projected volume"
	for _, m := range c.VolumeMounts {
		file := path.Join("/", m.MountPath)
		around := c.mountAround(file)
		v := c.volumeOf(around)
		isWritten := v.ConfigMap != nil || v.Secret != nil || v.Projected != nil || v.DownwardAPI != nil
		if isWritten && around.SubPath+around.SubPathExpr == "" && c.isOfOneKey(m) {
			all = append(all, Mistake{Object: c.workload, Part: c.Name + file, Text: fmt.Sprintf(text, file, c.Name, around.Name)})
		}
	}
	return all
}

// mountAround returns the innermost mount above a path, or the zero value.
func (c *container) mountAround(name string) (around corev1.VolumeMount) {
	for _, m := range c.VolumeMounts {
		m.MountPath = path.Join("/", m.MountPath)
		if strings.HasPrefix(name, m.MountPath+"/") && len(m.MountPath) > len(around.MountPath) {
			around = m
		}
	}
	return around
}

func (c *container) volumeOf(m corev1.VolumeMount) corev1.Volume {
	if i := slices.IndexFunc(c.volumes, func(v corev1.Volume) bool { return v.Name == m.Name }); i >= 0 {
		return c.volumes[i]
	}
	return corev1.Volume{}
}

// isOfOneKey reports whether the subPath of a mount is a file of a ConfigMap or a Secret.
func (c *container) isOfOneKey(m corev1.VolumeMount) bool {
	var source reports.Ref
	var items []corev1.KeyToPath
	switch v := c.volumeOf(m); {
	case v.ConfigMap != nil:
		source = c.beside(api.ConfigMaps, v.ConfigMap.Name)
		items = v.ConfigMap.Items
	case v.Secret != nil:
		source = c.beside(api.Secrets, v.Secret.SecretName)
		items = v.Secret.Items
	}
	if len(items) > 0 {
		return slices.ContainsFunc(items, func(item corev1.KeyToPath) bool { return item.Path == m.SubPath })
	}
	_, isKey := dataOf(c.objects[source])[m.SubPath]
	return isKey
}
