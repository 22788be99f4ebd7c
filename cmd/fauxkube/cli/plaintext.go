package cli

import (
	"bytes"
	"fmt"
	"regexp"
	"unicode"
	"unicode/utf8"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// textFilter changes text so that terminals and CI runners display it and do not execute it:
//
//   - Control characters other than line feed and tab, and bidirectional controls, become \uXXXX. Invalid UTF-8 becomes \xXX.
//   - "::" at the start of a line, also after white space, becomes ":\:". GitHub's runner reads "::error::" there.
//   - "##[" and "##vso[" become "##\[" and "##vso\[". GitHub's runner and Azure's agent look for them anywhere in a line.
//
// The sources are ActionCommand.cs of actions/runner and Command.cs of microsoft/azure-pipelines-agent. The filter sees the final lines,
// so it also catches what wrapping has moved to the start of a line, and sequences that span several writes.
type textFilter struct {
	// colors lets the escape sequences of ownColor pass.
	colors bool

	// pending is the beginning of a character whose other bytes have not been written yet.
	pending []byte
	// visible is the number of characters in the line, without leading white space. last contains the last of them.
	visible int
	last    [len("##vso")]rune
}

// ownColor matches the escape sequences that reports use.
var ownColor = regexp.MustCompile(`^\x1b\[(0|1|31|32|33)m`)

// apply returns what to write in place of data.
func (f *textFilter) apply(data []byte) []byte {
	data = append(f.pending, data...)
	out := make([]byte, 0, len(data))
	for utf8.FullRune(data) {
		r, size := utf8.DecodeRune(data)
		switch {
		case r == '\x1b' && f.colors && ownColor.Match(data):
			size = len(ownColor.Find(data))
			out = append(out, data[:size]...)
		case r == utf8.RuneError && size == 1:
			out = fmt.Appendf(out, `\x%02x`, data[0])
		case f.completesCommand(r, data[size:]):
			out = append(out, '\\', data[0])
		case r == '\n' || r == '\t' || ' ' <= r && r <= '~':
			out = append(out, data[0])
		default:
			out = append(out, layout.Printable(string(r))...)
		}
		f.remember(r)
		data = data[size:]
	}
	f.pending = bytes.Clone(data)
	return out
}

// completesCommand reports whether r is the last character of the prefix of a workflow command. rest is the text after r.
func (f *textFilter) completesCommand(r rune, rest []byte) bool {
	switch n := len(f.last); r {
	case '[':
		return string(f.last[n-2:]) == "##" || string(f.last[:]) == "##vso"
	case ':':
		isAddress := len(rest) > 0 && (rest[0] == '/' || '0' <= rest[0] && rest[0] <= '9') // As in ::1. Commands begin with a letter.
		return f.visible == 1 && f.last[n-1] == ':' && !isAddress
	}
	return false
}

func (f *textFilter) remember(r rune) {
	switch {
	case r == '\n':
		f.visible = 0
	case f.visible > 0 || !unicode.IsSpace(r):
		f.visible++
	}
	copy(f.last[:], f.last[1:])
	f.last[len(f.last)-1] = r
}
