package child

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"strings"
)

// maxKeptBytes limits the files of one mount, because they stay in the simulation's memory.
const maxKeptBytes = 256 << 20

// keep copies the files back, once. The process must be between two turns, or have ended.
func (m *mounts) keep() {
	if !m.keeps {
		return
	}
	m.keeps = false
	// The folder is gone only if the program has removed it. Other failures show when the volume is mounted again.
	_ = m.each(func(root *os.Root, at *mounted) error {
		c := collector{mounts: m, folder: root, at: at, found: map[string]entry{}}
		if err := c.collect(at.Path); err != nil {
			at.Volume.lost = err
		} else {
			at.Volume.update(at.given, c.found)
		}
		return nil
	})
}

// collector reads the entries of one mount.
type collector struct {
	*mounts
	folder *os.Root
	at     *mounted
	found  map[string]entry
	bytes  int64
}

// collect reads a path of the container and all below it. It leaves out other mounts, pipes and sockets.
func (c *collector) collect(file string) error {
	info, err := c.folder.Lstat("." + file)
	if errors.Is(err, fs.ErrNotExist) || c.innermost(file) != c.at {
		return nil
	}
	if err != nil {
		return err
	}
	e := entry{mode: info.Mode(), modified: info.ModTime()}
	switch {
	case e.mode.IsDir():
		err = c.collectFolder(file, e.mode.Perm())
	case e.mode.IsRegular():
		e.data, err = c.read(file, info)
	case e.mode&fs.ModeSymlink != 0:
		e.data, err = c.folder.Readlink("." + file)
		e.data, e.inRoot = strings.CutPrefix(e.data, c.root)
	default:
		return nil
	}
	c.found[c.at.inVolume(file)] = e
	return err
}

func (c *collector) collectFolder(folder string, mode fs.FileMode) error {
	if mode&0o700 != 0o700 {
		_ = c.folder.Chmod("."+folder, mode|0o700) // A failure shows next.
	}
	entries, err := fs.ReadDir(c.folder.FS(), path.Join(".", folder))
	for i := 0; i < len(entries) && err == nil; i++ {
		err = c.collect(path.Join(folder, entries[i].Name()))
	}
	return err
}

func (c *collector) read(file string, info fs.FileInfo) (string, error) {
	if c.bytes += info.Size(); c.bytes > maxKeptBytes {
		return "", fmt.Errorf("a program has written more than %d MiB to it, which is the most that Fauxkube keeps", maxKeptBytes>>20)
	}
	if info.Mode()&0o400 == 0 {
		_ = c.folder.Chmod("."+file, 0o600) // A failure shows next.
	}
	data, err := c.folder.ReadFile("." + file)
	return string(data), err
}
