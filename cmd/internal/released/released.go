// Package released reads and extends the lists of what Fauxkube has released. A list is a folder of text files with one
// feature on each line, such as a flag with its type. The lists are in .ci/api, whose README.md describes them.
package released

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// List is what has been released of one kind.
type List struct {
	folder   string
	features []entry
}

// entry is a feature and where it is listed.
type entry struct {
	text, file string
	line       int
}

// Read reads the files *.txt of a folder. It ignores empty lines and lines that begin with #.
func Read(folder string) (*List, error) {
	files, err := os.ReadDir(folder)
	if err != nil {
		return nil, err
	}
	l := &List{folder: folder}
	for _, file := range files {
		if filepath.Ext(file.Name()) != ".txt" {
			continue
		}
		data, err := os.ReadFile(filepath.Join(folder, file.Name()))
		if err != nil {
			return nil, err
		}
		for i, text := range strings.Split(string(data), "\n") {
			if text = strings.TrimSpace(text); text != "" && !strings.HasPrefix(text, "#") {
				l.features = append(l.features, entry{text, file.Name(), i + 1})
			}
		}
	}
	return l, nil
}

// Features returns the listed lines, ordered by file and line.
func (l *List) Features() []string {
	texts := make([]string, len(l.features))
	for i, e := range l.features {
		texts[i] = e.text
	}
	return texts
}

// Check returns an error with a line for each listed feature that is not present.
func (l *List) Check(present []string) error {
	if len(l.features) == 0 {
		return fmt.Errorf("%s lists nothing", l.folder)
	}
	var problems []error
	for _, e := range l.features {
		if !slices.Contains(present, e.text) {
			path := filepath.Join(l.folder, e.file)
			problems = append(problems, fmt.Errorf("%s:%d: released, but removed or changed: %s", path, e.line, e.text))
		}
	}
	return errors.Join(problems...)
}

// Append adds the present features that are not listed yet to a file of the list, and returns their number.
func (l *List) Append(file string, present []string) (int, error) {
	added := map[string]bool{}
	for _, text := range present {
		added[text] = true
	}
	for _, e := range l.features {
		delete(added, e.text)
	}
	if len(added) == 0 {
		return 0, nil
	}
	f, err := os.OpenFile(filepath.Join(l.folder, file), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return 0, err
	}
	_, err = fmt.Fprintln(f, strings.Join(slices.Sorted(maps.Keys(added)), "\n"))
	return len(added), errors.Join(err, f.Close())
}
