package runlog

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/sim"
)

// errNothing is the error of a selection that nothing matches: a mistyped name must not look like a quiet run.
var errNothing = errors.New("nothing in the run's log matches; --all includes reads, heartbeats and other background")

// WriteText prints the selected entries, oldest first, in lines of at most width columns; 0 breaks no line.
func (r *Recorder) WriteText(w io.Writer, s *Selection, width int) error {
	out := &lines{recorder: r, to: w, width: width}
	for c := sim.Cause(1); int(c) <= r.log.Len(); c++ {
		if e := r.log.Entry(c); s.has(r.since(e.Time), e) {
			out.entries([]*sim.LogEntry{e})
		}
	}
	if out.count == 0 {
		return errNothing
	}
	return out.err
}

// lines writes lines with times, until there is an error.
type lines struct {
	recorder *Recorder
	to       io.Writer
	width    int
	count    int
	err      error
}

func (l *lines) entries(entries []*sim.LogEntry) {
	for _, e := range entries {
		l.line(e.Time, sentence(e))
	}
}

func (l *lines) line(at sim.Time, text string) {
	stamp := fmt.Sprintf("%10s  ", units.Clock(l.recorder.since(at)))
	if l.width == 0 {
		l.text(stamp + layout.OneLine(text))
		return
	}
	for _, line := range layout.Wrap(text, stamp, strings.Repeat(" ", len(stamp)+2), l.width) {
		l.text(line)
	}
}

func (l *lines) text(line string) {
	l.count++
	if l.err == nil {
		_, l.err = fmt.Fprintln(l.to, line)
	}
}

// sentence is an entry in words.
func sentence(e *sim.LogEntry) string {
	switch {
	case e.Verb != "":
		return request(e)
	case e.Object != "":
		return fmt.Sprintf("%s, %s: %s", e.Component, e.Object, e.Text)
	}
	return e.Component + " " + e.Text
}

// request says who asked for what, what that changed, and the answer.
func request(e *sim.LogEntry) string {
	text := e.Component + " " + e.Verb + " " + e.Object
	if e.Text != "" {
		text += ": " + e.Text
	}
	outcome := e.Outcome
	if outcome == "" {
		outcome = "no answer yet"
	}
	if e.Server != "" {
		outcome += " from " + e.Server
	}
	if e.Revision != 0 {
		outcome += fmt.Sprintf(", revision %d", e.Revision)
	}
	return text + " (" + outcome + ")"
}
