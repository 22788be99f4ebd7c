package kubelet

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// isWritable reports whether the files of a volume come from containers, and not from the API.
func isWritable(v *corev1.Volume) bool { return v.Projected == nil && !changes(v) }

// write has a container that has just started write what its image says, as far as it goes to a volume. Other files are gone with the
// container.
func (w *worker) write(c *corev1.Container) {
	var writable []string
	for i := range w.pod.Spec.Volumes {
		if v := &w.pod.Spec.Volumes[i]; isWritable(v) {
			writable = append(writable, v.Name)
		}
	}
	if len(writable) == 0 {
		return
	}
	image, _ := w.kubelet.config.Runtime.Catalogue.Lookup(c.Image)
	for _, file := range api.SortedKeys(image.Writes) {
		if m := MountOf(c, file); m != nil && !m.ReadOnly && slices.Contains(writable, m.Name) {
			w.appendLine(m.Name, InVolume(m, file), strings.ReplaceAll(image.Writes[file], "$HOSTNAME", w.pod.Name))
			w.kubelet.runtime.Remount(w.pod, m.Name)
		}
	}
}

// appendLine adds a line to a file in a volume. Only the disks of CSI drivers keep it when the pod is gone.
func (w *worker) appendLine(volume, file, line string) {
	if a := w.volumes.attempts[volume]; a != nil && a.csiVolume() != "" {
		for _, disks := range w.kubelet.config.Disks {
			disks.Append(disks.IDOf(a.csiVolume()), file, line)
		}
		return
	}
	files := w.onDisk()
	if files.lines == nil {
		files.lines = map[string]map[string]string{}
	}
	if files.lines[volume] == nil {
		files.lines[volume] = map[string]string{}
	}
	files.lines[volume][file] += line + "\n"
}

// linesIn returns what images have written to a volume of a pod, by the paths in the volume.
func (n *Node) linesIn(pod types.UID, volume string) map[string]string {
	if w := n.current.workers[pod]; w != nil && w.volumes.attempts[volume] != nil {
		for _, disks := range n.current.config.Disks {
			if files := disks.FilesOf(disks.IDOf(w.volumes.attempts[volume].csiVolume())); files != nil {
				return files
			}
		}
	}
	return api.Deref(n.files[pod], podFiles{}).lines[volume]
}
