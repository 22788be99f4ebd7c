package volumes

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"syscall"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// Bytes returns the space that the volume's files take.
func (v *Volume) Bytes() int64 { return v.bytesOf(func(*inode) bool { return true }) }

// BytesWrittenBy returns the space of the files that a session was the last to change.
func (v *Volume) BytesWrittenBy(s *Session) int64 {
	return v.bytesOf(func(n *inode) bool { return n.writer == s })
}

func (v *Volume) bytesOf(counts func(*inode) bool) int64 {
	if v.root == nil {
		return 0
	}
	return v.sum(func(n *inode) int64 {
		if !counts(n) {
			return 0
		}
		return n.allocated.Bytes()
	})
}

// LayerBytes returns the space that the process's files take outside of its mounts. The journal does not have these files, so it reads
// the private folder. What cannot be read counts as empty, and so does everything after End.
func (s *Session) LayerBytes() (bytes int64) {
	root, err := os.OpenRoot(s.layer)
	if err != nil {
		return 0
	}
	defer root.Close()
	type likeness struct{ size, modified int64 } // Hard links to one file are alike.
	seen := map[likeness][]fs.FileInfo{}
	_ = fs.WalkDir(root.FS(), ".", func(name string, e fs.DirEntry, err error) error { // This function returns no error.
		switch {
		case err != nil:
		case s.innermost(path.Join("/", name)) != nil:
			if e.IsDir() {
				return fs.SkipDir
			}
		case e.Type().IsRegular():
			if info, err := root.Lstat(name); err == nil {
				like := likeness{info.Size(), info.ModTime().UnixNano()}
				if !slices.ContainsFunc(seen[like], func(other fs.FileInfo) bool { return os.SameFile(info, other) }) {
					seen[like] = append(seen[like], info)
					bytes += dataBytes(root, name, info.Size())
				}
			}
		}
		return nil
	})
	return bytes
}

// dataBytes returns the space of a file without its holes. Unlike the number of blocks, it does not depend on the host's compression.
func dataBytes(root *os.Root, name string, size int64) int64 {
	const seekData, seekHole = 3, 4 // of Linux
	f, err := root.Open(name)
	if err != nil {
		return size
	}
	defer f.Close()
	var blocks turns.Blocks
	for end := int64(0); end < size; {
		start, err := f.Seek(end, seekData)
		if errors.Is(err, syscall.ENXIO) { // The rest is a hole.
			break
		}
		if err == nil {
			end, err = f.Seek(start, seekHole)
		}
		if err != nil {
			return size
		}
		blocks.Add(start, end)
	}
	return blocks.Bytes()
}
