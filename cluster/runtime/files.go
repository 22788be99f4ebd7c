package runtime

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"
)

// Files is the space that the files of a built program take. It counts in addition to what the scenario describes for the image.
type Files struct {
	// LayerBytes are outside of volumes. MemoryBytes are what the container has written to volumes in memory.
	LayerBytes, MemoryBytes int64
	// Volumes are the emptyDir volumes on the disk that the container mounts, with what any built program has written to them.
	Volumes []VolumeUsage
}

// SetFiles replaces what is known about the files of the container's program.
func (s *Server) SetFiles(f Files) {
	n, p := s.container, s.pod
	n.layerBytes, n.memoryFileBytes = f.LayerBytes, f.MemoryBytes
	for _, v := range f.Volumes {
		p.volumes = append(slices.DeleteFunc(p.volumes, func(old VolumeUsage) bool { return old.Name == v.Name }), v)
	}
	s.runtime.hasFiles, s.runtime.cores.validUntil = true, 0
	n.usageChanged()
}

// VolumesOf returns what built programs have written to a pod's emptyDir volumes on the disk. It outlasts their containers.
func (r *Runtime) VolumesOf(uid types.UID) []VolumeUsage {
	if p := r.pods[uid]; p != nil {
		return p.volumes
	}
	return nil
}
