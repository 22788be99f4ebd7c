package project

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
	"github.com/fauxkube/fauxkube/scenarios/demo"
	"github.com/fauxkube/fauxkube/scenarios/examples"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

const (
	// SchemaFile is written beside the scenario.
	SchemaFile = "scenario.schema.json"
	// ExamplesFolder is where the examples are in the repository, so that the commands of the manual work in both places.
	ExamplesFolder = "scenarios/examples"

	scenarioHead = "# yaml-language-server: $schema=" + SchemaFile + `
# To add steps, faults and expectations, see: fauxkube help scenarios, fauxkube help faults, fauxkube help expectations
`
)

const codeRestartLeftOut reports.Code = "restart-left-out"

// WriteScenario writes the first of the candidates that holds to path. try runs the text of one. If none holds, it returns
// the report of the last instead of a sheet.
func WriteScenario(
	path string, candidates []*scenarios.Scenario, try func([]byte) (*reports.Report, error),
) (_ *sheet.Sheet, failed *reports.Report, _ error) {
	for _, s := range candidates {
		report, err := try(textOf(s))
		if err != nil {
			return nil, nil, err
		}
		if !report.Held() {
			failed = report
			continue
		}
		for _, c := range report.Controllers {
			s.Spec.Controllers = append(s.Spec.Controllers, c.Image)
		}
		written := &sheet.Sheet{Status: sheet.Done,
			Reason: fmt.Sprintf("wrote %s, which holds with %s", path, units.Count(len(report.Expectations), "expectation"))}
		wording.AddNotes(written, scenarioNotes(s, report, failed)...)
		if err = outfile.WriteNew(path, textOf(s)); err == nil {
			written.Extent, err = writeSchema(filepath.Join(filepath.Dir(path), SchemaFile), scenarios.Schema(), "schema")
		}
		return written, nil, err
	}
	return nil, failed, nil
}

// writeSchema says what it has done, unless the same file was there. verb is the command that prints the schema.
func writeSchema(path string, schema []byte, verb string) (string, error) {
	switch err := outfile.WriteNew(path, schema); {
	case err == nil:
		return fmt.Sprintf("wrote %s, for editors", path), nil
	case !errors.Is(err, fs.ErrExist):
		return "", err
	case !hasContent(path, schema):
		return fmt.Sprintf("kept %s, which differs from what `fauxkube %s` prints", path, verb), nil
	}
	return "", nil
}

func textOf(s *scenarios.Scenario) []byte {
	return append([]byte(scenarioHead), format.Encode(s)...)
}

// scenarioNotes returns what a scenario assumes and leaves out. restart is the report of the scenario with a restart if that did not hold.
func scenarioNotes(s *scenarios.Scenario, held, restart *reports.Report) []reports.Note {
	notes := slices.DeleteFunc(held.AllNotes(), func(n reports.Note) bool { // The user has not written these expectations.
		return n.Kind == reports.Remark && slices.ContainsFunc(held.Expectations, func(e reports.Expectation) bool { return e.ID == n.Subject })
	})
	if restart != nil {
		message := fmt.Sprintf("the scenario does not restart the workloads, because that did not hold with seed %d: %s", restart.Seed, restart.Findings()[0].Message)
		notes = append(notes, reports.Note{Kind: reports.Skipped, Code: codeRestartLeftOut, Message: message})
	}
	return append(notes, s.AllNotes()...)
}

// WriteExamples writes the examples that are missing. It writes none if a file of the same name has other content.
func WriteExamples() (*sheet.Sheet, error) {
	contents, err := exampleFiles()
	if err != nil {
		return nil, err
	}
	paths := slices.Sorted(maps.Keys(contents))
	for _, path := range paths {
		if _, err := os.Lstat(path); err == nil && !hasContent(path, contents[path]) {
			return nil, fmt.Errorf("%s exists and differs from the example, and init overwrites nothing", path)
		}
	}
	var lines []string
	for _, path := range paths {
		did := "kept"
		if !hasContent(path, contents[path]) {
			if did, err = "wrote", outfile.WriteNew(path, contents[path]); err != nil {
				return nil, err
			}
		}
		lines = append(lines, did+" "+path)
	}
	return &sheet.Sheet{
		Status: sheet.Done, Subject: filepath.Dir(ExamplesFolder),
		Reason:   "has the " + units.Count(len(paths), "file") + " that the manual uses",
		Sections: []sheet.Section{{Shown: sheet.Verbose, Lines: sheet.Lines(lines...)}},
		Next:     []sheet.Fact{{Label: "run them with", Text: layout.Command("fauxkube", "test", ExamplesFolder), Command: true}},
	}, nil
}

// exampleFiles returns the contents of the examples and of the demo by their paths.
func exampleFiles() (map[string][]byte, error) {
	entries, err := fs.ReadDir(examples.Files(), ".")
	if err != nil {
		return nil, err
	}
	contents := map[string][]byte{filepath.FromSlash(demo.Path): demo.Scenario}
	for _, entry := range entries {
		if contents[filepath.Join(ExamplesFolder, entry.Name())], err = fs.ReadFile(examples.Files(), entry.Name()); err != nil {
			return nil, err
		}
	}
	return contents, nil
}

// hasContent reports whether a path is a plain file with these bytes.
func hasContent(path string, content []byte) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() != int64(len(content)) {
		return false
	}
	data, err := os.ReadFile(path)
	return err == nil && bytes.Equal(data, content)
}
