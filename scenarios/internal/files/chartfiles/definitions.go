package chartfiles

import (
	"path/filepath"
	"regexp"
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/internal/files/folders"
)

// DefinesPrefix reports whether the chart's own files define a template whose name has a prefix.
func (c *Chart) DefinesPrefix(prefix string) bool {
	return slices.ContainsFunc(c.templates(), regexp.MustCompile(`\bdefine\s+"`+regexp.QuoteMeta(prefix)).MatchString)
}

// templates returns the texts of the chart's own ones.
func (c *Chart) templates() []string { return c.textsBelow(filepath.Join(c.path, "templates")) }

func (c *Chart) textsBelow(path string) (all []string) {
	names, isFolder := folders.List(c.read, path)
	if !isFolder && c.file(path) != nil {
		return []string{string(c.file(path).text)}
	}
	for _, name := range names {
		all = append(all, c.textsBelow(filepath.Join(path, name))...)
	}
	return all
}

// textsOfSubcharts returns those of the files in the folder charts. Archives stay packed.
func (c *Chart) textsOfSubcharts() []string { return c.textsBelow(filepath.Join(c.path, "charts")) }
