package sheet

import (
	"fmt"
	"strings"

	"github.com/olekukonko/tablewriter"
	"github.com/olekukonko/tablewriter/renderer"
	"github.com/olekukonko/tablewriter/tw"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// minColumn is the minimum width to which a table's column is reduced.
const minColumn = 10

// columnGap separates columns.
const columnGap = "  "

// Align arranges rows in columns. If the table is wider than width, the widest columns are truncated, but not below a
// minimum width. Cells that differ keep what tells them apart. Columns are left-aligned unless right returns true for them.
// A header is simply the first row.
func Align(rows [][]string, right func(column int) bool, width int) []string {
	var widths []int
	for _, row := range rows {
		for i, cell := range row {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], layout.Width(layout.OneLine(cell)))
		}
	}
	shrink(widths, width)
	return joinColumns(fitCells(rows, widths), widths, right)
}

// fitCells shortens each cell to the width of its column.
func fitCells(rows [][]string, widths []int) [][]string {
	cells := make([][]string, len(rows))
	for i, width := range widths {
		column := make([]string, len(rows))
		for k, row := range rows {
			if i < len(row) {
				column[k] = layout.OneLine(row[i])
			}
		}
		for k, cell := range layout.FitColumn(column, width) {
			if i < len(rows[k]) {
				cells[k] = append(cells[k], cell)
			}
		}
	}
	return cells
}

// joinColumns formats the columns with tablewriter, without borders.
func joinColumns(cells [][]string, widths []int, right func(column int) bool) []string {
	if len(cells) == 0 {
		return nil
	}
	alignment := make([]tw.Align, len(widths))
	for i := range widths {
		alignment[i] = tw.AlignLeft
		if right != nil && right(i) {
			alignment[i] = tw.AlignRight
		}
	}
	var text strings.Builder
	t := tablewriter.NewTable(&text,
		tablewriter.WithRenderer(renderer.NewBlueprint(tw.Rendition{
			Borders: tw.BorderNone, Settings: tw.Settings{Separators: tw.SeparatorsNone, Lines: tw.LinesNone},
		})),
		tablewriter.WithConfig(tablewriter.Config{
			Behavior: tw.Behavior{TrimSpace: tw.Off},
			Row: tw.CellConfig{
				Formatting: tw.CellFormatting{AutoWrap: tw.WrapNone}, Alignment: tw.CellAlignment{PerColumn: alignment},
				Padding: tw.CellPadding{Global: tw.Padding{Right: columnGap, Overwrite: true}},
			},
		}))
	err := t.Bulk(cells)
	if err == nil {
		err = t.Render()
	}
	if err != nil {
		panic(fmt.Sprintf("sheet: a table of %d rows cannot be rendered: %v", len(cells), err))
	}
	lines := strings.Split(strings.TrimSuffix(text.String(), "\n"), "\n")
	for i := range lines {
		lines[i] = strings.TrimRight(lines[i], " ")
	}
	return lines
}

// shrink reduces the widest column repeatedly until the table fits.
func shrink(widths []int, width int) {
	for {
		sum, widest := len(columnGap)*(len(widths)-1), 0
		for i, w := range widths {
			sum += w
			if w >= widths[widest] {
				widest = i
			}
		}
		if sum <= width || widths[widest] <= minColumn {
			return
		}
		widths[widest]--
	}
}
