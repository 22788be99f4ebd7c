package kustomize

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
)

// Remote provides what the library would get with git and helm.
type Remote interface {
	// Base returns the root of a repository, and a function that reads below it. entry is what the kustomization says.
	Base(entry string, b Base) (root string, read folders.Read, err error)
	// Chart returns the objects of an entry of helmCharts.
	Chart(Chart) ([]byte, error)
}

// ErrLeftOut is the answer of a Remote that does without something, and reports that by itself.
var ErrLeftOut = errors.New("it is left out")

// BuildRemote is BuildAvailable with the bases and charts that a Remote provides. That may be nil.
func (w *Warnings) BuildRemote(r Remote, read folders.Read, folder string, limits types.LoadRestrictions) ([]byte, []string, error) {
	if r == nil {
		return w.BuildAvailable(read, folder, limits)
	}
	o := &overlay{remote: r, below: read, limits: limits, written: map[string][]byte{}, namespaces: map[string][]string{}}
	o.files = newFileSystem(o.readMounted)
	if err := o.visit(inside(folder), ""); err != nil {
		return nil, nil, err
	}
	output, leftOut, err := w.BuildAvailable(o.read, folder, limits)
	return output, slices.DeleteFunc(leftOut, func(what string) bool { return slices.Contains(o.reported, what) }), err
}

// overlay makes remote parts look local. In memory, each repository becomes a subfolder of the kustomization that names it, and each
// chart a file.
type overlay struct {
	remote Remote
	limits types.LoadRestrictions
	below  folders.Read
	mounts []mount
	// files has the mounts, but not the files of written.
	files   *fileSystem
	written map[string][]byte
	// namespaces has those with which each folder has been visited.
	namespaces map[string][]string
	// reported is what the Remote has left out.
	reported []string
}

// mount shows the folder root at a path.
type mount struct {
	path, root string
	read       folders.Read
}

func (o *overlay) read(question string) ([]byte, error) {
	if data, ok := o.written[question]; ok {
		return data, nil
	}
	return o.readMounted(question)
}

func (o *overlay) readMounted(question string) ([]byte, error) {
	for _, m := range slices.Backward(o.mounts) {
		if rest, ok := strings.CutPrefix(question, m.path); ok {
			return m.read(m.root + rest)
		}
	}
	return o.below(question)
}

// visit rewrites a kustomization and those that it includes. namespace is that of the nearest one above it which has one.
func (o *overlay) visit(folder, namespace string) error {
	folder = o.files.resolve(folder)
	f, found := (&walker{files: o.files}).kustomizationIn(folder)
	var k types.Kustomization
	if !found || k.Unmarshal(f.data) != nil {
		return nil // It is a file, or the build reports it.
	}
	k.FixKustomization()
	namespace = cmp.Or(k.Namespace, namespace)
	if slices.Contains(o.namespaces[folder], namespace) {
		return nil
	}
	o.namespaces[folder] = append(o.namespaces[folder], namespace)
	hasRemote := len(k.HelmCharts) > 0 || slices.ContainsFunc(slices.Concat(k.Resources, k.Components), isRemote)
	err := errors.Join(o.include(folder, namespace, k.Resources), o.include(folder, namespace, k.Components))
	if err != nil || !hasRemote {
		return err
	}
	if err := o.inflate(folder, namespace, &k); err != nil {
		return err
	}
	o.written[outside(o.files.resolve(inside(f.path)))], err = json.Marshal(k)
	return err
}

// include replaces the remote bases among entries, and visits all of them.
func (o *overlay) include(folder, namespace string, entries []string) error {
	var problems []error
	for i, entry := range entries {
		local, err := o.localize(folder, entry)
		if err == nil && !isRemote(local) {
			entries[i] = local
			err = o.visit(filepath.Join(folder, local), namespace)
		}
		problems = append(problems, err)
	}
	return errors.Join(problems...)
}

// localize returns the path that stands for a remote base, and any other entry as it is.
func (o *overlay) localize(folder, entry string) (string, error) {
	b, isBase := parseBase(entry)
	if !isRemote(entry) || !isBase {
		return entry, nil
	}
	shown := freetext.PublicAddress(entry)
	name := fmt.Sprintf("remote-%.6x", sha256.Sum256([]byte(shown)))
	if strings.Contains(folder, name) {
		return "", &format.Error{File: outside(folder), Field: shown, What: "this remote base includes itself"}
	}
	root, read, err := o.remote.Base(shown, b)
	if errors.Is(err, ErrLeftOut) {
		o.reported = append(o.reported, shown)
		return entry, nil
	}
	if err != nil {
		return "", err
	}
	o.mounts = append(o.mounts, mount{path: outside(filepath.Join(folder, name)), root: root, read: read})
	return filepath.Join(name, b.Folder), nil
}
