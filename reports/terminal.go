package reports

import (
	"fmt"
	"io"
	"time"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// Screen describes the terminal and the amount of detail.
type Screen struct {
	Width int // in columns
	// Color enables colours, which are only used for verdicts.
	Color bool
	// Verbose adds all measurements.
	Verbose bool
	// Quiet omits everything that succeeded.
	Quiet bool
}

// text returns the width for sentences, which is limited for readability.
func (s Screen) text() int { return min(s.Width, 120) }

// WriteTerminal writes the report's sheet for a terminal.
func (r *Report) WriteTerminal(w io.Writer, s Screen) error {
	return r.Sheet().WriteTerminal(w, sheet.Screen(s))
}

// AcceptAll begins the note with the flag that accepts all inactive objects.
const AcceptAll = "to accept all: "

func at(s *float64) string {
	if s == nil {
		return "-"
	}
	return layout.Seconds(*s)
}

// seconds formats a number of seconds.
func seconds(s float64) string {
	d := time.Duration(s * float64(time.Second))
	switch {
	case d < time.Second:
		return d.Round(time.Millisecond).String()
	case d < time.Minute:
		return d.Round(10 * time.Millisecond).String()
	}
	return d.Round(time.Second).String()
}

func ms(v float64) string {
	if v < 10 {
		return fmt.Sprintf("%.2f", v)
	}
	return fmt.Sprintf("%.0f", v)
}
