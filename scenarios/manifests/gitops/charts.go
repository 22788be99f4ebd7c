package gitops

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

// someDigest stands for the first twelve digits of a commit or a digest.
const someDigest = "0123456789ab"

// chartRequest is what a unit asks of a chart, besides its values.
type chartRequest struct {
	// version is a version or a range, or empty.
	version string
	// build is the metadata that Flux puts into the version.
	build    string
	skipCRDs bool
}

// chartFile is a Chart.yaml.
type chartFile struct {
	Name, Version string
	Dependencies  []dependency
}

// chart renders a chart with those of its dependencies that are available.
func (f *follower) chart(u *Unit, t *tree, c Chart, r chartRequest) ([]Object, error) {
	if t.copies != nil {
		return nil, f.leaveOut(u, "charts of an ArtifactGenerator", false)
	}
	u.Files.Add(c.Path)
	names, isFolder := folders.List(t.read, c.Path)
	file := readChartFile(t, c.Path)
	if !isFolder && file.Name == "" {
		if _, err := t.locate(c.Path); err != nil {
			return nil, err
		}
		return nil, absentError{u.Problem("spec", "there is no chart %s", c.Path)}
	}
	if isFolder && !slices.Contains(names, "Chart.yaml") { // helm would first read all that is below it.
		return nil, u.Problem("spec", "the folder %s has no Chart.yaml", c.Path)
	}
	if err := f.checkVersion(u, file, r.version); err != nil {
		return nil, err
	}
	if version, err := semver.NewVersion(file.Version); err == nil && r.build != "" {
		edited, _ := version.SetMetadata(r.build) // The metadata is valid.
		c.Version = edited.String()
	}
	if err := f.addDependencies(u, t, &c, file); err != nil {
		return nil, err
	}
	if len(c.Without) > 0 && len(c.Subcharts) == 0 && !slices.Contains(names, "templates/") && !slices.Contains(names, "charts/") {
		return nil, checkSkipped(u, c)
	}
	objects, err := f.render(u, t, c, r.skipCRDs)
	if len(c.Without) > 0 && mayNeedDependency(err) {
		const text = "left out, because the chart fails without its skipped dependencies"
		f.warnings.add(CodeSkipped, text, c.Path)
		return nil, errSkipped
	}
	if err != nil && t.isPackage {
		return nil, u.aboutSource(err)
	}
	return objects, err
}

// checkSkipped returns errSkipped for a chart that is left out, unless helm would refuse its values whatever the chart is.
func checkSkipped(u *Unit, c Chart) error {
	for _, text := range c.Values {
		if err := yaml.Unmarshal(format.Text(text), new(fields)); err != nil {
			return u.Problem("spec", "its values are no YAML map: %v", err)
		}
	}
	return errSkipped
}

// mayNeedDependency reports whether helm may have failed for lack of a dependency's templates or default values.
//
//wording:allow helm is another program, and gives only a text.
func mayNeedDependency(err error) bool {
	if !errors.As(err, new(*format.Error)) || strings.Contains(err.Error(), "parse error at (") {
		return false
	}
	return strings.Contains(err.Error(), "helm template failed") && !strings.Contains(err.Error(), "YAML parse error")
}

// addDependencies does what helm dependency build does, as far as the sources are available.
func (f *follower) addDependencies(u *Unit, t *tree, c *Chart, file chartFile) error {
	if err := checkLock(u, t, c.Path, file); err != nil {
		return err
	}
	for _, d := range f.lackedDependencies(u, t, c.Path, file) {
		path, err := f.findDependency(u, t, c.Path, d)
		switch {
		case errors.Is(err, errSkipped):
			c.Without = append(c.Without, d.Name)
			if err := f.useChart(u, d.Name, cmp.Or(d.Version, "*")); err != nil {
				return err
			}
		case err != nil:
			return err
		default:
			c.Subcharts = append(c.Subcharts, path)
			u.Files.Add(path)
		}
	}
	return nil
}

func (f *follower) findDependency(u *Unit, t *tree, chart string, d dependency) (string, error) {
	s := source{url: d.Repository, chart: d.Name, remote: d.remote()}
	if relative, isLocal := strings.CutPrefix(d.Repository, "file://"); isLocal {
		if chart != t.root || filepath.IsLocal(relative) {
			return t.confine(filepath.Join(chart, relative))
		}
		s = source{url: d.Name} // The source has only the chart, and not the rest of its repository.
	}
	t, err := f.open(u, s)
	if err != nil {
		return "", err
	}
	if err := f.checkVersion(u, readChartFile(t, t.root), d.Version); err != nil {
		return "", err
	}
	return t.confine(t.root)
}

// checkVersion warns if the local copy of a chart is not the one that is asked for. It returns the result of useChart.
func (f *follower) checkVersion(u *Unit, file chartFile, wanted string) error {
	constraint, err := semver.NewConstraint(strings.ReplaceAll(wanted, "_", "+")) // A tag has _ in place of +.
	if err != nil || wanted == "" || wanted == "*" {
		return f.useChart(u, file.Name, "")
	}
	if version, err := semver.NewVersion(file.Version); err == nil && !constraint.Check(version) {
		f.warnings.add(CodeNotFollowed, "the local copy of a chart has another version than the one that is deployed",
			file.Name+" "+file.Version+" in place of "+wanted+" for "+u.String())
		return f.useChart(u, file.Name, wanted)
	}
	return f.useChart(u, file.Name, "")
}

// readChartFile describes a folder or an archive. It returns nothing for a broken chart, which helm reports.
func readChartFile(t *tree, path string) (file chartFile) {
	if _, isFolder := folders.List(t.read, path); !isFolder {
		archive, _ := t.read(path)
		_ = yaml.Unmarshal(chartFileIn(archive), &file)
		file.Dependencies = nil // They are packaged with it.
		return file
	}
	for _, name := range []string{"Chart.yaml", "requirements.yaml"} {
		if found := t.find(path, name); found != "" {
			data, _ := t.read(found)
			_ = yaml.Unmarshal(format.Text(data), &file)
		}
	}
	return file
}

func chartFileIn(archive []byte) []byte {
	const mostBytes = 100 << 20 // Helm's limit.
	unpacked, err := gzip.NewReader(bytes.NewReader(archive))
	if err != nil {
		return nil
	}
	for files := tar.NewReader(io.LimitReader(unpacked, mostBytes)); ; {
		header, err := files.Next()
		if err != nil {
			return nil
		}
		if _, name, _ := strings.Cut(header.Name, "/"); name == "Chart.yaml" {
			data, _ := io.ReadAll(files)
			return data
		}
	}
}
