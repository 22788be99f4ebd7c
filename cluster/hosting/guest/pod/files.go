//sim:allow environment the variables are the container's

package pod

import (
	"errors"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/hosting/guest"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// useFiles completes the container's file system, and makes all paths lead into it.
func useFiles(h *Hooks, b *guest.Bubble, s *turns.Start) error {
	folder, err := filepath.EvalSymlinks(guest.Root())
	if err != nil {
		return err
	}
	root, err := os.OpenRoot(folder) // It stays open for the volumes.
	if err != nil {
		return err
	}
	h.Path = paths{root: folder, private: filepath.Dir(guest.Root()), process: "/proc/" + strconv.Itoa(os.Getpid()), working: workingFolder}.onHost
	useSystemCalls(h, b)
	access := &mounts{root: folder, table: os.Getenv(turns.MountsVariable)}
	if err := useDisks(h, b, access); err != nil {
		return err
	}
	mounted := volumes{root: root, current: map[string]version{}}
	b.Receivers[turns.Remount] = func(in *turns.Input) {
		access.updating.Store(true)
		defer access.updating.Store(false)
		if err := mounted.write(in.URL, in.Header); err != nil {
			panic("the volume at " + in.URL + " cannot be updated: " + err.Error())
		}
	}
	if err := errors.Join(restoreVariables(s.Env), mounted.adopt(s.Files)); err != nil {
		return err
	}
	writeImage(root, s)
	working := inRoot(os.Getenv("PWD"))
	return errors.Join(root.MkdirAll(working, 0o755), os.Chdir(path.Join(folder, working)))
}

// restoreVariables gives the variables that name files of the host the values of the container.
func restoreVariables(container []string) (err error) {
	replaced := []string{"HOME", "TMPDIR", "KUBECONFIG", turns.FolderVariable}
	for _, name := range replaced {
		err = errors.Join(err, os.Unsetenv(name))
	}
	for _, variable := range append([]string{"HOME=" + home}, container...) {
		if name, value, _ := strings.Cut(variable, "="); slices.Contains(replaced, name) {
			err = errors.Join(err, os.Setenv(name, value))
		}
	}
	return err
}

// inRoot returns a path of the container as os.Root needs it.
func inRoot(name string) string { return path.Join(".", path.Join("/", name)) }

// paths translates the container's paths. Its fields are paths of the host.
type paths struct {
	// root stands for "/", private is the folder around it, and process is the program's folder in /proc.
	root, private, process string
	working                func() string
}

var hostDevices = []string{"/dev/null", "/dev/zero", "/dev/random", "/dev/urandom", "/dev/stdin", "/dev/stdout", "/dev/stderr"}

func (p paths) onHost(name string) string {
	switch {
	case !path.IsAbs(name):
		return p.relative(name)
	case isWithin(name, p.root), isWithin(name, p.private), slices.Contains(hostDevices, name):
		return name
	case isWithin(name, p.process):
		return p.root + "/proc/1" + name[len(p.process):]
	case climbsOut(name):
		return p.root + path.Clean(name)
	}
	return p.root + name
}

// relative changes only a path that would leave the root.
func (p paths) relative(name string) string {
	if !climbsOut(name) || makesLink() {
		return name
	}
	if whole := strings.TrimPrefix(p.working(), p.root) + "/" + name; climbsOut(whole) {
		return p.root + path.Clean(whole)
	}
	return name
}

func isWithin(name, folder string) bool {
	rest, found := strings.CutPrefix(name, folder)
	return found && (rest == "" || rest[0] == '/')
}

// climbsOut reports whether a path leads above the folder at which it begins.
func climbsOut(name string) bool {
	return strings.Contains(name, "..") && isWithin(path.Clean("./"+name), "..")
}

// makesLink reports whether the system call is symlinkat, whose target does not begin at the working folder.
func makesLink() bool {
	var callers [8]uintptr
	for frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers[:])]); ; {
		frame, more := frames.Next()
		if found := strings.HasSuffix(strings.ToLower(frame.Function), ".symlinkat"); found || !more {
			return found
		}
	}
}
