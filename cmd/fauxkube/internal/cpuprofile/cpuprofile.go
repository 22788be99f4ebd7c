// Package cpuprofile makes one CPU profile of a command and of the workers that it starts.
//
// The command calls Start, which names a temporary folder in the environment. Each worker inherits that name, and calls StartWorker to
// write its own profile there. The command's Stop joins them all. A worker that is killed leaves no profile.
package cpuprofile

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime/pprof"
)

// folderVariable tells workers where to write their profiles.
const folderVariable = "FAUXKUBE_WORKER_PROFILES"

// Profile is the profile that a command is taking.
type Profile struct {
	own    bytes.Buffer
	folder string
}

// Start profiles this process, and the workers that it starts from now on.
func Start() (*Profile, error) {
	folder, err := os.MkdirTemp("", "fauxkube-profiles-")
	if err != nil {
		return nil, err
	}
	p := &Profile{folder: folder}
	if err := errors.Join(os.Setenv(folderVariable, folder), pprof.StartCPUProfile(&p.own)); err != nil {
		return nil, errors.Join(err, os.Remove(folder))
	}
	return p, nil
}

// Stop writes the profile in the format of pprof. The workers must have ended.
func (p *Profile) Stop(w io.Writer) error {
	pprof.StopCPUProfile()
	workers, err := readFolder(p.folder)
	if err == nil {
		err = join(w, append([][]byte{p.own.Bytes()}, workers...))
	}
	return errors.Join(err, os.Unsetenv(folderVariable), os.RemoveAll(p.folder))
}

func readFolder(folder string) (profiles [][]byte, err error) {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return nil, err
	}
	for _, entry := range entries {
		data, err := os.ReadFile(filepath.Join(folder, entry.Name()))
		if err != nil {
			return nil, err
		}
		profiles = append(profiles, data)
	}
	return profiles, nil
}

// StartWorker profiles this process if its parent has called Start. The worker must call stop before the parent can kill it.
func StartWorker() (stop func() error, err error) {
	folder := os.Getenv(folderVariable)
	if folder == "" {
		return func() error { return nil }, nil
	}
	file, err := os.CreateTemp(folder, "")
	if err != nil {
		return nil, err
	}
	if err := pprof.StartCPUProfile(file); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return func() error {
		pprof.StopCPUProfile()
		return file.Close()
	}, nil
}
