package gitops

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kustomize"
)

// remoteParts provides the remote bases and the charts of a unit's kustomization.
type remoteParts struct {
	*follower
	unit *Unit
	tree *tree
}

// remoteFor returns nil without a Downloader.
func (f *follower) remoteFor(u *Unit, t *tree) kustomize.Remote {
	if f.Downloader == nil {
		return nil
	}
	return remoteParts{follower: f, unit: u, tree: t}
}

func forKustomize(err error) error {
	if errors.Is(err, errSkipped) {
		return kustomize.ErrLeftOut
	}
	return err
}

func (p remoteParts) Base(entry string, b kustomize.Base) (string, folders.Read, error) {
	if slices.Contains(p.Skip, entry) {
		return "", nil, forKustomize(p.skip(p.unit, entry))
	}
	t, err := p.open(p.unit, source{url: b.URL, isBase: true, remote: RemoteSource{URL: b.URL, Version: b.Revision, IsGit: true}})
	if err != nil {
		return "", nil, forKustomize(err)
	}
	return t.root, t.read, nil
}

// Chart follows the HelmChartInflationGenerator of kustomize v5.8.
func (p remoteParts) Chart(entry kustomize.Chart) (text []byte, err error) {
	t, path, err := p.locate(entry)
	if err != nil {
		return nil, forKustomize(err)
	}
	c := Chart{
		Path: path, Release: cmp.Or(entry.ReleaseName, entry.NameTemplate, "release-name"), Namespace: cmp.Or(entry.Namespace, "default"),
		Values: valuesOf(entry, t, path), APIVersions: entry.ApiVersions, KubeVersion: entry.KubeVersion,
	}
	if entry.SkipTests {
		c.Flags = append(c.Flags, "--skip-tests")
	}
	if entry.SkipHooks {
		c.Flags = append(c.Flags, "--no-hooks")
	}
	objects, err := p.chart(p.unit, t, c, chartRequest{version: entry.Version, skipCRDs: !entry.IncludeCRDs})
	metadata{Annotations: map[string]string{konfig.HelmGeneratedAnnotation: "true"}}.addTo(objects...)
	for _, o := range objects {
		text = fmt.Appendf(text, "---\n%s\n", encode(o.Object))
	}
	return text, forKustomize(err)
}

// locate leaves out the charts of Flux's Kustomizations, which Flux does not render, and those in the folders of a remote base.
func (p remoteParts) locate(entry kustomize.Chart) (*tree, string, error) {
	wanted := RemoteSource{URL: entry.Repo, Chart: entry.Name, Version: entry.Version}
	p.downloads.name(wanted)
	switch {
	case p.unit.GetKind() == Kustomization, slices.Contains(p.Skip, kustomize.HelmCharts):
	case !slices.Contains([]string{"", "override", "merge", "replace"}, entry.ValuesMerge), entry.Devel && entry.Version == "":
	case entry.Local != "" && p.tree.find(entry.Local, "Chart.yaml") != "":
		return p.tree, entry.Local, nil
	case entry.Local == "" && entry.Repo != "" && entry.Name != "":
		t, err := p.open(p.unit, source{url: entry.Repo, chart: entry.Name, remote: wanted})
		if err != nil {
			return nil, "", err
		}
		return t, t.root, nil
	}
	return nil, "", p.leaveOut(p.unit, kustomize.HelmCharts, false)
}

// valuesOf returns the values of an entry of helmCharts. A later document takes precedence.
func valuesOf(entry kustomize.Chart, t *tree, chart string) (values [][]byte) {
	file, inline := entry.Files[entry.ValuesFile], encode(entry.ValuesInline)
	if entry.ValuesFile == "" {
		file, _ = t.read(filepath.Join(chart, "values.yaml")) // A chart need not have one.
	}
	switch {
	case len(entry.ValuesInline) == 0:
		values = [][]byte{file}
	case entry.ValuesMerge == "replace":
		values = [][]byte{inline}
	case entry.ValuesMerge == "merge":
		values = [][]byte{inline, file}
	default:
		values = [][]byte{file, inline}
	}
	for _, name := range entry.AdditionalValuesFiles {
		values = append(values, entry.Files[name])
	}
	return values
}
