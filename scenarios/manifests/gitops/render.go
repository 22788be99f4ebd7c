package gitops

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kustomize"
)

// edits are the changes that both tools make to a kustomization.
type edits struct {
	NamePrefix, NameSuffix  string
	Patches                 []types.Patch
	Components              []string
	IgnoreMissingComponents bool
}

func (e edits) apply(k *types.Kustomization, t *tree, folder string) {
	k.NamePrefix, k.NameSuffix = cmp.Or(e.NamePrefix, k.NamePrefix), cmp.Or(e.NameSuffix, k.NameSuffix)
	k.Patches = append(k.Patches, e.Patches...)
	for _, name := range e.Components {
		if !slices.Contains(k.Components, name) && (!e.IgnoreMissingComponents || t.kustomizationIn(filepath.Join(folder, name)) != "") {
			k.Components = append(k.Components, name)
		}
	}
}

func setImage(k *types.Kustomization, image types.Image) {
	if i := slices.IndexFunc(k.Images, func(old types.Image) bool { return old.Name == image.Name }); i >= 0 {
		k.Images[i] = image
	} else {
		k.Images = append(k.Images, image)
	}
}

// editor changes a kustomization in memory.
type editor func(*types.Kustomization) error

// build builds what is available of a unit's kustomization.
func (f *follower) build(u *Unit, t *tree, folder string, restrictions types.LoadRestrictions, edit editor) ([]Object, error) {
	objects, leftOut, err := f.buildEdited(u, t, folder, restrictions, edit)
	for _, what := range leftOut {
		_ = f.leaveOut(u, what, false)
	}
	u.unbuilt = slices.Concat(u.unbuilt, leftOut)
	return objects, err
}

// buildEdited builds the kustomization of a folder, or an empty one, after an edit.
func (f *follower) buildEdited(u *Unit, t *tree, folder string, limits types.LoadRestrictions, edit editor) ([]Object, []string, error) {
	var k types.Kustomization
	file := t.kustomizationIn(folder)
	if file != "" {
		data, err := t.read(file)
		if err != nil {
			return nil, nil, err
		}
		if err := k.Unmarshal(format.Text(data)); err != nil {
			return nil, nil, kustomize.DecodingError(file, err)
		}
	}
	if err := edit(&k); err != nil {
		return nil, nil, err
	}
	k.MetaData = cmp.Or(k.MetaData, &types.ObjectMeta{Name: "edited"}) // The library refuses an empty kustomization.
	read := func(path string) ([]byte, error) {
		if path == cmp.Or(file, filepath.Join(folder, generatedKustomization)) {
			return json.Marshal(k)
		}
		return t.read(path)
	}
	data, leftOut, err := f.ofKustomize.BuildRemote(f.remoteFor(u, t), read, folder, limits)
	if err != nil {
		if readable := kustomize.WithoutFlaws(read, folder, f.Flaws); readable != nil {
			data, leftOut, err = f.ofKustomize.BuildRemote(f.remoteFor(u, t), readable, folder, limits)
		}
	}
	if err != nil {
		return nil, nil, err
	}
	objects, err := Parse(folders.File{Path: folder, Data: data}, true)
	placeBuilt(objects, t, kustomize.OriginsIn(read, folder))
	return objects, leftOut, err
}

// generatedKustomization is the name of the file that build makes up for a folder without one.
const generatedKustomization = "kustomization.yaml"

// render renders a chart of a source. skipCRDs leaves out the folders crds.
func (f *follower) render(u *Unit, t *tree, c Chart, skipCRDs bool) (all []Object, err error) {
	if f.Render == nil {
		return nil, u.Problem("spec", "Fauxkube cannot render a chart from %s", t.root)
	}
	if c.Path, err = t.confine(c.Path); err != nil {
		return nil, err
	}
	seesCluster := len(c.APIVersions) == 0
	if seesCluster {
		c.APIVersions = f.capabilities(u)
	}
	if u.GetKind() == HelmRelease {
		f.describeForHelm(&c, skipCRDs)
	} else if err := f.describeForArgo(&c); err != nil {
		return nil, u.Problem("spec.source.helm.kubeVersion", "%v", err)
	}
	data, err := f.renderPackaged(u, c)
	if seesCluster {
		f.renderings = append(f.renderings, rendering{unit: u, chart: c, data: data, failed: err != nil})
	}
	if err != nil {
		return nil, err
	}
	all, err = parseChart(c.Path, data)
	placeRendered(all, t, c.Path)
	return slices.DeleteFunc(all, func(o Object) bool { return skipCRDs && o.InCRDs }), err
}

// parseChart returns the objects that helm has printed. A file in crds can begin with a separator, so the comment on its source need
// not be in the document.
func parseChart(path string, data []byte) (all []Object, err error) {
	lines, next, file := bytes.Split(data, []byte("\n")), 0, ""
	for _, d := range stream.Split(data) {
		for _, line := range lines[min(next, d.Line-1):min(d.Line, len(lines))] {
			if source, ok := bytes.CutPrefix(line, []byte("# Source: ")); ok {
				file = string(source[max(bytes.IndexByte(source, '/'), 0):])
			}
		}
		next = d.Line - 1 + bytes.Count(d.Text, []byte("\n"))
		objects, err := parseDocument(filepath.Join(path, file), d, true)
		if err != nil {
			return nil, err
		}
		for i := range objects {
			objects[i].InCRDs = file != "" && !strings.Contains(file, "/templates/")
		}
		all = append(all, objects...)
	}
	return all, nil
}

// describeForHelm tells the chart of a HelmRelease about the cluster.
func (f *follower) describeForHelm(c *Chart, skipCRDs bool) {
	c.KubeVersion = f.KubeVersion
	if skipCRDs {
		c.Flags = append(c.Flags, "--skip-crds")
	}
	if c.Upgrade {
		c.LastRevision, c.RevisionGuessed = f.LastRevision(c.Namespace + "/" + c.Release)
	}
}

// describeForArgo tells the chart of an Application about the cluster, where the Application does not. The version loses its suffix
// (helmTemplate in Argo CD's reposerver/repository).
func (f *follower) describeForArgo(c *Chart) error {
	c.TemplateOnly = true
	text := cmp.Or(c.KubeVersion, f.KubeVersion)
	if text == "" {
		return nil
	}
	parsed, err := version.ParseGeneric(text)
	if err != nil {
		return err
	}
	c.KubeVersion = "v" + parsed.String()
	return nil
}

func (c *Chart) addValues(t *tree, path string, optional bool) error {
	path, err := t.locate(path)
	if err != nil || optional && t.find(filepath.Dir(path), filepath.Base(path)) == "" {
		return err
	}
	data, err := t.read(path)
	c.Values = append(c.Values, data)
	if errors.Is(err, fs.ErrNotExist) {
		return absentError{err}
	}
	return err
}
