package layout

import "regexp"

// formulaStart matches the characters with which spreadsheets begin a formula, at the start of a cell. In many locales a semicolon
// separates cells, and quotes in the middle of such a cell protect neither it nor a line break.
var formulaStart = regexp.MustCompile(`(^|[;\n])([\s"]*[-=+@＝＋－＠])`)

// TextCell returns a cell that spreadsheets read as text: it puts an apostrophe before what could be a formula.
func TextCell(text string) string {
	return formulaStart.ReplaceAllString(Printable(text), "$1'$2")
}
