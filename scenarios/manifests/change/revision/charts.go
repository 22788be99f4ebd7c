package revision

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A commit rarely has the dependencies of its charts, and helm looks for them in each chart's folder charts. They come from the work
// tree, where helm dependency build has put them, as far as these are the versions that the commit asks for.

// addDependencies gives the old version of a chart the dependencies that it declares and lacks. chart is the present path.
func (v *Version) addDependencies(chart string) error {
	pending := slices.Index(v.charts, chart)
	if pending < 0 {
		return nil
	}
	v.charts = slices.Delete(v.charts, pending, pending+1)
	present, old := filepath.Join(chart, "charts"), filepath.Join(v.inTree(chart), "charts")
	if isLink(old) || isLink(present) { // Nothing is read or written through a link.
		return nil
	}
	v.noteOutdated(chart)
	isCommitted := func(d dependency) bool { return len(d.builtIn(v.inTree(chart))) > 0 }
	for _, d := range slices.DeleteFunc(declaredIn(v.inTree(chart)), isCommitted) {
		if err := v.addDependency(chart, d); err != nil {
			return err
		}
	}
	return nil
}

// addDependency copies the entries of the folder charts that the old version asks for.
func (v *Version) addDependency(chart string, d dependency) error {
	old := v.inTree(chart)
	relative, isLocal := strings.CutPrefix(d.Repository, "file://")
	source := filepath.Join(chart, relative)
	oldSource, err := filepath.EvalSymlinks(v.inTree(source))
	if isLocal && err == nil && isBelow(oldSource, withoutLinks(v.root)) && !isBelow(withoutLinks(old), oldSource) {
		return v.addLocalDependency(chart, d, source)
	}
	right := slices.DeleteFunc(d.builtIn(chart), func(b built) bool { return !d.isAskedFor(b, old, chart) })
	for _, b := range right {
		if err := copyTo(filepath.Join(old, "charts", b.entry), filepath.Join(chart, "charts", b.entry)); err != nil {
			return err
		}
	}
	if len(right) > 0 || !isFolder(filepath.Join(chart, "charts")) {
		return nil
	}
	v.unbuilt[old] = d.lockedIn(old)
	return os.MkdirAll(filepath.Join(old, "charts"), 0o700) // Otherwise Path may lead to the present one.
}

// addLocalDependency copies what was built of a folder of the repository. If that has changed, it copies the old folder instead.
func (v *Version) addLocalDependency(chart string, d dependency, source string) error {
	if err := v.addDependencies(source); err != nil {
		return err
	}
	old, to := withoutAnyLink(v.inTree(source)), filepath.Join(v.inTree(chart), "charts")
	all := d.builtIn(chart)
	isKept := slices.Contains(declaredIn(chart), d)
	switch {
	case len(all) == 0 && isKept:
		return nil
	case len(all) == 0:
		return copyTo(filepath.Join(to, filepath.Base(old)), old)
	case isKept && sameFiles(source, old):
		return copyTo(filepath.Join(to, all[0].entry), filepath.Join(chart, "charts", all[0].entry))
	}
	return copyTo(filepath.Join(to, strings.TrimSuffix(all[0].entry, ".tgz")), old)
}

// noteOutdated records the dependencies whose new version has not been built. helm would render the version that it finds.
func (v *Version) noteOutdated(chart string) {
	old := v.inTree(chart)
	for _, d := range declaredIn(chart) {
		wanted, all := d.lockedIn(chart), d.builtIn(chart)
		isChanged := !slices.Contains(declaredIn(old), d) || d.lockedIn(old) != wanted
		if isChanged && len(all) > 0 && !slices.ContainsFunc(all, func(b built) bool { return wanted.allows(b.version) }) {
			const text = "the version %s of the dependency %s is not judged, because the chart has %s; run helm dependency update %s"
			v.gaps = append(v.gaps, gap{
				folder: chart, text: fmt.Sprintf(text, wanted.Version, d.Name, all[0].version, fromCurrent(chart)),
				isRemote: d.Repository != "" && !strings.HasPrefix(d.Repository, "file://"),
			})
		}
	}
}

// Unbuilt says which dependency the chart at an old path lacks, or returns "".
func (v *Version) Unbuilt(chart string) string {
	d, lacks := v.unbuilt[chart]
	if !lacks {
		return ""
	}
	return fmt.Sprintf("the version %s of its dependency %s is not at hand", d.Version, d.Name)
}

// inTree returns the place of a present path in the old tree, whether or not git ignores it.
func (v *Version) inTree(path string) string {
	relative, _ := filepath.Rel(v.base, path) // Both are absolute.
	return filepath.Join(v.root, relative)
}

// copyTo copies a file or a folder. A link stays a link, so that the rules for what it leads to still apply.
func copyTo(to, from string) error {
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	switch {
	case exists(to): // A chart can have one dependency under several aliases.
		return nil
	case isLink(from):
		return os.Symlink(from, to)
	case isFolder(from):
		return os.CopyFS(to, os.DirFS(from))
	}
	data, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return os.WriteFile(to, data, 0o600)
}

func isLink(path string) bool {
	_, err := os.Readlink(path)
	return err == nil
}
