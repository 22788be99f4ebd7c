package strict

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

var (
	//go:embed additions/runtime.go.txt
	runtimeAddition string
	//go:embed additions/maps.go.txt
	mapsAddition string
)

// overlayName is the name of the file for go build -overlay.
const overlayName = "overlay.json"

// PlaceError says that the sources of a Go version are not as the edits expect.
type PlaceError struct {
	File, Function, Text string
	Found, Want          int
}

func (e *PlaceError) Error() string {
	place := e.File
	if e.Function != "" {
		place += ", function " + e.Function
	}
	return fmt.Sprintf("strict mode does not know this version of Go: %s: found %q %d times, want %d", place, e.Text, e.Found, e.Want)
}

// Below returns files of the standard library by their paths.
func Below(goroot string, files map[string]string) map[string]string {
	all := map[string]string{}
	for name, text := range files { //sim:unordered it fills a map
		all[filepath.Join(goroot, "src", name)] = text
	}
	return all
}

// WriteOverlay writes an overlay that gives files, by their paths, other texts. It returns the path of the file for go build -overlay.
func WriteOverlay(folder string, files map[string]string) (string, error) {
	folder, err := filepath.Abs(folder)
	if err != nil {
		return "", err
	}
	overlay := struct{ Replace map[string]string }{map[string]string{}}
	for i, name := range slices.Sorted(maps.Keys(files)) {
		// The extension keeps the go command from taking the folder for packages of the user's module.
		path := filepath.Join(folder, fmt.Sprintf("%d_%s.txt", i, filepath.Base(name)))
		if err := write(path, []byte(files[name])); err != nil {
			return "", err
		}
		overlay.Replace[name] = path
	}
	data, err := json.MarshalIndent(overlay, "", "  ")
	if err != nil {
		return "", err
	}
	path := filepath.Join(folder, overlayName)
	return path, write(path, append(data, '\n'))
}

func write(path string, data []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return err
	}
	return os.WriteFile(path, data, 0o666)
}

// strictFiles applies the edits of strict mode and of programs, adds the files of strict mode, and returns the texts by the files' names.
func strictFiles(source, variable string) (map[string]string, error) {
	own, err := editsFor(source)
	if err != nil {
		return nil, err
	}
	files := map[string]string{
		"runtime/fauxkube_strict.go":               runtimeAddition + fmt.Sprintf("\nconst strictVariable = %q\n", variable),
		"internal/runtime/maps/fauxkube_strict.go": mapsAddition,
	}
	if err := applyAll(source, files, slices.Concat(own, programEdits)); err != nil {
		return nil, err
	}
	return files, nil
}

// applyAll changes files. It reads those that are missing from the folder source.
func applyAll(source string, files map[string]string, all []edit) (err error) {
	for _, e := range all {
		text, known := files[e.file]
		if !known {
			data, err := os.ReadFile(filepath.Join(source, e.file))
			if err != nil {
				return fmt.Errorf("strict mode cannot read the sources of Go: %w", err)
			}
			text = string(data)
		}
		if files[e.file], err = e.apply(text); err != nil {
			return err
		}
	}
	return nil
}

// apply relies on gofmt's layout: a function begins and ends at the left margin.
func (e edit) apply(text string) (string, error) {
	from, to := 0, len(text)
	if e.function != "" {
		head := "\nfunc " + e.function + "("
		if found := strings.Count(text, head); found != 1 {
			return "", &PlaceError{File: e.file, Text: head[1:], Found: found, Want: 1}
		}
		from = strings.Index(text, head) + 1
		end := "\n}\n"
		if e.old == opening {
			end = "\n"
		}
		to = from + strings.Index(text[from:], end) + 1
	}
	if found := strings.Count(text[from:to], e.old); found != e.count {
		return "", &PlaceError{e.file, e.function, e.old, found, e.count}
	}
	return text[:from] + strings.ReplaceAll(text[from:to], e.old, e.new) + text[to:], nil
}
