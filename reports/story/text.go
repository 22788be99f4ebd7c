package story

import (
	"fmt"
	"io"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// A chain of causes is told by its beginning and its end: so many lines of each.
const causesBegin, causesEnd = 3, 9

// part is some events of a story, after others that are left out.
type part struct {
	left   int
	events []Event
}

// causes are the causes to be told: the first and the last ones, and the key events between them.
func (s *Story) causes() (parts []part) {
	last := len(s.Causes) - causesEnd
	if last-causesBegin < 2 { // Leaving out a single one saves nothing.
		last = 0
	}
	left := 0
	for i, e := range s.Causes {
		if i >= causesBegin && i < last && !e.Key {
			left++
			continue
		}
		if left > 0 || len(parts) == 0 {
			parts = append(parts, part{left: left})
			left = 0
		}
		p := &parts[len(parts)-1]
		p.events = append(p.events, e)
	}
	return parts
}

// mostChanges is how many lines of an object's change are shown.
const mostChanges = 12

// writer keeps the first error.
type writer struct {
	to  io.Writer
	err error
}

func (w *writer) line(format string, args ...any) {
	if w.err == nil {
		_, w.err = fmt.Fprintf(w.to, format+"\n", args...)
	}
}

// WriteText writes the story for a terminal, in lines of at most width columns.
func (s *Story) WriteText(to io.Writer, width int) error {
	w := &writer{to: to}
	wrap := func(text, first, others string) {
		for _, line := range layout.Wrap(text, first, others, width) {
			w.line("%s", line)
		}
	}
	events := func(all []Event) {
		for i := range all {
			stamp := fmt.Sprintf("%10s  ", layout.Clock(all[i].At))
			wrap(all[i].text(), stamp, strings.Repeat(" ", len(stamp)+2))
		}
	}
	wrap(s.Title, "", "  ")
	for _, text := range s.Saturated {
		wrap(text, "", "  ")
	}
	for _, bug := range s.Planted {
		wrap("this bug was planted: "+bug, "  ", "  ")
	}
	if s.Answer != "" {
		wrap(s.Answer, "  result: ", "          ")
	}
	if s.Cause != "" {
		wrap(s.Cause, "  cause:  ", "          ")
	}
	if s.Message != "" {
		wrap(strings.TrimPrefix(s.Object+": ", ": ")+s.Message, "  ", "  ")
	}
	w.line("\nWhat happened")
	events(s.Timeline)
	if len(s.Causes) > 0 {
		w.line("\nWhat led to it")
		for _, part := range s.causes() {
			if part.left > 0 {
				w.line("%10s  %d more", "...", part.left)
			}
			events(part.events)
		}
	}
	for _, c := range s.Changes {
		w.line("\n%s, from %s to %s", layout.OneLine(c.Object), layout.Clock(c.From), layout.Clock(s.At))
		for _, line := range c.Lines[:min(len(c.Lines), mostChanges)] {
			w.line("  %s", layout.Cut(layout.Printable(line), max(width-2, 20)))
		}
		if more := len(c.Lines) - mostChanges; more > 0 {
			w.line("  ... and %d more lines, which the page shows", more)
		}
	}
	if text := s.inevitability(); text != "" {
		w.line("\nWhen did it become inevitable?")
		wrap(text, "  ", "  ")
		for _, c := range s.Chances {
			w.line("%10s  %-20s %d of %d", layout.Clock(c.At), strings.Repeat("█", 20*c.Failed/max(c.Of, 1)), c.Failed, c.Of)
		}
	}
	for _, note := range s.Notes {
		w.line("")
		wrap(note, "", "")
	}
	w.line("\n%s", layout.OneLine(s.Repeat))
	return w.err
}

func (e *Event) text() string {
	if e.Until > 0 {
		return fmt.Sprintf("%s (until %s)", e.Text, layout.Clock(e.Until))
	}
	return e.Text
}
