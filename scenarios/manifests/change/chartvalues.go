package change

import (
	"bytes"
	"path/filepath"
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/chartfiles"
)

// helm does not say which values a chart reads. An edited value matters if the chart differs with the old one.

// filesOfValues returns the chart's own values, and then those that take precedence.
func filesOfValues(c *manifests.ChartRendering) []string {
	return append([]string{filepath.Join(c.Request.Chart, "values.yaml")}, c.Request.Values...)
}

func textsOfValues(c *manifests.ChartRendering) (texts [][]byte) {
	for _, file := range filesOfValues(c) {
		text, _ := c.Read(file) // A chart need not have values.
		texts = append(texts, text)
	}
	return texts
}

// indexOfValues returns -1 unless a path is one of filesOfValues. c may be nil.
func indexOfValues(c *manifests.ChartRendering, path string) int {
	if c == nil {
		return -1
	}
	return slices.IndexFunc(filesOfValues(c), func(file string) bool { return outfile.Resolved(file) == outfile.Resolved(path) })
}

// unreadValues returns the line of each edited value that is not known to matter.
func unreadValues(c *manifests.ChartRendering, e diff.Edit) []int {
	if lines, isKnown := c.Searched[e.Path]; isKnown {
		return slices.Clone(lines)
	}
	texts := textsOfValues(c)
	var lines []int
	at := indexOfValues(c, e.Path)
	for i, key := range chartfiles.EditedKeys(e.Old, e.Present) {
		if i >= chartfiles.MostKeys || slices.ContainsFunc(texts[at+1:], key.IsSetIn) || !differsWith(c, key.Undone(texts[:at])) {
			lines = manifests.AppendNew(lines, key.Line)
		}
	}
	c.Searched[e.Path] = lines
	return slices.Clone(lines)
}

// differsWith reports whether further values change anything but the lines that are random.
func differsWith(c *manifests.ChartRendering, values string) bool {
	other, err := renderFurther(c, values)
	if err != nil { // A schema also refuses values that no template reads.
		return chartfiles.IsAccident(err) || chartfiles.IsGuard(err)
	}
	lines, isComparable := differingLines(c.Manifests, other)
	if isComparable && len(lines) > 0 && c.Random == nil {
		c.Random = map[int]bool{}
		again, _ := renderFurther(c, "{global: {}}") // This changes no value, but helm runs again.
		always, _ := differingLines(c.Manifests, again)
		for _, line := range always {
			c.Random[line] = true
		}
	}
	return !isComparable || slices.ContainsFunc(lines, func(line int) bool { return !c.Random[line] })
}

func renderFurther(c *manifests.ChartRendering, values string) ([]byte, error) {
	request := c.Request
	request.Further = values
	other, err := c.Render(request)
	return other.Manifests, err
}

// differingLines reports false if the number of lines differs.
func differingLines(a, b []byte) (indices []int, isComparable bool) {
	own, others := bytes.Split(a, []byte("\n")), bytes.Split(b, []byte("\n"))
	if len(own) != len(others) {
		return nil, false
	}
	for i := range own {
		if !bytes.Equal(own[i], others[i]) {
			indices = append(indices, i)
		}
	}
	return indices, true
}
