package sheet

import (
	"encoding/csv"
	"io"
	"strconv"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// WriteCSV writes the verdict, the findings, all sections and the notes, a value in each row. The columns are section, row, column and value.
func (s *Sheet) WriteCSV(w io.Writer) error {
	rows := [][]string{{"section", "row", "column", "value"}}
	add := func(section, row, column, value string) {
		if _, err := strconv.ParseFloat(value, 64); err != nil {
			value = layout.TextCell(value)
		}
		rows = append(rows, []string{layout.TextCell(section), layout.TextCell(row), layout.TextCell(column), value})
	}
	add("result", s.Subject, "verdict", string(s.Status))
	add("result", s.Subject, "reason", s.Heading())
	for i := range s.Findings {
		add("findings", strconv.Itoa(i+1), "finding", s.Findings[i].Text)
		for n, link := range s.Findings[i].Chain {
			add("findings", strconv.Itoa(i+1), "link "+strconv.Itoa(n+1), link)
		}
		for _, f := range s.Findings[i].facts() {
			add("findings", strconv.Itoa(i+1), f.Label, f.Text)
		}
	}
	for i := range s.Sections {
		for n, l := range s.Sections[i].Lines {
			for _, text := range append([]string{l.Text}, l.Details...) {
				add(s.Sections[i].Title, strconv.Itoa(n+1), "text", text)
			}
		}
		table := s.Sections[i].Table
		for r := 1; r < len(table); r++ {
			for c := 1; c < min(len(table[0]), len(table[r])); c++ {
				add(s.Sections[i].Title, table[r][0].Text, table[0][c].Text, table[r][c].Text)
			}
		}
	}
	for _, f := range filled(s.Next) {
		add("result", s.Subject, f.Label, f.Text)
	}
	for _, n := range s.Notes {
		level := "detail"
		if n.Role == Defect {
			level = "defect"
		} else if n.Warning {
			level = "warning"
		}
		add("notes", n.Code, level, n.Text)
	}
	return csv.NewWriter(w).WriteAll(rows)
}
