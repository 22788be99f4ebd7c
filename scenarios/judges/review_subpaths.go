package judges

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// missingSubPath finds a mount of a file that its ConfigMap or Secret does not have. The kubelet makes an empty directory of that name and
// mounts it (pkg/kubelet/kubelet_pods.go, makeMounts), which is never what a program expects there. It returns "" if there is none.
func (s *selectors) missingSubPath(namespace string, spec *corev1.PodSpec) string {
	for _, list := range [][]corev1.Container{spec.InitContainers, spec.Containers} {
		for i := range list {
			for _, m := range list[i].VolumeMounts {
				at := slices.IndexFunc(spec.Volumes, func(v corev1.Volume) bool { return v.Name == m.Name })
				if at < 0 || m.SubPath == "" || path.Clean(m.SubPath) == "." {
					continue
				}
				files, source := s.filesOf(namespace, &spec.Volumes[at])
				wanted := path.Clean(m.SubPath)
				if source == "" || slices.ContainsFunc(files, func(file string) bool { return file == wanted || strings.HasPrefix(file, wanted+"/") }) {
					continue
				}
				reason := fmt.Sprintf("container %s gets an empty directory at %s: %s has no file %s", list[i].Name, m.MountPath, source, m.SubPath)
				if near := format.Nearest(wanted, files); near != "" {
					reason += probably + near + "?"
				}
				return reason
			}
		}
	}
	return ""
}

// filesOf returns the files on a volume that consists of one ConfigMap or Secret, and names it; "" if it is another volume or missing.
func (s *selectors) filesOf(namespace string, v *corev1.Volume) (files []string, source string) {
	var items []corev1.KeyToPath
	switch {
	case v.ConfigMap != nil:
		o, ok := s.store.Get(api.ConfigMaps, api.Key(namespace, v.ConfigMap.Name))
		if !ok {
			return nil, ""
		}
		c := o.(*corev1.ConfigMap)
		items, source = v.ConfigMap.Items, ObjectName(o)
		files = append(slices.Sorted(maps.Keys(c.Data)), slices.Sorted(maps.Keys(c.BinaryData))...)
	case v.Secret != nil:
		o, ok := s.store.Get(api.Secrets, api.Key(namespace, v.Secret.SecretName))
		if !ok {
			return nil, ""
		}
		items, source = v.Secret.Items, ObjectName(o)
		files = slices.Sorted(maps.Keys(o.(*corev1.Secret).Data))
	}
	if len(items) > 0 {
		files = nil
		for _, item := range items {
			files = append(files, path.Clean(item.Path))
		}
	}
	return files, source
}
