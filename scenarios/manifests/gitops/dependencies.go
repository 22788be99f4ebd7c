package gitops

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

type dependency struct{ Name, Version, Repository, Alias, Condition string }

func (d dependency) remote() RemoteSource {
	return RemoteSource{URL: d.Repository, Chart: d.Name, Version: d.Version}
}

func (d dependency) isRemote() bool {
	return d.Repository != "" && !strings.HasPrefix(d.Repository, "file://")
}

func (d dependency) accepts(name, version string) bool {
	constraint, err := semver.NewConstraint(d.Version)
	parsed, noVersion := semver.NewVersion(version)
	return name == d.Name && (err != nil || noVersion == nil && constraint.Check(parsed))
}

func (d dependency) isAmong(copies []chartFile) bool {
	return slices.ContainsFunc(copies, func(c chartFile) bool { return c.Name == d.Name })
}

// lackedDependencies returns those that the folder charts does not have. With a Downloader, a copy of another version does not count.
func (f *follower) lackedDependencies(u *Unit, t *tree, chart string, file chartFile) (lacked []dependency) {
	if t.isPackage {
		return nil
	}
	copies, wanted := subchartsOf(t, chart), file.Dependencies
	lock := readLock(t, chart)
	if u.GetKind() == HelmRelease {
		wanted = f.preferLock(u, lock, wanted, copies)
	}
	if f.Downloader != nil {
		wanted = lock.narrow(wanted)
		copies = withoutOutdated(copies, wanted)
	}
	for _, c := range copies {
		_ = f.useChart(u, c.Name, "") // What is at hand is never refused.
	}
	for _, d := range wanted {
		f.downloads.name(d.remote())
		isSame := func(other dependency) bool {
			return other.Name == d.Name && (f.Downloader == nil || other.remote() == d.remote())
		}
		if d.Repository != "" && !d.isAmong(copies) && !slices.ContainsFunc(lacked, isSame) {
			lacked = append(lacked, d)
		}
	}
	return lacked
}

func subchartsOf(t *tree, chart string) (all []chartFile) {
	entries, _ := folders.List(t.read, filepath.Join(chart, "charts"))
	for _, entry := range entries {
		all = append(all, readChartFile(t, filepath.Join(chart, "charts", entry)))
	}
	return all
}

// withoutOutdated removes all copies of a remote chart if a version of it is missing.
func withoutOutdated(copies []chartFile, wanted []dependency) []chartFile {
	for _, d := range wanted {
		if d.isRemote() && !slices.ContainsFunc(copies, func(c chartFile) bool { return d.accepts(c.Name, c.Version) }) {
			copies = slices.DeleteFunc(copies, func(c chartFile) bool { return c.Name == d.Name })
		}
	}
	return copies
}
