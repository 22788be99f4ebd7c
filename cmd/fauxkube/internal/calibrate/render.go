package calibrate

import (
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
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
