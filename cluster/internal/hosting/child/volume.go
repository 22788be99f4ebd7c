package child

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"time"
)

// Volume holds the files of a writable volume between the processes that mount it. The zero value is empty.
//
// What a program writes is no part of a turns.Start, because a replay runs no program and must compute the same Start.
type Volume struct {
	// entries has the files, folders and links by their paths in the volume, which begin with a slash.
	entries map[string]entry
	// described has what described containers have written to each file so far.
	described map[string]string
	// lost says why the files of an earlier process could not be kept.
	lost error
}

// entry is a file, a folder or a link.
type entry struct {
	mode fs.FileMode
	// data is the content of a file, or the target of a link.
	data string
	// inRoot says that the target of a link begins at the container's root, which is another folder of the host at each start.
	inRoot   bool
	modified time.Time
}

// The modes of what the simulation creates in a volume.
const (
	fileMode   fs.FileMode = 0o644
	folderMode fs.FileMode = 0o755
)

// describe takes all that described containers have written to a file, and appends what is new.
func (v *Volume) describe(name, text string, now time.Time) {
	if v.entries == nil {
		v.entries = map[string]entry{}
	}
	if v.described == nil {
		v.described = map[string]string{}
	}
	added := strings.TrimPrefix(text, v.described[name])
	v.described[name] = text
	e, exists := v.entries[name]
	if !exists {
		e.mode = fileMode
	}
	if added != "" && e.mode.IsRegular() {
		v.entries[name] = entry{mode: e.mode, data: e.data + added, modified: now}
	}
}

// update applies what a process has changed. Other containers may have changed other files meanwhile.
func (v *Volume) update(before, after map[string]entry) {
	if v.entries == nil {
		v.entries = map[string]entry{}
	}
	maps.DeleteFunc(v.entries, func(name string, _ entry) bool {
		_, existed := before[name]
		_, exists := after[name]
		return existed && !exists
	})
	for name, e := range after { //sim:unordered each by itself
		if old, existed := before[name]; !existed || old.mode != e.mode || old.data != e.data {
			v.entries[name] = e
		}
	}
}

// names returns the paths of the entries, each folder before its content.
func (v *Volume) names() []string { return slices.Sorted(maps.Keys(v.entries)) }

// Mount is a volume in a container.
type Mount struct {
	// Path is absolute and clean. SubPath is the part of the volume that appears there.
	Path, SubPath string
	// Volume is nil if the kubelet writes the files.
	Volume *Volume
}

// inVolume returns the path in the volume for one of the container that is within the mount.
func (m *Mount) inVolume(name string) string {
	rest, _ := below(name, m.Path)
	return path.Join("/", m.SubPath, rest)
}

// below returns the rest of a path that is a folder or lies in it.
func below(name, folder string) (rest string, ok bool) {
	return strings.CutPrefix(name+"/", strings.TrimSuffix(folder, "/")+"/")
}
