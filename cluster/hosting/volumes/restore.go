package volumes

import (
	"bufio"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

var errMixed = errors.New("two programs that ran at the same time have written this file, which is not simulated")

// Open writes the volumes, their inventory and an empty journal into the private folder of a process. End must follow, also after an error.
func (s *Session) Open(folder string) error {
	s.layer = filepath.Join(folder, turns.RootFolder)
	if len(s.writable) == 0 {
		return nil
	}
	root, err := filepath.EvalSymlinks(s.layer)
	if err != nil {
		return err
	}
	if s.journal, err = os.Create(filepath.Join(folder, turns.Journal)); err != nil {
		return err
	}
	if s.root, err = os.OpenRoot(root); err != nil {
		return errors.Join(err, s.journal.Close())
	}
	s.events = bufio.NewReaderSize(s.journal, 16*turns.BlockBytes)
	for _, m := range s.writable { // One mount may show what is created for another.
		if m.Volume.ensure(m.inVolume(m.Path), folderMode, s.began) == nil {
			return fmt.Errorf("the volume at %s: the subPath %s leads through a file or a link", m.Path, m.SubPath)
		}
	}
	r := restorer{Session: s}
	for i, m := range s.writable {
		if err := r.restore(i+1, m); err != nil {
			return fmt.Errorf("the volume at %s: %w", m.Path, err)
		}
		m.Volume.sessions = append(m.Volume.sessions, s)
	}
	return os.WriteFile(filepath.Join(folder, turns.Inventory), r.inventory, 0o600)
}

// restorer writes volumes as real files.
type restorer struct {
	*Session
	inventory []byte
}

func (r *restorer) list(e turns.FileEvent) { r.inventory = e.AppendTo(r.inventory) }

func (r *restorer) restore(index int, m *Mount) error {
	v := m.Volume
	r.opened[v] = v.sequence
	r.list(turns.FileEvent{
		Kind: turns.VolumeMounted, Name: m.Path, File: turns.FileID{Mount: index, Inode: v.inodes}, Data: m.Space.Encode(),
		Length: v.sum(func(n *inode) int64 { return n.allocated.Bytes() }),
	})
	err := errors.Join(v.lost, r.root.MkdirAll("."+path.Dir(m.Path), folderMode.Perm()))
	written := map[*inode]string{}
	r.walk(m, func(name string, n *inode) {
		switch {
		case err != nil || n.mode.Type()&fs.ModeIrregular != 0: // Pipes and sockets are not kept.
		case n.mixed:
			err = fmt.Errorf("%s: %w", name, errMixed)
		case written[n] != "":
			err = r.root.Link("."+written[n], "."+name)
		default:
			written[n] = name
			err = r.create("."+name, n)
			id := turns.FileID{Mount: index, Inode: n.number}
			r.inodes[id] = n
			r.list(turns.FileEvent{Kind: turns.FileFound, File: id, Name: name, Time: n.modified.UnixNano()})
			for _, span := range n.allocated {
				r.list(turns.FileEvent{Kind: turns.FileAllocated, File: id, Offset: span.From, Length: span.To - span.From})
			}
		}
	})
	return err
}

func (r *restorer) create(name string, n *inode) error {
	switch {
	case n.mode.IsDir():
		return errors.Join(r.root.MkdirAll(name, 0o700), r.root.Chmod(name, n.mode.Perm()|0o700))
	case path.IsAbs(n.target):
		return r.root.Symlink(r.root.Name()+n.target, name)
	case !n.mode.IsRegular():
		return r.root.Symlink(n.target, name)
	}
	f, err := r.root.Create(name)
	if err != nil {
		return err
	}
	c := n.current()
	for _, start := range slices.Sorted(maps.Keys(c.blocks)) {
		if _, err = f.WriteAt(c.blocks[start], start); err != nil {
			break
		}
	}
	return errors.Join(err, f.Truncate(c.size), f.Chmod(n.mode.Perm()), f.Close())
}
