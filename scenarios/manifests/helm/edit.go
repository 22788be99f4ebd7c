package helm

import (
	"archive/tar"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Edit is a change that is made to a copy of a chart, as Argo CD and Flux do before they render it.
type Edit struct {
	// Version, if not empty, replaces the chart's.
	Version string
	// Subcharts are folders or .tgz files that are added to the folder charts. They replace the charts with their names.
	Subcharts []string
	// Without are the names of dependencies that are removed.
	Without []string
	// Next raises the last number of the version and of the appVersion.
	Next bool `json:",omitempty"`
	// Templates has other texts for some files, by their paths in the chart.
	Templates map[string]string `json:",omitempty"`
}

// readEdited reads a chart, or an edited copy that exists until remove is called. open is Release.Folders.
func readEdited(name string, e Edit, open ...string) (c *chart, remove func(), err error) {
	c, err = readChart(name, open...)
	if err != nil || e.Version == "" && !e.Next && len(e.Subcharts)+len(e.Without)+len(e.Templates) == 0 {
		return c, func() {}, err
	}
	folder, err := os.MkdirTemp("", "fauxkube-chart-")
	if err != nil {
		return nil, func() {}, err
	}
	remove = func() { _ = os.RemoveAll(folder) }
	if err := e.write(c, folder, open); err != nil {
		return nil, remove, err
	}
	c, err = loadChart(folder, openFolders{outfile.Resolved(folder)}, true)
	return c, remove, err
}

func (e Edit) write(c *chart, folder string, open []string) error {
	if err := c.unpackInto(folder); err != nil {
		return err
	}
	if err := e.writeSubcharts(filepath.Join(folder, "charts"), open); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(e.Templates)) {
		if err := writeBelow(folder, name, strings.NewReader(e.Templates[name])); err != nil {
			return err
		}
	}
	older := Edit{Without: e.Without}
	return errors.Join(e.rewrite(filepath.Join(folder, "Chart.yaml")), older.rewrite(filepath.Join(folder, "requirements.yaml")))
}

func (e Edit) writeSubcharts(folder string, open []string) error {
	copies, _ := os.ReadDir(folder) // It need not exist.
	replaced := slices.Clone(e.Without)
	for i, name := range e.Subcharts {
		inner, err := readChart(name, open...)
		if err != nil {
			return err
		}
		if err := inner.unpackInto(filepath.Join(folder, "chart-"+filepath.Base(inner.Name)+"-"+strconv.Itoa(i))); err != nil {
			return err
		}
		replaced = append(replaced, inner.Name)
	}
	if len(replaced) == 0 {
		return nil
	}
	var problems []error
	for _, entry := range copies {
		path := filepath.Join(folder, entry.Name())
		if c, err := loadChart(path, openFolders{outfile.Resolved(folder)}, true); err == nil && slices.Contains(replaced, c.Name) {
			problems = append(problems, os.RemoveAll(path))
		}
	}
	return errors.Join(problems...)
}

// rewrite edits a file that describes the chart, if it exists.
func (e Edit) rewrite(file string) error {
	data, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var fields map[string]json.RawMessage
	var lists struct{ Dependencies []json.RawMessage }
	if err != nil || yaml.Unmarshal(data, &fields) != nil || yaml.Unmarshal(data, &lists) != nil || fields == nil {
		return err // helm reports what is wrong with the text.
	}
	fields["dependencies"], _ = json.Marshal(slices.DeleteFunc(lists.Dependencies, func(raw json.RawMessage) bool {
		var d struct{ Name string }
		return json.Unmarshal(raw, &d) == nil && slices.Contains(e.Without, d.Name)
	}))
	if e.Version != "" {
		fields["version"], _ = json.Marshal(e.Version)
	}
	for _, name := range []string{"version", "appVersion"} {
		if e.Next && fields[name] != nil {
			fields[name], _ = json.Marshal(nextVersion(strings.Trim(string(fields[name]), `"`)))
		}
	}
	data, _ = json.Marshal(fields) // The values are valid JSON.
	return os.WriteFile(file, data, privateFile)
}

// versionNumbers matches the numbers of a version before any suffix, and the last of them.
var versionNumbers = regexp.MustCompile(`(?:\d+\.)*(\d{1,18})`)

// nextVersion returns a version without a number as it is.
func nextVersion(version string) string {
	at := versionNumbers.FindStringSubmatchIndex(version)
	if at == nil {
		return version
	}
	last, _ := strconv.Atoi(version[at[2]:at[3]]) // It has only digits.
	return version[:at[2]] + strconv.Itoa(last+1) + version[at[3]:]
}

// unpackInto writes the files of the chart into a folder.
func (c *chart) unpackInto(folder string) error {
	for _, path := range slices.Concat(c.ownPaths, c.otherPaths) {
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		if path == c.path {
			err = unpackArchive(file, folder)
		} else {
			err = writeBelow(folder, strings.TrimPrefix(path, c.path+string(filepath.Separator)), file)
		}
		if err = errors.Join(err, file.Close()); err != nil {
			return &format.Error{File: path, What: err.Error(), Cause: err}
		}
	}
	return nil
}

// unpackArchive relies on the limit of size that readChart has checked.
func unpackArchive(content io.Reader, folder string) error {
	unpacked, err := gzip.NewReader(content)
	if err != nil {
		return err
	}
	for archive := tar.NewReader(unpacked); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil && header.Typeflag == tar.TypeReg {
			_, inner, _ := strings.Cut(header.Name, "/") // The first part is the chart's name.
			err = writeBelow(folder, filepath.FromSlash(inner), archive)
		}
		if err != nil {
			return err
		}
	}
}

func writeBelow(folder, name string, content io.Reader) error {
	if !filepath.IsLocal(name) {
		return errors.New("the path " + name + " leads out of the chart")
	}
	data, err := io.ReadAll(content)
	if err != nil {
		return err
	}
	path := filepath.Join(folder, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return os.WriteFile(path, data, privateFile)
}
