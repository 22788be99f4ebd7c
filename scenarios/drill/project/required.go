package project

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
)

// A chart for others' use often requires values that its repository does not have. This file writes placeholders for them.

const (
	// valuesFolder has the files with placeholders.
	valuesFolder = ".fauxkube"
	valuesHead   = "# The chart requires these values. Replace the placeholders with typical ones.\n"
	mostRequired = 20
)

// fillRequired gives a chart that cannot be rendered a file of values. It keeps that only if the chart can then be read whole.
func (d *discovery) fillRequired(c *candidate) {
	file := path.Join(valuesFolder, strings.ReplaceAll(c.Name, "/", "-")+".yaml")
	if c.Chart == "" || len(c.Values) > 0 || c.requiredKey(c.err) == nil || c.folder.tree.has(file) {
		return
	}
	const forAll = 0o777
	if os.Mkdir(valuesFolder, forAll) == nil {
		defer func() { _ = os.Remove(valuesFolder) }() // It stays unless it is empty.
	}
	if info, err := os.Lstat(valuesFolder); err != nil || !info.IsDir() {
		return
	}
	filled := d.filled(c, file)
	if filled.err != nil {
		_ = os.Remove(file) // It need not exist.
		return
	}
	*c = filled
}

// filled returns a copy of a chart with placeholders for as many required values as it finds. It writes them to a file.
func (d *discovery) filled(c *candidate, file string) candidate {
	filled, values := *c, &unstructured.Unstructured{}
	for range mostRequired {
		key := c.requiredKey(filled.err)
		if key == nil || !addPlaceholder(values, key) {
			break
		}
		text, _ := yaml.Marshal(values.Object) // It has only maps, texts and numbers.
		filled.Values = Paths{file}
		_ = os.Remove(file) // It has the last attempt.
		if outfile.WriteNew(filepath.FromSlash(file), append([]byte(valuesHead), text...)) != nil {
			break
		}
		d.complete(&filled)
	}
	return filled
}

var (
	failedLine = regexp.MustCompile(`execution error at \([^/]+/([^:]+):(\d+):\d+\)`)
	// requiredValue matches both ways to call required, and the usual condition before fail.
	requiredValue = regexp.MustCompile(`required +"[^"]*" +\$?\.Values\.([\w.]+)|\.Values\.([\w.]+) *\| *required|` +
		`if +(?:not|empty) +\$?\.Values\.([\w.]+)[\s{}-]*fail`)
)

// requiredKey returns the path of the value whose lack has stopped helm, or nil.
//
//wording:allow Helm names the line of an error only in its text.
func (c *candidate) requiredKey(err error) []string {
	if err == nil {
		return nil
	}
	place := failedLine.FindStringSubmatch(err.Error())
	if place == nil || !filepath.IsLocal(place[1]) {
		return nil
	}
	lines := strings.Split(string(c.folder.tree.text(path.Join(c.Chart, place[1]))), "\n")
	n, _ := strconv.Atoi(place[2]) // It has only digits.
	n = min(n, len(lines))
	for _, first := range []int{n - 1, n - 2} {
		if match := requiredValue.FindStringSubmatch(strings.Join(lines[max(first, 0):n], "\n")); match != nil {
			return strings.Split(strings.Join(match[1:], ""), ".")
		}
	}
	return nil
}

// addPlaceholder reports whether the value was not set before.
func addPlaceholder(values *unstructured.Unstructured, key []string) bool {
	const port int64 = 8080
	values.Object = values.UnstructuredContent()
	if _, isSet, _ := unstructured.NestedFieldNoCopy(values.Object, key...); isSet {
		return false
	}
	if strings.HasSuffix(strings.ToLower(key[len(key)-1]), "port") {
		return unstructured.SetNestedField(values.Object, port, key...) == nil
	}
	return unstructured.SetNestedField(values.Object, "placeholder", key...) == nil
}

// placeholderFiles returns the files that fillRequired has written.
func (c *contents) placeholderFiles() (all []string) {
	for _, t := range c.targets {
		all = append(all, t.Values...)
	}
	return slices.DeleteFunc(all, func(file string) bool { return path.Dir(file) != valuesFolder })
}
