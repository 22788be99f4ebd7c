package hunt

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/hunt/shrink"
)

// folder is where hunts in one scenario write: a journal, a page, and three files for each finding. Files that no hunt has written
// stay as they are.
type folder struct {
	path, scenario string
	// origin is Options.Origin.
	origin string
}

// writtenByHunt ends every page and every story.
const writtenByHunt = "<!-- written by fauxkube hunt -->\n"

// create creates the folder. It returns an error if files of somebody else, or without fresh those of another scenario, are in the way.
func (f *folder) create(fresh bool) error {
	if err := os.MkdirAll(f.path, 0o777); err != nil {
		return fmt.Errorf("%s cannot be created: %w", f.path, reason(err))
	}
	const inTheWay = "%s was not written by a hunt, and would be overwritten: move it, or name another folder with --out"
	stored, err := batch.ReadJournal(f.journalPath())
	switch {
	case err != nil:
		return err
	case stored != nil && stored.Head.Command != journalCommand:
		return fmt.Errorf(inTheWay, f.journalPath())
	case !isOfHunt(f.pagePath()):
		return fmt.Errorf(inTheWay, f.pagePath())
	case stored != nil && !fresh && stored.Head.Subject != f.subject():
		return fmt.Errorf("%s is of another scenario with the same name: %s, and not from %s. Name another folder with --out, or forget that hunt with --fresh",
			f.journalPath(), stored.Head.Subject, f.origin)
	}
	return nil
}

// CheckFolder returns the error that Run would return because of Options.Folder. If the folder is new, it is removed again.
func CheckFolder(s *scenarios.Scenario, o Options) error {
	f := &folder{path: o.Folder, scenario: s.Metadata.Name, origin: o.Origin}
	if _, err := os.Lstat(f.path); err != nil {
		defer func() { _ = os.Remove(f.path) }() // An empty folder does no harm.
	}
	if err := f.create(o.Fresh); err != nil {
		return err
	}
	probe, err := os.CreateTemp(f.path, ".probe-")
	if err != nil {
		return fmt.Errorf("%s cannot be written: %w", f.path, reason(err))
	}
	return errors.Join(probe.Close(), os.Remove(probe.Name()))
}

// subject is batch.Head.Subject of the journal.
func (f *folder) subject() string { return f.scenario + " from " + f.origin }

// reason returns an error of the system without the paths that it names.
func reason(err error) error {
	if inner := errors.Unwrap(err); inner != nil {
		return inner
	}
	return err
}

func (f *folder) pagePath() string { return f.in(f.scenario + ".html") }

func (f *folder) in(name string) string { return filepath.Join(f.path, name) }

func (f *folder) journalPath() string { return f.in(f.scenario + ".journal") }

// isOfHunt reports whether a file may be replaced: it does not exist, it is empty, or a hunt has written it.
func isOfHunt(path string) bool {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return false
	}
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) || err == nil && len(data) == 0 {
		return true
	}
	return err == nil && (bytes.HasPrefix(data, []byte(shrink.FoundBy)) || bytes.HasSuffix(data, []byte(writtenByHunt)))
}

// writePage writes a page or a story, which isOfHunt then knows by its end.
func writePage(path string, render func(io.Writer) error) error {
	var text bytes.Buffer
	if err := render(&text); err != nil {
		return err
	}
	text.WriteString("\n" + writtenByHunt)
	return writeFile(path, text.Bytes(), 0o666)
}

func writeFile(path string, text []byte, mode fs.FileMode) error {
	if err := outfile.ReplaceFile(path, mode, text); err != nil {
		return fmt.Errorf("%s cannot be written: %w", path, reason(err))
	}
	return nil
}

// free returns a path for the files of a finding, without extension, at which nobody else has any.
func (f *folder) free(name string) string {
	path := f.in(name)
	for n := 2; ; n++ {
		if isOfHunt(path+".yaml") && isOfHunt(path+".md") && isOfHunt(path+".html") {
			return path
		}
		path = f.in(fmt.Sprintf("%s-%d", name, n))
	}
}

// putAside moves what earlier hunts have found in the scenario to another folder: it may not be true any more. It returns that folder, "" if
// there was nothing.
func (f *folder) putAside() (folder string, err error) {
	old, _ := filepath.Glob(f.in(f.scenario + "-[0-9]*.yaml")) // The pattern is valid.
	for _, path := range old {
		data, err := os.ReadFile(path)
		if err != nil || !bytes.HasPrefix(data, []byte(shrink.FoundBy)) {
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
func (f *folder) earlier() (string, error) {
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
func (f *folder) dropRepeated(folder string) (empty bool) {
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
