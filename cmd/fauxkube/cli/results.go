package cli

import (
	"encoding/json"
	"errors"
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
	runs = withNotes(runs, summary.Notes)
	return errors.Join(r.findings.fill(summary.WriteJSON),
		r.json.fill(func(w io.Writer) error { _, err := w.Write(reportsJSON(stamped(runs, summary.Build))); return err }),
		r.junit.fill(func(w io.Writer) error { return reports.WriteJUnit(w, runs, compared.Checks()...) }),
		r.markdown.fill(func(w io.Writer) error { return writeMarkdown(w, runs, compared) }),
		r.html.fill(func(w io.Writer) error { return page.Write(w, runs, compared) }),
		r.csv.fill(func(w io.Writer) error { return reports.WriteCSV(w, runs) }))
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

// writeMarkdown writes the comparison first: the summary of many failures is long.
func writeMarkdown(w io.Writer, runs []*reports.Report, compared *baseline.Result) error {
	if compared != nil {
		if err := compared.WriteMarkdown(w); err != nil {
			return err
		}
	}
	return reports.WriteMarkdown(w, runs)
}
