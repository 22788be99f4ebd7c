package revision

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// A commit rarely has the dependencies of its charts, and helm looks for them in each chart's folder charts. They come from the work
// tree, where helm dependency build has put them.

type dependency struct{ Name, Repository string }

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
	for _, d := range dependenciesOf(v.inTree(chart)) {
		if entry := d.entryIn(present); entry != "" && d.entryIn(old) == "" {
			if err := v.addDependency(chart, d, entry); err != nil {
				return err
			}
		}
	}
	return nil
}

// addDependency copies an entry of the folder charts. If that was made of a folder that has changed, it copies the old folder instead.
func (v *Version) addDependency(chart string, d dependency, entry string) error {
	from, to := filepath.Join(chart, "charts", entry), filepath.Join(v.inTree(chart), "charts", entry)
	relative, isLocal := strings.CutPrefix(d.Repository, "file://")
	source := filepath.Join(chart, relative)
	old, err := filepath.EvalSymlinks(v.inTree(source))
	if !isLocal || err != nil || !isBelow(old, withoutLinks(v.root)) || isBelow(withoutLinks(to), old) {
		return copyTo(to, from)
	}
	if err := v.addDependencies(source); err != nil {
		return err
	}
	if sameFiles(source, old) {
		return copyTo(to, from)
	}
	return copyTo(strings.TrimSuffix(to, ".tgz"), old)
}

// inTree returns the place of a present path in the old tree, whether or not git ignores it.
func (v *Version) inTree(path string) string {
	relative, _ := filepath.Rel(v.base, path) // Both are absolute.
	return filepath.Join(v.root, relative)
}

// dependenciesOf leaves mistakes to helm.
func dependenciesOf(chart string) (all []dependency) {
	for _, name := range []string{"Chart.yaml", "requirements.yaml"} {
		var file struct{ Dependencies []dependency }
		if path := filepath.Join(chart, name); !isLink(path) {
			data, _ := os.ReadFile(path)
			_ = yaml.Unmarshal(data, &file)
		}
		all = append(all, file.Dependencies...)
	}
	return all
}

// entryIn returns the name of the dependency's folder or archive in a folder, or "".
func (d dependency) entryIn(folder string) string {
	name := regexp.MustCompile(`^` + regexp.QuoteMeta(d.Name) + `(-v?\d+\.\d.*)?$`)
	entries, _ := os.ReadDir(folder) // The folder need not exist.
	for _, entry := range entries {
		if name.MatchString(entry.Name()) {
			return entry.Name()
		}
	}
	return ""
}

// copyTo copies a file or a folder. A link stays a link, so that the rules for what it leads to still apply.
func copyTo(to, from string) error {
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	switch {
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
