package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/page"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// resultFlags name the files that a verb writes about its runs.
type resultFlags struct {
	json, junit, markdown, html, csv, findings string
}

func (f *resultFlags) add(flags *pflag.FlagSet) {
	flags.StringVar(&f.json, "json", "", "write the report as JSON to `FILE`; several runs give a list")
	flags.StringVar(&f.junit, "junit", "", "write JUnit XML to `FILE`, with a test case for each expectation")
	flags.StringVar(&f.markdown, "markdown", "", "write a Markdown summary to `FILE`")
	flags.StringVar(&f.html, "html", "", "write the report to `FILE` as a self-contained HTML page")
	flags.StringVar(&f.csv, "csv", "", "write all values as CSV to `FILE`, one in each row")
	flags.StringVar(&f.findings, "findings", "", findingsUsage)
}

// results are the files of resultFlags.
type results struct {
	json, junit, markdown, html, csv, findings *output
}

// create opens the files before anything runs, so that a mistake shows at once.
func (f *resultFlags) create(a *app) (*results, error) {
	r := &results{}
	for _, file := range []struct {
		to         **output
		flag, path string
	}{
		{&r.json, "--json", f.json}, {&r.junit, "--junit", f.junit}, {&r.markdown, "--markdown", f.markdown}, {&r.html, "--html", f.html},
		{&r.csv, "--csv", f.csv}, {&r.findings, "--findings", f.findings},
	} {
		var err error
		if *file.to, err = a.create(file.flag, file.path); err != nil {
			r.discard()
			return nil, err
		}
	}
	return r, nil
}

func (r *results) discard() {
	r.json.discard()
	r.junit.discard()
	r.markdown.discard()
	r.html.discard()
	r.csv.discard()
	r.findings.discard()
}

// write renders the runs into all files, with their comparison with a baseline unless that is nil.
func (r *results) write(summary *reports.Summary, runs []*reports.Report, compared *baseline.Result) error {
	files := map[string]*output{"json": r.json, "junit": r.junit, "markdown": r.markdown, "html": r.html, "csv": r.csv, "findings": r.findings}
	return saveRuns(&resultWriter{files: files}, sheetOfRuns(runs, summary.Notes, compared), summary, runs, compared)
}

// sheetOfRuns returns the sheet of one run or of several, with the notes of the command. compared may be nil.
func sheetOfRuns(runs []*reports.Report, notes []reports.Note, compared *baseline.Result) (s *sheet.Sheet) {
	if len(runs) == 1 {
		s = runs[0].Sheet()
	} else {
		s = reports.SuiteSheet(runs)
		s.Digest = commonDigest(runs)
	}
	if compared != nil {
		compared.AddTo(s)
	}
	reports.AddNotes(s, notes...)
	return s
}

// saveRuns writes the files about runs, whose sheet is s.
func saveRuns(files *resultWriter, s *sheet.Sheet, summary *reports.Summary, runs []*reports.Report, compared *baseline.Result) error {
	if files.wantsPage() {
		page.Illustrate(s, runs, compared)
	}
	runs = withNotes(runs, summary.Notes)
	return files.save(result{
		sheet: s, summary: summary,
		json:  func(w io.Writer) error { _, err := w.Write(reportsJSON(stamped(runs, summary.Build))); return err },
		junit: func(w io.Writer) error { return reports.WriteJUnit(w, runs, compared.Checks()...) },
		csv:   func(w io.Writer) error { return reports.WriteCSV(w, runs) },
	})
}

// printRuns prints the sheet of runs. With --verbose, it has the tables of each run.
func printRuns(a *app, runs []*reports.Report, notes []reports.Note, compared *baseline.Result) error {
	s := sheetOfRuns(runs, notes, compared)
	if len(runs) > 1 && isVerbose(a.command) {
		for _, r := range runs {
			own := r.Sheet()
			s.Sections = append(s.Sections, sheet.Section{Title: own.Subject, Lines: sheet.Lines(string(own.Status)+": "+own.Reason, "digest: "+own.Digest)})
			s.Sections = append(s.Sections, own.Sections...)
		}
	}
	return showSheet(a, s)
}

// showSheet prints a sheet as --quiet and --verbose say.
func showSheet(a *app, s *sheet.Sheet) error {
	return s.WriteTerminal(a.out, sheet.Screen(a.layout(isQuiet(a.command), isVerbose(a.command))))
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
	return []*reports.Report{{
		Version:  reports.Version,
		Scenario: reports.Scenario{Name: strings.Join(names, " ")},
		Partial:  fmt.Sprintf("nothing ran: %v", err), PartialProblem: &reports.Problem{Code: findingOf(err).Code},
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
