package kustomize

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/fauxkube/fauxkube/scenarios/format"
)

// HelmCharts is the name under which the charts of a kustomization are left out.
const HelmCharts = "helmCharts of kustomize"

// Chart is an entry of helmCharts, with the namespace that it inherits.
type Chart struct {
	types.HelmChart
	// Local is the folder of the kustomization's own copy, or empty if it has none.
	Local string
	// Files has the contents of the files of values, by their names.
	Files map[string][]byte
}

// inflate replaces the entries of helmCharts by files. Those that stay are left out of the build.
func (o *overlay) inflate(folder, namespace string, k *types.Kustomization) error {
	all := k.HelmCharts
	k.HelmCharts = nil
	for i, entry := range all {
		isShared := entry.Namespace == "" && len(o.namespaces[folder]) > 1 // One file cannot have the objects for both namespaces.
		if isShared || slices.ContainsFunc(valuesFiles(entry), isRemote) {
			k.HelmCharts = append(k.HelmCharts, entry)
			continue
		}
		entry.Namespace = cmp.Or(entry.Namespace, namespace)
		objects, err := o.render(folder, Chart{HelmChart: entry, Local: o.localChart(folder, k, entry)})
		switch {
		case errors.Is(err, ErrLeftOut):
			k.HelmCharts = append(k.HelmCharts, entry)
			o.reported = append(o.reported, HelmCharts)
		case err != nil:
			return err
		default:
			name := fmt.Sprintf("helmCharts[%d].yaml", i)
			k.Resources = append(k.Resources, name)
			o.written[outside(filepath.Join(folder, name))] = objects
		}
	}
	return nil
}

func valuesFiles(entry types.HelmChart) []string {
	if entry.ValuesFile == "" {
		return entry.AdditionalValuesFiles
	}
	return append([]string{entry.ValuesFile}, entry.AdditionalValuesFiles...)
}

// localChart follows chartExistsLocally of the library's HelmChartInflationGenerator.
func (o *overlay) localChart(folder string, k *types.Kustomization, entry types.HelmChart) string {
	globals := cmp.Or(k.HelmGlobals, &types.HelmGlobals{})
	home := filepath.Join(folder, cmp.Or(globals.ChartHome, types.HelmDefaultHome))
	if entry.Version != "" && entry.Repo != "" {
		home = filepath.Join(home, entry.Name+"-"+entry.Version)
	}
	if path := filepath.Join(home, entry.Name); o.files.IsDir(path) {
		return outside(path)
	}
	return ""
}

func (o *overlay) render(folder string, c Chart) ([]byte, error) {
	c.Files = map[string][]byte{}
	for _, name := range valuesFiles(c.HelmChart) {
		path := o.files.resolve(filepath.Join(folder, name))
		if o.limits != types.LoadRestrictionsNone && !strings.HasPrefix(path, folder+string(filepath.Separator)) {
			return nil, &format.Error{File: outside(folder), Field: "helmCharts", What: name + " is outside of the kustomization's folder"}
		}
		data, err := o.files.ReadFile(path)
		if err != nil {
			return nil, err
		}
		c.Files[name] = data
	}
	return o.remote.Chart(c)
}
