package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/hunt"
)

// huntFolder is where hunts in one scenario write: a journal, a page, and three files for each finding. Files that no hunt has written
// stay as they are.
type huntFolder struct {
	path, scenario string
	// file is where the scenario comes from.
	file string
}

const (
	// journalHead begins every journal.
	journalHead = "# journal of fauxkube hunt: "
	// writtenByHunt ends every page and every story.
	writtenByHunt = "<!-- written by fauxkube hunt -->\n"
)

// newHuntFolder returns the folder for a scenario, or an error if somebody else's files are in the way.
func newHuntFolder(path string, s source) (*huntFolder, error) {
	f := &huntFolder{path: path, scenario: s.scenario.Metadata.Name, file: s.file(path)}
	for _, name := range []string{f.journalPath(), f.in(f.scenario + ".html")} {
		if !isOfHunt(name) {
			return nil, fmt.Errorf("%s was not written by a hunt, and would be overwritten: move it, or name another folder with --out", name)
		}
	}
	return f, nil
}

// file says where a scenario comes from, seen from a folder, so that both can be moved together.
func (s source) file(from string) string {
	if s.words[0] == "-f" {
		flags := slices.IndexFunc(s.words, func(word string) bool { return strings.HasPrefix(word, "--") })
		return layout.Command(s.words[:flags]...)
	}
	if s.scenario.File == "" {
		return "the library"
	}
	base, errFrom := filepath.Abs(from)
	target, errTo := filepath.Abs(s.scenario.File)
	relative, err := filepath.Rel(base, target)
	if errors.Join(errFrom, errTo, err) != nil {
		return s.scenario.File
	}
	return filepath.ToSlash(relative)
}

func (f *huntFolder) in(name string) string { return filepath.Join(f.path, name) }

func (f *huntFolder) journalPath() string { return f.in(f.scenario + ".journal") }

// isOfHunt reports whether a file may be replaced: it does not exist, it is empty, or a hunt has written it.
func isOfHunt(path string) bool {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return false
	}
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) || err == nil && len(data) == 0 {
		return true
	}
	return err == nil && (bytes.HasPrefix(data, []byte(journalHead)) || bytes.HasPrefix(data, []byte(hunt.FoundBy)) || bytes.HasSuffix(data, []byte(writtenByHunt)))
}

// write writes a file of the hunt, which isOfHunt then knows by its end.
func (f *huntFolder) write(name string, text []byte) error {
	return writeFile(name, append(text, "\n"+writtenByHunt...))
}

func writeFile(name string, text []byte) error {
	if err := os.WriteFile(name, text, 0o666); err != nil {
		return fmt.Errorf("%s cannot be written: %w", name, reason(err))
	}
	return nil
}

// free returns a path for the files of a finding, without extension, at which nobody else has any.
func (f *huntFolder) free(name string) string {
	path := f.in(name)
	for n := 2; ; n++ {
		if isOfHunt(path+".yaml") && isOfHunt(path+".md") && isOfHunt(path+".html") {
			return path
		}
		path = f.in(fmt.Sprintf("%s-%d", name, n))
	}
}

// journal is a file with what a hunt has tried.
type journal struct {
	*os.File
	earlier []byte
	// renewed says that there was a journal of another hunt in the same scenario.
	renewed bool
}

// openJournal opens the journal of earlier hunts, or begins one if there is none, or if seeds stand for something else now.
func (f *huntFolder) openJournal(identity string, fresh bool) (*journal, error) {
	path := f.journalPath()
	origin := fmt.Sprintf("%s%s from %s\n", journalHead, f.scenario, f.file)
	head := []byte(origin + "# " + identity + "\n")
	data, err := os.ReadFile(path)
	if len(data) > 0 && !fresh && !bytes.HasPrefix(data, []byte(origin)) {
		other, _, _ := strings.Cut(strings.TrimPrefix(string(data), journalHead), "\n")
		return nil, fmt.Errorf("%s is of another scenario with the same name: %s, and not from %s. Name another folder with --out, or forget that hunt with --fresh",
			path, other, f.file)
	}
	flags := os.O_WRONLY | os.O_CREATE | os.O_APPEND
	same := err == nil && bytes.HasPrefix(data, head) && !fresh
	if !same {
		flags |= os.O_TRUNC
	}
	renewed := err == nil && !same && !fresh
	file, err := os.OpenFile(path, flags, 0o666)
	if err != nil {
		return nil, fmt.Errorf("%s cannot be written: %w", path, reason(err))
	}
	if same {
		data = data[len(head):]
		if n := bytes.LastIndexByte(data, '\n') + 1; n < len(data) { // The last line was cut off.
			data = data[:n]
			if err := file.Truncate(int64(len(head) + n)); err != nil {
				return nil, err
			}
		}
		return &journal{File: file, earlier: data}, nil
	}
	_, err = file.Write(head)
	return &journal{File: file, renewed: renewed}, err
}

// putAside moves what earlier hunts have found in the scenario to another folder: it may not be true any more. It returns that folder, "" if
// there was nothing.
func (f *huntFolder) putAside() (folder string, err error) {
	old, _ := filepath.Glob(f.in(f.scenario + "-[0-9]*.yaml")) // The pattern is valid.
	for _, path := range old {
		data, err := os.ReadFile(path)
		if err != nil || !bytes.HasPrefix(data, []byte(hunt.FoundBy)) {
			continue
		}
		if all, err := scenarios.Decode(path, data); err != nil || all[0].Metadata.Name != f.scenario {
			continue // It is of a scenario whose name begins alike.
		}
		if folder == "" {
			if folder, err = f.earlier(); err != nil {
				return "", err
			}
		}
		for _, extension := range []string{".yaml", ".md", ".html"} {
			name := strings.TrimSuffix(path, ".yaml") + extension
			if extension != ".yaml" && !isOfHunt(name) {
				continue
			}
			err := os.Rename(name, filepath.Join(folder, filepath.Base(name)))
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				return "", fmt.Errorf("%s cannot be moved: %w", name, reason(err))
			}
		}
	}
	return folder, nil
}

// earlier creates a new folder for what earlier hunts have found.
func (f *huntFolder) earlier() (string, error) {
	for n := 1; ; n++ {
		folder := f.in(fmt.Sprintf("earlier/%s-%d", f.scenario, n))
		if _, err := os.Lstat(folder); err == nil {
			continue
		}
		if err := os.MkdirAll(folder, 0o777); err != nil {
			return "", fmt.Errorf("%s cannot be created: %w", folder, reason(err))
		}
		return folder, nil
	}
}

// dropRepeated removes from a folder what the hunt has found again, and the folder if nothing is left. It reports whether that is so.
func (f *huntFolder) dropRepeated(folder string) (empty bool) {
	old, _ := filepath.Glob(filepath.Join(folder, "*.yaml")) // The pattern is valid.
	for _, path := range old {
		before, errBefore := os.ReadFile(path)
		now, errNow := os.ReadFile(f.in(filepath.Base(path)))
		if errBefore != nil || errNow != nil || !bytes.Equal(before, now) {
			continue
		}
		for _, extension := range []string{".yaml", ".md", ".html"} {
			_ = os.Remove(strings.TrimSuffix(path, ".yaml") + extension) // What stays does no harm.
		}
	}
	return os.Remove(folder) == nil
}
