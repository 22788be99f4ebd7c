package chartfiles

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios/internal/files/folders"
)

// DefinesPrefix reports whether the chart's own files define a template whose name has a prefix.
func (c *Chart) DefinesPrefix(prefix string) bool {
	return slices.ContainsFunc(c.templates(), regexp.MustCompile(`\bdefine\s+"`+regexp.QuoteMeta(prefix)).MatchString)
}

// conditionsOfCalls returns the conditions under which some defined templates are called, also through further ones.
func (c *Chart) conditionsOfCalls(names []string) (conditions []string) {
	names = slices.Clone(names)
	for i := 0; i < len(names); i++ {
		for _, text := range c.templates() {
			s := searchCalls(text, names[i])
			conditions = append(conditions, s.conditions...)
			names = append(names, slices.DeleteFunc(s.definitions, func(name string) bool { return slices.Contains(names, name) })...)
		}
	}
	return conditions
}

// searchCalls takes the lines that call a defined template for edited ones.
func searchCalls(text, name string) branchSearch {
	if !strings.Contains(text, name) {
		return branchSearch{}
	}
	call := regexp.MustCompile(`\b(include|template)\s+"` + regexp.QuoteMeta(name) + `"`)
	lines := map[int]bool{}
	for i, line := range strings.Split(text, "\n") {
		lines[i+1] = call.MatchString(line)
	}
	return search(text, lines)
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
