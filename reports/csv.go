package reports

import (
	"encoding/csv"
	"io"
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
		scenario, seed := layout.TextCell(r.Scenario.Name), strconv.FormatUint(r.Seed, 10)
		for _, f := range r.Figures() {
			at := ""
			if f.At != nil {
				at = strconv.FormatFloat(*f.At, 'f', -1, 64)
			}
			write(scenario, seed, f.Table, layout.TextCell(f.Name), layout.TextCell(f.Labels), at, strconv.FormatFloat(f.Value, 'f', -1, 64), f.Unit)
		}
	}
	out.Flush()
	return out.Error()
}
