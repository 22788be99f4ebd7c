package gitops

import (
	"cmp"
	"path"
	"path/filepath"
	"slices"
)

// SkippedChart is what a unit says about a chart that is not rendered.
type SkippedChart struct {
	// Name and Version are empty if they are not known. Version may be a range.
	Name, Version      string
	Release, Namespace string
	// Values are YAML documents; a later one takes precedence. Section is the key below which they are for a dependency, or empty.
	Values  [][]byte
	Section string
}

// addSkippedRelease records the chart of a HelmRelease.
func (f *follower) addSkippedRelease(u *Unit, spec *releaseSpec, c Chart) {
	skipped := SkippedChart{Name: spec.Chart.Spec.Chart, Version: u.wantedVersion, Release: c.Release, Namespace: c.Namespace}
	skipped.Values = append(slices.Clone(c.Values), encode(spec.Values))
	if ref := spec.ChartRef; ref != nil && ref.Kind == "OCIRepository" {
		_, s := f.describe(u, *ref, "")
		skipped.Name = path.Base(s.url)
		skipped.Version = s.revision
	}
	u.SkippedCharts = append(u.SkippedCharts, skipped)
}

// addSkippedSource records a source of an Application, if that is a chart.
func (u *Unit) addSkippedSource(s argoSource, c Chart) {
	if s.Chart == "" && s.Helm == nil {
		return
	}
	h := cmp.Or(s.Helm, &argoHelm{})
	u.SkippedCharts = append(u.SkippedCharts, SkippedChart{
		Name: s.Chart, Version: s.TargetRevision, Release: cmp.Or(h.ReleaseName, u.GetName()), Namespace: cmp.Or(h.Namespace, u.Target),
		Values: append(slices.Clone(c.Values), encode(h.ValuesObject)),
	})
}

// addSkippedDependencies records those that a chart is rendered without. One with a condition may be turned off, so it is left out.
func (u *Unit) addSkippedDependencies(t *tree, c Chart, file chartFile) {
	for _, d := range file.Dependencies {
		if !slices.Contains(c.Without, d.Name) || d.Condition != "" {
			continue
		}
		defaults, _ := t.read(filepath.Join(c.Path, "values.yaml")) // A chart need not have one.
		u.SkippedCharts = append(u.SkippedCharts, SkippedChart{
			Name: d.Name, Version: d.Version, Release: c.Release, Namespace: c.Namespace,
			Values: append([][]byte{defaults}, c.Values...), Section: cmp.Or(d.Alias, d.Name),
		})
	}
}
