package child

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/internal/hosting/turns"
)

// mounts copies the files of writable volumes into the folder of a process, and back when that has ended.
type mounts struct {
	all []mounted
	// root is the host's path for "/", without links.
	root  string
	began time.Time
	// keeps is true until the files have been copied back.
	keeps bool
}

// mounted is a Mount of one process.
type mounted struct {
	Mount
	// given has the entries that the process began with, and described what it has got from described containers.
	given     map[string]entry
	described map[string]string
}

// newMounts moves the files of writable volumes from a Start into their Volume, and returns the rest.
func newMounts(s *turns.Start, o *Options) (*mounts, *turns.Start) {
	m := &mounts{began: s.Time, keeps: !o.DiscardFiles}
	for _, mount := range o.Mounts {
		m.all = append(m.all, mounted{Mount: mount, given: map[string]entry{}, described: map[string]string{}})
	}
	rest := *s
	rest.Files = nil
	for _, f := range s.Files {
		switch at := m.innermost(path.Clean(f.Path)); {
		case at == nil || at.Volume == nil:
			rest.Files = append(rest.Files, f)
		case !strings.HasSuffix(f.Path, "/"):
			at.described[f.Path] = string(f.Data)
			at.Volume.describe(at.inVolume(f.Path), string(f.Data), s.Time)
		}
	}
	return m, &rest
}

// innermost returns the mount that a path of the container is in, or nil.
func (m *mounts) innermost(name string) (found *mounted) {
	for i := range m.all {
		if _, inside := below(name, m.all[i].Path); inside && (found == nil || len(m.all[i].Path) > len(found.Path)) {
			found = &m.all[i]
		}
	}
	return found
}

// each calls a function for the mounts of writable volumes.
func (m *mounts) each(f func(*os.Root, *mounted) error) error {
	if !slices.ContainsFunc(m.all, func(at mounted) bool { return at.Volume != nil }) {
		return nil
	}
	root, err := os.OpenRoot(m.root)
	if err != nil {
		return err
	}
	for i := range m.all {
		if m.all[i].Volume != nil {
			err = errors.Join(err, f(root, &m.all[i]))
		}
	}
	return errors.Join(err, root.Close())
}

// restore writes the volumes below the folder that stands for "/".
func (m *mounts) restore(folder string) (err error) {
	if m.root, err = filepath.EvalSymlinks(folder); err != nil {
		return err
	}
	return m.each(m.restoreOne)
}

func (m *mounts) restoreOne(root *os.Root, at *mounted) error {
	if at.Volume.lost != nil {
		return fmt.Errorf("the volume at %s: %w", at.Path, at.Volume.lost)
	}
	top := at.inVolume(at.Path)
	if e, exists := at.Volume.entries[top]; !exists || e.mode.IsDir() {
		if err := root.MkdirAll("."+at.Path, folderMode); err != nil {
			return err
		}
	}
	for _, name := range at.Volume.names() {
		rest, inside := below(name, top)
		file := path.Join(at.Path, rest)
		if !inside || m.innermost(file) != at {
			continue
		}
		at.given[name] = at.Volume.entries[name]
		if err := m.write(root, "."+file, at.given[name]); err != nil {
			return err
		}
	}
	return nil
}

func (m *mounts) write(root *os.Root, name string, e entry) error {
	if err := root.MkdirAll(path.Dir(name), folderMode); err != nil {
		return err
	}
	switch {
	case e.mode.IsDir():
		return errors.Join(root.MkdirAll(name, folderMode), root.Chmod(name, e.mode.Perm()|0o700))
	case e.inRoot:
		return root.Symlink(m.root+e.data, name)
	case !e.mode.IsRegular():
		return root.Symlink(e.data, name)
	}
	err := root.WriteFile(name, []byte(e.data), 0o600)
	return errors.Join(err, root.Chmod(name, e.mode.Perm()), root.Chtimes(name, e.modified, e.modified))
}

// take appends what described containers have written while the process runs, and returns the turn without those inputs.
func (m *mounts) take(t *turns.Turn) *turns.Turn {
	isWrite := func(in turns.Input) bool {
		if in.Kind != turns.Remount {
			return false
		}
		at := m.innermost(in.URL)
		return at != nil && at.Volume != nil
	}
	if !slices.ContainsFunc(t.Inputs, isWrite) {
		return t
	}
	// As in a real container, a write fails if the program has put something else at its path.
	_ = m.each(func(root *os.Root, at *mounted) (err error) {
		for _, in := range t.Inputs {
			if in.Kind == turns.Remount && in.URL == at.Path {
				err = errors.Join(err, at.append(root, in.Header, m.began.Add(t.At)))
			}
		}
		return err
	})
	rest := *t
	rest.Inputs = slices.DeleteFunc(slices.Clone(t.Inputs), isWrite)
	return &rest
}

func (at *mounted) append(root *os.Root, files turns.Header, now time.Time) (err error) {
	for _, f := range files {
		file := path.Join(at.Path, f.Name)
		added := strings.TrimPrefix(f.Value, at.described[file])
		at.described[file] = f.Value
		at.Volume.describe(at.inVolume(file), f.Value, now)
		if added != "" {
			at.given[at.inVolume(file)] = at.Volume.entries[at.inVolume(file)]
			err = errors.Join(err, appendTo(root, "."+file, added, now))
		}
	}
	return err
}

func appendTo(root *os.Root, name, text string, now time.Time) error {
	if info, err := root.Stat(name); err == nil && !info.Mode().IsRegular() { // Opening a pipe would block.
		return fs.ErrInvalid
	}
	if err := root.MkdirAll(path.Dir(name), folderMode); err != nil {
		return err
	}
	f, err := root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_APPEND, fileMode)
	if err != nil {
		return err
	}
	_, err = f.WriteString(text)
	return errors.Join(err, f.Close(), root.Chtimes(name, now, now))
}
