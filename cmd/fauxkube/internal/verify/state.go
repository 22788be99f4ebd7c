package verify

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// statePrefix marks the lines of a child's standard error that have the state of its run.
const statePrefix = "state of the run: "

// sendEvery is the shortest time between two of them.
const sendEvery = 200 * time.Millisecond

// StateSender is the batch.Observer of a child. It passes the state of its run to the observer of Compare.
type StateSender struct {
	// Errors is the child's standard error.
	Errors io.Writer
}

// Begin implements batch.Observer.
func (StateSender) Begin(batch.Stage) func(int) { return func(int) {} }

// Run implements batch.Observer.
func (s StateSender) Run() func(describe func() string) {
	var sent time.Time
	return func(describe func() string) {
		if time.Since(sent) >= sendEvery {
			sent = time.Now()
			fmt.Fprintln(s.Errors, statePrefix+layout.OneLine(describe()))
		}
	}
}

// childErrors takes a child's standard error. It reports the states, and keeps the other lines.
type childErrors struct {
	report func(describe func() string)
	kept   strings.Builder
	// unfinished is the text after the last line end.
	unfinished string
}

// Write implements io.Writer.
func (c *childErrors) Write(data []byte) (int, error) {
	text := c.unfinished + string(data)
	c.unfinished = ""
	for line := range strings.Lines(text) {
		switch state, isState := strings.CutPrefix(line, statePrefix); {
		case !strings.HasSuffix(line, "\n"):
			c.unfinished = line
		case isState:
			c.report(func() string { return strings.TrimSpace(state) })
		default:
			c.kept.WriteString(line)
		}
	}
	return len(data), nil
}

func (c *childErrors) String() string { return c.kept.String() + c.unfinished }
