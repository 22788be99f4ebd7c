package child

import (
	"errors"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/cluster/hosting/volumes"
)

// folder is the private folder of a process. Only its owner can read it, because it has the container's Secrets.
type folder struct{ path string }

// newFolder writes a container's files.
func newFolder(s *turns.Start, m *volumes.Session) (*folder, error) {
	name, err := os.MkdirTemp("", turns.FolderPrefix)
	if err != nil {
		return nil, err
	}
	f := &folder{path: name}
	if err = f.fill(s); err == nil {
		err = m.Open(f.path)
	}
	if err != nil {
		m.End()
		f.remove()
		return nil, err
	}
	return f, nil
}

func (f *folder) fill(s *turns.Start) error {
	absolute, err := filepath.Abs(f.path)
	if err != nil {
		return err
	}
	f.path = absolute
	all, err := os.OpenRoot(f.path)
	if err != nil {
		return err
	}
	err = all.MkdirAll(turns.RootFolder+"/tmp", 0o700)
	for _, file := range s.Files {
		name := path.Join(turns.RootFolder, path.Join("/", file.Path))
		if strings.HasSuffix(file.Path, "/") {
			err = errors.Join(err, all.MkdirAll(name, 0o700))
		} else {
			err = errors.Join(err, all.MkdirAll(path.Dir(name), 0o700), all.WriteFile(name, file.Data, 0o600))
		}
	}
	return errors.Join(err, all.Close())
}

func (f *folder) root() string { return filepath.Join(f.path, turns.RootFolder) }

// environment returns the container's variables, and then the one that they cannot override. It has none of the user's.
func (f *folder) environment(s *turns.Start) []string {
	own := slices.DeleteFunc(slices.Clone(s.Env), isWithheld)
	return slices.Concat([]string{"TZ=UTC"}, own, []string{turns.FolderVariable + "=" + f.path})
}

// isWithheld reports whether a variable is one that a manifest must not set: it makes the host load code, or write files of its own.
func isWithheld(variable string) bool {
	return slices.ContainsFunc([]string{"LD_", "DYLD_", "GCONV_PATH=", "GLIBC_TUNABLES=", "GOCOVERDIR=", "GORACE=", "GOTRACEBACK="}, func(prefix string) bool {
		return strings.HasPrefix(variable, prefix)
	})
}

func (f *folder) remove() {
	_ = os.RemoveAll(f.path) // Nothing else can be done about it.
}
