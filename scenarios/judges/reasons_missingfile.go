package judges

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/kubelet"
)

// missingPath matches the text of an fs.PathError for a file that does not exist.
var missingPath = regexp.MustCompile(`([^\s"'=]+): no such file or directory`)

// MissingFile returns the remedy if the last words of a real controller say that a file is missing, and otherwise nothing.
func MissingFile(pod *corev1.Pod, container, message string) string {
	const ofImage = "in Fauxkube the container has only mounted files, and none of its image"
	all := slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers)
	i := slices.IndexFunc(all, func(c corev1.Container) bool { return c.Name == container })
	if i < 0 || !strings.Contains(message, "no such file or directory") { //wording:allow It only adds advice.
		return ""
	}
	match := missingPath.FindStringSubmatch(message)
	if match == nil {
		return ofImage
	}
	file := path.Clean(match[1])
	if !path.IsAbs(file) {
		file = path.Join("/", all[i].WorkingDir, file)
	}
	m := kubelet.MountOf(&all[i], file)
	if m == nil {
		return ofImage + ": mount the file, or " + addWrites(all[i].Image, file)
	}
	if slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == m.Name && isFromAPI(&v) }) {
		return "the volume " + m.Name + " has no such key"
	}
	inVolume := path.Join("/", kubelet.InVolume(m, file))
	for _, other := range all {
		if own := writablePath(&other, m.Name, inVolume); own != "" && other.Name != container {
			const text = "if container %s writes that file to the volume %s, %s"
			return fmt.Sprintf(text, other.Name, m.Name, addWrites(other.Image, own))
		}
	}
	if !m.ReadOnly {
		return "the volume " + m.Name + " begins empty: " + addWrites(all[i].Image, file)
	}
	return "the volume " + m.Name + " begins empty: add an init container that mounts it, and give its image writes in spec.cluster.images"
}

func addWrites(image, file string) string {
	return fmt.Sprintf("add to spec.cluster.images: {%q: {writes: {%q: TEXT}}}", image, file)
}

func isFromAPI(v *corev1.Volume) bool {
	return v.ConfigMap != nil || v.Secret != nil || v.Projected != nil || v.DownwardAPI != nil
}

// writablePath returns the path at which a container can write a file of a volume, or nothing.
func writablePath(c *corev1.Container, volume, inVolume string) string {
	for _, m := range c.VolumeMounts {
		rest, inside := strings.CutPrefix(inVolume+"/", strings.TrimSuffix(path.Join("/", m.SubPath), "/")+"/")
		if m.Name == volume && !m.ReadOnly && inside {
			return path.Join("/", m.MountPath, rest)
		}
	}
	return ""
}
