package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/stubs"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/workloads/inputs"
)

const codeStubsWritten reports.Code = "stubs-written"

var stubsFlag = outputFlag{name: "stubs", writes: outfile.Stubs, stays: true, extends: true}

func (f *runFlags) addStubs(flags *pflag.FlagSet) {
	flags.StringVar(&f.stubs, "stubs", "", "add stubs for what the manifests need from outside to `FILE`, to be reviewed and given to -f")
}

// stubsFile is the file of --stubs. A nil one writes nothing.
type stubsFile struct {
	out             *output
	path, namespace string
	// isGiven says that -f names it too.
	isGiven bool
}

// openStubs refuses --stubs before the run if it could not be written. If -f names the same file before it exists, it takes that -f away,
// so that one command line does for all attempts.
func openStubs(a *app, f *runFlags) (*stubsFile, error) {
	if f.stubs == "" {
		return nil, nil
	}
	if !f.hasManifests() {
		return nil, errors.New("--stubs goes with -f, -k or --chart")
	}
	isSame := func(path string) bool { return path != "-" && outfile.Resolved(path) == outfile.Resolved(f.stubs) }
	s := &stubsFile{path: f.stubs, namespace: f.namespace, isGiven: slices.ContainsFunc(f.manifests, isSame)}
	if _, err := os.Stat(f.stubs); errors.Is(err, fs.ErrNotExist) {
		f.manifests = slices.DeleteFunc(f.manifests, isSame)
	}
	if !f.hasManifests() {
		return nil, fmt.Errorf("--stubs: %s does not exist yet: give the manifests that need the stubs too", f.stubs)
	}
	if _, err := s.read(); err != nil || a.split.Sharding() {
		return nil, err
	}
	var err error
	s.out, err = a.create("--stubs", f.stubs)
	return s, err
}

// read returns what the file has now. Anything but a plain file is empty.
func (s *stubsFile) read() (*stubs.File, error) {
	var text []byte
	if info, err := os.Stat(s.path); err == nil && info.Mode().IsRegular() && s.path != standardOutput {
		opened, err := inputs.Open(s.path)
		if err != nil {
			return nil, fmt.Errorf("--stubs: %s cannot be read: %w", s.path, outfile.Reason(err))
		}
		defer func() { _ = opened.Close() }()
		if text, err = format.ReadAll(s.path, opened); err != nil {
			return nil, err
		}
	}
	file, err := stubs.Parse(text, s.namespace)
	if err != nil {
		return nil, fmt.Errorf("--stubs: %s %w; name another file", s.path, err)
	}
	return file, nil
}

// write adds stubs for what is missing, and returns a note about that. It leaves the file alone if there is nothing to add.
func (s *stubsFile) write(missing []reports.Missing) ([]reports.Note, error) {
	if s == nil || len(missing) == 0 {
		return nil, nil
	}
	file, err := s.read()
	if err != nil {
		return nil, err
	}
	added := 0
	for i := range missing {
		changed, err := file.Add(&missing[i])
		if err != nil {
			return nil, fmt.Errorf("--stubs: %s: %w", s.path, err)
		}
		if changed {
			added++
		}
	}
	if added > 0 {
		err = s.out.write([]byte(file.Text()))
	}
	if err != nil {
		return nil, err
	}
	return []reports.Note{{Kind: reports.Remark, Code: codeStubsWritten, Message: s.advice(added)}}, nil
}

func (s *stubsFile) advice(added int) string {
	next := "add " + layout.Command("-f", s.path)
	if s.isGiven {
		next = "repeat this command"
	}
	switch {
	case added > 0 && s.path == standardOutput:
		return fmt.Sprintf("wrote stubs for %s: review them, and give them to -f", units.Count(added, "missing thing"))
	case added > 0:
		return fmt.Sprintf("wrote stubs for %s to %s: review them, and %s", units.Count(added, "missing thing"), s.path, next)
	case s.isGiven:
		return s.path + " already has objects with the names of the stubs: correct them, or remove them to get new ones"
	}
	return s.path + " already has the stubs: " + next
}

func (s *stubsFile) discard() {
	if s != nil {
		s.out.discard()
	}
}

func missingInRuns(runs []*reports.Report) (all []reports.Missing) {
	for _, r := range runs {
		for _, f := range r.Findings() {
			all = append(all, f.Missing...)
		}
	}
	return all
}

func missingInTally(findings []*reports.Tallied) (all []reports.Missing) {
	for _, f := range findings {
		all = append(all, f.Missing...)
	}
	return all
}
