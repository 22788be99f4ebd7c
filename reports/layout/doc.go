// Package layout formats plain text: it wraps lines, truncates long text, and quotes commands and cells. Widths are in terminal
// columns; some characters take two columns and some none.
package layout
