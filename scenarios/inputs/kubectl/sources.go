package kubectl

import (
	"errors"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kustomize"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
)

// hasSources reports whether the command takes its objects from -f or -k.
func (o *options) hasSources() bool { return len(o.files) > 0 || o.kustomization != "" }

// readManifests returns the objects that -f or -k names. explicit says that the namespace was given.
func (o *options) readManifests(explicit bool, files Files) ([]Manifest, error) {
	sources, err := o.readSources(&files)
	if err != nil {
		return nil, err
	}
	for _, source := range sources {
		ExpectDefinitions(source.Data, files.resources())
	}
	var all []Manifest
	var leftOut string
	skipped := files.Skipped
	files.Skipped = func(file string, kind *api.ErrNotServed, object map[string]any) {
		leftOut = kind.Error()
		skipped(file, kind, object)
	}
	hasNewerKinds, noted := false, files
	files.Noted = func(notes ...reports.Note) {
		hasNewerKinds = hasNewerKinds || slices.ContainsFunc(notes, func(n reports.Note) bool { return n.Code == versions.CodeKind })
		noted.note(notes)
	}
	for _, source := range sources {
		found, err := ParseManifests(source.Path, source.Data, o.namespace, explicit, files)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	if files.FromCluster {
		if all, _, err = FromCluster(all); err != nil {
			return nil, err
		}
	}
	if len(all) == 0 && leftOut != "" {
		return nil, fmt.Errorf("no objects passed to apply, because those of unknown kinds are left out: %s", leftOut)
	}
	if len(all) == 0 && hasNewerKinds {
		return nil, errors.New("no objects passed to apply, because their kinds are new in this version of Kubernetes, and not simulated")
	}
	if len(all) == 0 {
		return nil, errors.New("no objects passed to apply")
	}
	return all, nil
}

func (o *options) readSources(files *Files) (sources []folders.File, err error) {
	read := files.Read
	if read == nil {
		read = func(path string) ([]byte, error) { return nil, errors.New(path + ": this command cannot read files") }
	}
	if o.kustomization != "" {
		if len(o.files) > 0 || o.recursive {
			return nil, errors.New("-k cannot be combined with -f or -R")
		}
		files.Generated = true
		var warnings kustomize.Warnings
		data, err := warnings.Build(read, o.kustomization)
		files.note(warnings.Notes())
		return []folders.File{{Path: o.kustomization, Data: data}}, err
	}
	for _, path := range o.files {
		if path == "-" {
			if files.Stdin == nil {
				return nil, errors.New("-f - reads the step's manifest, and it has none")
			}
			sources = append(sources, folders.File{Path: path, Data: files.Stdin})
			continue
		}
		found, notes, err := folders.Expand(read, path, o.recursive)
		if err != nil {
			return nil, err
		}
		files.note(notes)
		sources = append(sources, found...)
	}
	return sources, nil
}

func (f *Files) note(notes []reports.Note) {
	if f.Noted != nil && len(notes) > 0 {
		f.Noted(notes...)
	}
}
