package sheet

import (
	"io"
	"math"
)

const (
	// MostMarkdown is the number of bytes that Markdown never exceeds. A comment on GitHub takes 65,536 characters, so the program that
	// posts it has room for a few lines of its own.
	MostMarkdown = 65_000
	// mostOnOneScreen is the number of bytes for a sheet with OneScreen, including what is folded.
	mostOnOneScreen = 8_000
)

// room says how much of each part Markdown has. Every list and every text has a limit, so the least room bounds the size of any sheet.
type room struct {
	findings, sections int
	// warnings limits the sentences below the heading, the defects and the other warnings.
	warnings int
	// items limits the lists within a finding or a line. rows limits those of a section, and folded those that are closed.
	items, rows, folded int
	// letters is the length of each text.
	letters int
}

// WriteMarkdown writes the sheet for a pull request or a job's summary, in at most MostMarkdown bytes.
func (s *Sheet) WriteMarkdown(w io.Writer) error {
	text, _ := s.Markdown(MostMarkdown)
	_, err := io.WriteString(w, text)
	return err
}

// Markdown returns the sheet in at most size bytes, and never more than MostMarkdown. It shortens lists and texts before it formats
// them, and says what it has left out. It reports false if size is too small for even the shortest form.
func (s *Sheet) Markdown(size int) (string, bool) {
	wanted, height := min(size, MostMarkdown), math.MaxInt
	if s.OneScreen {
		wanted, height = min(size, mostOnOneScreen), Height
	}
	fits := func(m *markdown) bool { return m.Len() <= wanted && m.height <= height }
	if m := s.markdown(room{unlimited, unlimited, unlimited, unlimited, unlimited, unlimited, unlimited}); fits(m) {
		return m.String(), true
	}
	r := room{findings: 1, warnings: 1, items: 1, rows: 1, folded: 1, letters: 300}
	height = max(height, s.markdown(r).height) // What is folded may grow even if the shortest form is too high.
	raise := func(to int, limits ...*int) {
		for _, limit := range limits {
			before := *limit
			if *limit = max(before, to); !fits(s.markdown(r)) {
				*limit = before
			}
		}
	}
	raise(3, &r.warnings, &r.findings, &r.items)
	raise(5, &r.findings, &r.warnings)
	raise(1000, &r.letters)
	for _, n := range []int{1, 2, 3, 4, 6, 10, 20, 50, 100, 200, 500, 1000} {
		raise(n, &r.findings, &r.warnings, &r.items, &r.sections, &r.rows, &r.folded)
	}
	raise(unlimited, &r.letters)
	m := s.markdown(r)
	return m.String(), m.Len() <= size
}
