package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/page"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// sheetOfRuns returns the sheet of one run or of several, with the notes of the command. compared may be nil.
func sheetOfRuns(runs []*reports.Report, notes []reports.Note, compared *baseline.Result) (s *sheet.Sheet) {
	if len(runs) == 1 {
		s = wording.RunSheet(runs[0])
	} else {
		s = wording.SuiteSheet(runs)
		s.Digest = commonDigest(runs)
	}
	if compared != nil {
		compared.AddTo(s)
	}
	wording.AddNotes(s, notes...)
	return s
}

// saveRuns writes the files about runs, whose sheet is s.
func saveRuns(files *resultWriter, s *sheet.Sheet, summary *reports.Summary, runs []*reports.Report, compared *baseline.Result) error {
	if files.wantsPage() {
		page.Illustrate(s, runs, compared)
	}
	runs = withNotes(runs, summary.Notes)
	return files.save(result{
		sheet: s, summary: summary, runs: runs,
		json:  func(w io.Writer) error { _, err := w.Write(reportsJSON(stamped(runs, summary.Build))); return err },
		junit: func(w io.Writer) error { return wording.WriteJUnit(w, runs, compared.Checks()...) },
		csv:   func(w io.Writer) error { return wording.WriteCSV(w, runs) },
	})
}

// printRuns prints the sheet of runs. With --verbose, it has the tables of each run.
func printRuns(a *app, runs []*reports.Report, notes []reports.Note, compared *baseline.Result) error {
	s := sheetOfRuns(runs, notes, compared)
	if len(runs) > 1 && isVerbose(a.command) {
		for _, r := range runs {
			own := wording.RunSheet(r)
			lines := sheet.Lines(string(own.Status)+": "+own.Heading(), "digest: "+own.Digest)
			s.Sections = append(s.Sections, sheet.Section{Title: own.Subject, Lines: lines})
			s.Sections = append(s.Sections, own.Sections...)
		}
	}
	return printSheet(a, s)
}

// withNotes returns the runs with the notes about a whole command added to the first. The formats of reports have no other place for them.
func withNotes(runs []*reports.Report, notes []reports.Note) []*reports.Report {
	if len(runs) == 0 || len(notes) == 0 {
		return runs
	}
	first := *runs[0]
	first.Notes, first.NoteValues = slices.Clone(first.Notes), slices.Clone(first.NoteValues)
	for _, n := range notes {
		first.AddNote(n)
	}
	return append([]*reports.Report{&first}, runs[1:]...)
}

// nothingRan stands for runs that cannot be prepared.
func nothingRan(names []string, err error) []*reports.Report {
	f := findingOf(err)
	return []*reports.Report{{
		Version:  reports.Version,
		Scenario: reports.Scenario{Name: strings.Join(names, " ")},
		Partial:  fmt.Sprintf("nothing ran: %v", err), PartialProblem: &reports.Problem{Code: f.Code, Place: f.Place, Related: f.Related},
		Repeat: layout.Command(append([]string{"fauxkube"}, os.Args[1:]...)...),
	}}
}

// reportsJSON is one report, or a list of several.
func reportsJSON(runs []*reports.Report) []byte {
	if len(runs) == 1 {
		return runs[0].JSON()
	}
	data, err := json.MarshalIndent(runs, "", "  ")
	if err != nil {
		panic(fmt.Sprintf("reports cannot be encoded: %v", err))
	}
	return append(data, '\n')
}
