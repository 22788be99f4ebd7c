package sheet

import (
	"regexp"
	"slices"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// figure matches a number or a duration with its unit, and what stands for a missing one. An asterisk may follow.
var figure = regexp.MustCompile(`^(|-|never|[-+$]?\d[\d.,hmsµ]*( ?[%×\pL/]{1,8})?)\*?$`)

// hasFigures reports whether a column is aligned to the right.
func hasFigures(table [][]Cell, column int) bool {
	return !slices.ContainsFunc(table[1:], func(row []Cell) bool { return column < len(row) && !figure.MatchString(row[column].Text) })
}

func texts(table [][]Cell) [][]string {
	rows := make([][]string, len(table))
	for i, row := range table {
		for _, c := range row {
			rows[i] = append(rows[i], c.Text)
		}
	}
	return rows
}

// withNarrowHeader breaks the header of a table that is too wide into two rows, where that makes its columns narrower.
func withNarrowHeader(rows [][]string, width int) [][]string {
	const gap = 2
	upper, lower, total := make([]string, len(rows[0])), slices.Clone(rows[0]), -gap
	for column, title := range rows[0] {
		body := 0
		for _, row := range rows[1:] {
			if column < len(row) {
				body = max(body, layout.Width(row[column]))
			}
		}
		total += max(body, layout.Width(title)) + gap
		if layout.Width(title) > body {
			upper[column], lower[column] = halves(title)
		}
	}
	if total <= width || slices.Equal(lower, rows[0]) {
		return rows
	}
	return slices.Concat([][]string{upper, lower}, rows[1:])
}

// halves splits a text at the space that is nearest to its middle. If there is no space, the first half is empty.
func halves(text string) (first, second string) {
	first, second = "", text
	for i, letter := range text {
		if letter == ' ' && max(i, len(text)-i-1) < max(len(first), len(second)) {
			first, second = text[:i], text[i+1:]
		}
	}
	return first, second
}
