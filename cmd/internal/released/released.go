// Package released reads and extends the lists of what Fauxkube has released. A list is a folder of text files with one
// feature on each line, such as a function with its signature, or a flag with its type. The lists are in .ci/api, whose
// README.md describes them.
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

const (
	// firstFile has the features of the first release that the second one lacked. Only these may be exceptions.
	firstFile = "f9a0d32.txt"
	// exceptFile has those of them that cannot come back.
	exceptFile = "except.txt"
)

// List is what has been released of one kind.
type List struct {
	folder   string
	features []entry
	except   []entry
}

// entry is a feature and where it is listed.
type entry struct {
	text, file string
	line       int
}

// Present is what exists today.
type Present struct {
	// Features are the lines that a list gets.
	Features []string
	// Implied are further lines that hold. For example, a method of T is also a method of *T.
	Implied []string
	// Normalize, if not nil, gives all spellings of a feature the same text.
	Normalize func(string) string
}

func (p Present) normalize(text string) string {
	if p.Normalize == nil {
		return text
	}
	return p.Normalize(text)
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
			e := entry{strings.TrimSpace(text), file.Name(), i + 1}
			switch {
			case e.text == "" || strings.HasPrefix(e.text, "#"):
			case e.file == exceptFile:
				l.except = append(l.except, e)
			default:
				l.features = append(l.features, e)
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

// Check returns an error with a line for each listed feature that is not present, and for each exception that is not needed
// or not allowed.
func (l *List) Check(p Present) error {
	if len(l.features) == 0 {
		return fmt.Errorf("%s lists nothing", l.folder)
	}
	present := map[string]bool{}
	for _, text := range slices.Concat(p.Features, p.Implied) {
		present[p.normalize(text)] = true
	}
	var problems []error
	report := func(e entry, problem string) {
		problems = append(problems, fmt.Errorf("%s:%d: %s: %s", filepath.Join(l.folder, e.file), e.line, problem, e.text))
	}
	for _, e := range l.features {
		excepted := e.file == firstFile && slices.ContainsFunc(l.except, func(x entry) bool { return x.text == e.text })
		if !present[p.normalize(e.text)] && !excepted {
			report(e, "released, but removed or changed")
		}
	}
	for _, x := range l.except {
		if !slices.ContainsFunc(l.features, func(e entry) bool { return e.file == firstFile && e.text == x.text }) {
			report(x, "only lines of "+firstFile+" may be exceptions")
		} else if present[p.normalize(x.text)] {
			report(x, "an exception, but present")
		}
	}
	return errors.Join(problems...)
}

// Append adds the features that are not listed yet to a file of the list, and returns their number.
func (l *List) Append(file string, p Present) (int, error) {
	listed := map[string]bool{}
	for _, e := range l.features {
		listed[p.normalize(e.text)] = true
	}
	added := map[string]bool{}
	for _, text := range p.Features {
		if !listed[p.normalize(text)] {
			added[text] = true
		}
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
