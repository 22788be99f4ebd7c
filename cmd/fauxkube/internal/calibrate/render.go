package calibrate

import (
	"encoding/json"
	"io"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Lines returns the account of the table, wrapped to a width.
func (r *Result) Lines(width int) []string {
	lines := []string{"Fitted:"}
	add := func(indent string, texts ...string) {
		for _, text := range texts {
			lines = append(lines, layout.Wrap(text, indent, indent+"    ", width)...)
		}
	}
	for _, fit := range r.Fitted {
		add("  ", fit.Summary)
		add("    ", fit.Details...)
	}
	lines = append(lines, "", "Left as in the built-in table:")
	add("  ", r.Left...)
	if len(r.Notes) > 0 {
		lines = append(lines, "")
	}
	for _, note := range r.Notes {
		add("", "note: "+note)
	}
	return lines
}

// FirstLine is the line with which File begins.
const FirstLine = "# Written by fauxkube calibrate.\n"

// File returns the file of the table, which begins with the account as a comment.
func (r *Result) File() []byte {
	const width = 120
	var b strings.Builder
	b.WriteString(FirstLine + "# --cost-table and spec.cluster.costTable.file take this file.\n#\n")
	for _, line := range r.Lines(width) {
		b.WriteString(strings.TrimSpace("# "+line) + "\n")
	}
	return append([]byte(b.String()), r.Table.Encode()...)
}

const codeCalibration reports.Code = "calibration"

// Warnings returns Notes with their code.
func (r *Result) Warnings() (notes []reports.Note) {
	for _, text := range r.Notes {
		notes = append(notes, reports.Note{Kind: reports.Assumed, Code: codeCalibration, Message: text})
	}
	return notes
}

// Sheet returns the result for people.
func (r *Result) Sheet() *sheet.Sheet {
	var rows [][]string
	fitted, how := sheet.Section{Title: "Fitted"}, sheet.Section{Title: "Factors for the built-in costs", Shown: sheet.Verbose}
	for _, fit := range r.Fitted {
		if line := (sheet.Line{Text: fit.Summary, Details: fit.Details}); fit.figures == nil {
			fitted.Lines = append(fitted.Lines, line)
		} else {
			rows, how.Lines = append(rows, fit.figures), append(how.Lines, line)
		}
	}
	fitted.Table = sheet.Table([]string{"component", "measured", "built-in table", "intervals", "error of the fit"}, rows)
	s := &sheet.Sheet{
		Status: sheet.Done, Subject: "cost table " + r.Table.Name,
		Reason:   "the metrics determine " + units.Count(len(r.Table.Rows), "row"),
		Sections: []sheet.Section{fitted, how, {Title: "Left as in the built-in table", Lines: sheet.Lines(r.Left...)}},
	}
	wording.AddNotes(s, r.Warnings()...)
	return s
}

// WriteJSON writes the table, and why it lacks the other rows.
func (r *Result) WriteJSON(w io.Writer) error {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	return encoder.Encode(struct {
		Table format.CostTable `json:"table"`
		Left  []string         `json:"left"`
		Notes []reports.Note   `json:"notes,omitempty"`
	}{r.Table, r.Left, r.Warnings()})
}
