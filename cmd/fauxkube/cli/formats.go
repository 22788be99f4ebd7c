package cli

import (
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/annotations"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// result is what a command has found. Only sheet and summary are required.
type result struct {
	sheet   *sheet.Sheet
	summary *reports.Summary
	// json, junit and csv are the command's own formats. Without them, the first two have the summary, and CSV the sheet.
	json, junit, csv func(io.Writer) error
	// runs are those whose pods --pods-csv writes.
	runs []*reports.Report
}

// endedBy records in the summary and the sheet the error, if any, that has ended the command. A failure stays one, and any other result is
// not decided.
func (r result) endedBy(err error) result {
	if err == nil {
		return r
	}
	aborted(r.summary, err)
	switch s, why := r.sheet, err.Error(); {
	case s.Status != sheet.Failed && s.Status != sheet.Undecided:
		s.Status, s.Reason, s.Also = sheet.Undecided, why, nil
	case errors.Is(err, errInterrupted) && strings.Contains(s.Heading(), " signal received"): //wording:allow it only avoids a repetition
	case !strings.Contains(s.Heading(), why): //wording:allow it only avoids saying the same twice
		s.Also = append(s.Also, why)
	}
	return r
}

// resultFormat is a file that every command with a result can write.
type resultFormat struct {
	flag, usage string
	writer      func(result) func(io.Writer) error
}

var resultFormats = []resultFormat{
	{"json", "write the result as JSON to `FILE`, or - for standard output", func(r result) func(io.Writer) error { return ownOr(r.json, r.summary.WriteJSON) }},
	{"findings", "write findings and notes to `FILE`, in a JSON format that all commands share", func(r result) func(io.Writer) error { return r.summary.WriteJSON }},
	{"junit", "write the result as JUnit XML to `FILE`", func(r result) func(io.Writer) error {
		return ownOr(r.junit, func(w io.Writer) error { return wording.WriteSummaryJUnit(w, r.summary) })
	}},
	{"markdown", "write the result as Markdown to `FILE`", func(r result) func(io.Writer) error { return r.sheet.WriteMarkdown }},
	{"html", "write the result to `FILE` as a self-contained page", func(r result) func(io.Writer) error { return r.sheet.WriteHTML }},
	{"csv", "write the result as CSV to `FILE`, a value in each row", func(r result) func(io.Writer) error { return ownOr(r.csv, r.sheet.WriteCSV) }},
	{"sarif", "write findings and warnings with their files and lines to `FILE`, as SARIF 2.1.0", sarifOf},
}

const (
	podsCSVFlag  = "pods-csv"
	podsCSVUsage = "write a row for each pod of each run to `FILE` as CSV, with the times of its life; see help figures"
)

// podsFormat is a result of the commands that call addPodsCSV. A comparison writes that file itself.
var podsFormat = resultFormat{podsCSVFlag, podsCSVUsage, func(r result) func(io.Writer) error {
	return func(w io.Writer) error { return wording.WritePodsCSV(w, r.runs) }
}}

// addPodsCSV adds the flag to a command that has --journal. A journal keeps no pods.
func addPodsCSV(c *cobra.Command) {
	c.Flags().String(podsCSVFlag, "", podsCSVUsage)
	c.MarkFlagsMutuallyExclusive("journal", podsCSVFlag)
}

func wantsPods(c *cobra.Command) bool { return flagValue(c, podsCSVFlag) != "" }

func sarifOf(r result) func(io.Writer) error {
	return func(w io.Writer) error { return annotations.Of(r.summary).WriteSARIF(w) }
}

func ownOr(own, common func(io.Writer) error) func(io.Writer) error {
	if own != nil {
		return own
	}
	return common
}

// addResultFlags adds the flags that openResult reads.
func addResultFlags(c *cobra.Command) {
	for _, f := range resultFormats {
		c.Flags().String(f.flag, "", f.usage)
	}
	c.Flags().BoolP("quiet", "q", false, "print only the verdict, findings and warnings")
	c.Flags().BoolP("verbose", "v", false, "print everything in full, with all tables and details")
	c.MarkFlagsMutuallyExclusive("quiet", "verbose")
}

// flagValue returns the value of a flag, or "" if the command does not have it.
func flagValue(c *cobra.Command, name string) string {
	if c == nil || c.Flags().Lookup(name) == nil {
		return ""
	}
	return c.Flags().Lookup(name).Value.String()
}

func isQuiet(c *cobra.Command) bool { return flagValue(c, "quiet") == "true" }

// showsSplits reports whether a command line asks for a result that says where the time went. Runs are faster without that.
func (a *app) showsSplits(c *cobra.Command) bool {
	// A later command may ask for any output of the runs in a part or a journal.
	flags := []string{"json", "html", "markdown", "baseline", "vary", "journal"}
	return a.split != nil || isVerbose(c) || slices.ContainsFunc(flags, c.Flags().Changed)
}

func isVerbose(c *cobra.Command) bool { return flagValue(c, "verbose") == "true" }

// resultWriter writes a result to the terminal and to the files that the flags name.
type resultWriter struct {
	app     *app
	formats []resultFormat
	files   map[string]*output
}

// openResult opens the files before anything runs, so that a mistake shows at once. The caller must defer discard.
func openResult(a *app, further ...resultFormat) (*resultWriter, error) {
	w := &resultWriter{a, slices.Concat(resultFormats, further), map[string]*output{}}
	for _, f := range w.formats {
		file, err := a.create("--"+f.flag, flagValue(a.command, f.flag))
		if err != nil {
			w.discard()
			return nil, err
		}
		w.files[f.flag] = file
	}
	return w, nil
}

// wantsPage reports whether charts are worth drawing.
func (w *resultWriter) wantsPage() bool { return w.files["html"] != nil }

func (w *resultWriter) discard() {
	for _, f := range w.formats {
		w.files[f.flag].discard()
	}
}

// save writes the files, unless the command has read one of its outputs. endOutputs then writes that refusal instead.
func (w *resultWriter) save(r result) error {
	if err := w.app.outputs.LateRefusal(); err != nil {
		return err
	}
	noteHarms(r)
	w.app.saved = &r
	return w.fill(r)
}

const codeHarm reports.Code = "harm"

// noteHarms adds the worst harms of the sheet to the summary, so that the formats for programs have what the first line says.
func noteHarms(r result) {
	for _, h := range sheet.WorstOfEach(r.sheet.Harms) {
		r.summary.Notes = append(r.summary.Notes, reports.Note{Kind: reports.Remark, Code: codeHarm, Message: "harm: " + h.Text})
	}
}

func (w *resultWriter) fill(r result) (err error) {
	for _, f := range w.formats {
		err = errors.Join(err, w.files[f.flag].fill(f.writer(r)))
	}
	return err
}

// write writes the files and prints the result.
func (w *resultWriter) write(r result) error {
	return errors.Join(w.save(r), printSheet(w.app, r.sheet))
}

// abort saves the error that left a command without a result, and returns it. An older file, or none, could be taken for a success. The
// command's own JSON is left alone: it has no form for an error, and may be an input of other commands.
func (w *resultWriter) abort(summary *reports.Summary, err error) error {
	w.files["json"].discard()
	delete(w.files, "json")
	return w.saveError(summary, err)
}

// saveError is abort for a command whose JSON is its summary.
func (w *resultWriter) saveError(summary *reports.Summary, err error) error {
	return errors.Join(err, w.save(resultOfError(summary, err)))
}

func resultOfError(summary *reports.Summary, err error) result {
	return result{sheet: &sheet.Sheet{Subject: summary.Command}, summary: summary}.endedBy(err)
}

// warn prints the warnings among some notes, for output that has no sheet.
func warn(a *app, w io.Writer, notes ...reports.Note) {
	var warnings sheet.Section
	for _, n := range notes {
		if n.Code.Level() == reports.Warning {
			warnings.Lines = append(warnings.Lines, sheet.Line{Text: "warning: " + n.Message})
		}
	}
	_ = sheet.WriteSections(w, []sheet.Section{warnings}, a.layout(false, false))
}
