package change

import (
	"path/filepath"
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/chartfiles"
)

// Users install a chart with other values than those of a target. An edit in a part that these values turn off is thus not judged.

// mostBranches limits the edited branches that are searched for each target, because each may take a run of helm.
const mostBranches = 60

// templateNameIn is templateName for a rendered chart. c may be nil.
func templateNameIn(c *manifests.ChartRendering, path string) string {
	if c == nil {
		return ""
	}
	return templateName(c.Request.Chart, path)
}

// templateName returns the path in a chart of one of its own templates, or "" for other files.
func templateName(chart, path string) string {
	name, err := filepath.Rel(outfile.Resolved(filepath.Join(chart, "templates")), outfile.Resolved(path))
	if err != nil || !filepath.IsLocal(name) {
		return ""
	}
	return filepath.Join("templates", name)
}

// unrenderedParts returns a line for each edited or removed branch of a template that is not known to be rendered. old may be nil.
func unrenderedParts(c *manifests.ChartRendering, name string, e diff.Edit, old *manifests.ChartRendering) []int {
	if lines, isKnown := c.Searched[name]; isKnown {
		return slices.Clone(lines)
	}
	var lines []int
	for _, b := range unreachedLines(c, name, e) {
		lines = manifests.AppendNew(lines, b.Line)
	}
	if old != nil && len(lines) == 0 {
		for _, b := range unreachedLines(old, name, diff.Edit{Old: e.Present, Present: e.Old}) {
			lines = manifests.AppendNew(lines, chartfiles.LineAfterEdit(string(e.Old), string(e.Present), b.Line))
		}
	}
	c.Searched[name] = lines
	return slices.Clone(lines)
}

func unreachedLines(c *manifests.ChartRendering, name string, e diff.Edit) []chartfiles.Branch {
	branches := chartfiles.EditedBranches(string(e.Old), string(e.Present))
	if c.Branches+len(branches) > mostBranches {
		return branches
	}
	c.Branches += len(branches)
	unreached, err := chartfiles.Unreached(string(e.Present), branches, func(text string) error {
		request := c.Request
		request.Replaced = map[string]string{name: text}
		_, err := c.Render(request)
		return err
	})
	if err != nil {
		return branches
	}
	return unreached
}
