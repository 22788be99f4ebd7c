package reports

import (
	"encoding/csv"
	"io"
	"regexp"
	"strconv"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// WriteCSV writes everything that was measured in some runs, a value in each row. The columns scenario, seed, table, name and labels say what
// it is; at is when it was, in simulated seconds since the steps began, or empty.
func WriteCSV(w io.Writer, runs []*Report) error {
	out := csv.NewWriter(w)
	write := func(cells ...string) { _ = out.Write(cells) } // Error returns it at the end.
	write("scenario", "seed", "table", "name", "labels", "at", "value", "unit")
	for _, r := range runs {
		scenario, seed := textCell(r.Scenario.Name), strconv.FormatUint(r.Seed, 10)
		for _, f := range r.Figures() {
			at := ""
			if f.At != nil {
				at = strconv.FormatFloat(*f.At, 'f', -1, 64)
			}
			write(scenario, seed, f.Table, textCell(f.Name), textCell(f.Labels), at, strconv.FormatFloat(f.Value, 'f', -1, 64), f.Unit)
		}
	}
	out.Flush()
	return out.Error()
}

// formulaStart matches the characters with which spreadsheets begin a formula, at the start of a cell. In many locales a semicolon
// separates cells, and quotes in the middle of such a cell protect neither it nor a line break.
var formulaStart = regexp.MustCompile(`(^|[;\n])([\s"]*[-=+@＝＋－＠])`)

// textCell returns a cell that spreadsheets read as text: it puts an apostrophe before what could be a formula.
func textCell(text string) string {
	return formulaStart.ReplaceAllString(layout.Printable(text), "$1'$2")
}
