package revision

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	"sigs.k8s.io/yaml"
)

// dependency is what a chart asks for. Version may be a range.
type dependency struct{ Name, Version, Repository string }

type chartFile struct {
	Version      string
	Dependencies []dependency
}

// readChartFiles reads some files of a chart as one. It leaves mistakes to helm.
func readChartFiles(chart string, names ...string) (file chartFile) {
	for _, name := range names {
		if path := filepath.Join(chart, name); !isLink(path) {
			data, _ := os.ReadFile(path)
			_ = yaml.Unmarshal(data, &file)
		}
	}
	return file
}

func declaredIn(chart string) []dependency {
	return readChartFiles(chart, "Chart.yaml", "requirements.yaml").Dependencies
}

// lockedIn returns the dependency with the version in a chart's lock, if that has one.
func (d dependency) lockedIn(chart string) dependency {
	for _, locked := range readChartFiles(chart, "Chart.lock", "requirements.lock").Dependencies {
		if locked.Name == d.Name && d.allows(locked.Version) {
			d.Version = locked.Version
		}
	}
	return d
}

func (d dependency) allows(version string) bool {
	constraint, err := semver.NewConstraint(d.Version)
	parsed, versionErr := semver.NewVersion(version)
	return d.Version == "" || d.Version == version || err == nil && versionErr == nil && constraint.Check(parsed)
}

// built is a folder or an archive in a chart's folder charts.
type built struct{ entry, version string }

// builtIn returns all versions of the dependency that a chart has.
func (d dependency) builtIn(chart string) (all []built) {
	name := regexp.MustCompile(`^` + regexp.QuoteMeta(d.Name) + `(?:-(v?\d+\.\d.*))?$`)
	entries, _ := os.ReadDir(filepath.Join(chart, "charts")) // The folder need not exist.
	for _, e := range entries {
		if found := name.FindStringSubmatch(e.Name()); found != nil {
			unpacked := readChartFiles(filepath.Join(chart, "charts", e.Name()), "Chart.yaml")
			all = append(all, built{entry: e.Name(), version: cmp.Or(unpacked.Version, strings.TrimSuffix(found[1], ".tgz"))})
		}
	}
	return all
}

// isAskedFor reports whether what the present chart has built is a dependency that the old chart declares.
func (d dependency) isAskedFor(b built, old, present string) bool {
	wanted := d.lockedIn(old)
	declared := declaredIn(present)
	if slices.Contains(declared, d) && (wanted == d || wanted == d.lockedIn(present)) { // The change leaves it alone.
		return true
	}
	isForNewRequest := slices.ContainsFunc(declared, func(other dependency) bool {
		isSame := other.Repository == d.Repository && wanted.Version == b.version
		return other.Name == d.Name && !isSame && other.lockedIn(present).allows(b.version)
	})
	return wanted.allows(b.version) && !isForNewRequest
}
