// Package progress shows how far a command has come, and what is left.
//
// A Display is the batch.Observer of a command. It keeps the current stage with its count, and the state of one run. A timer draws
// them, so the elapsed time also moves while nothing reports. A terminal gets one line that is overwritten in place and gone at the end.
// A log gets rare plain lines. Commands that end soon show nothing.
package progress

import (
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/fauxkube/fauxkube/reports/layout"
)

const (
	// tick is often enough to look alive.
	tick = 100 * time.Millisecond
	// terminalDelay is how long a terminal must have had no other output.
	terminalDelay = time.Second
	// firstLogGap is the time until the first line of a log. The gaps double, up to longestLogGap.
	firstLogGap, longestLogGap = 5 * time.Second, time.Minute
)

// Options say where and how a Display draws.
type Options struct {
	Out io.Writer
	// Width returns the number of a terminal's columns. It is nil for a log.
	Width func() int
	// Escape makes a line safe to print, because it may have names from a user's files.
	Escape func(string) string
	Now    func() time.Time
}

// Display shows the progress of a command. It is safe for concurrent use. Note, Pause, Stop and Writer do nothing on a nil Display.
type Display struct {
	options Options
	began   time.Time
	stop    chan struct{}

	mutex sync.Mutex
	stage *stage
	// run is the one that is shown, or nil.
	run *run
	// due is the earliest time of the next line, and gap the time between the last two lines of a log.
	due time.Time
	gap time.Duration
	// drawn is the line on the terminal.
	drawn string
	// pauses counts the calls of Pause that have not ended. midLine says that other output has not finished its line.
	pauses           int
	midLine, stopped bool
}

// Start returns a display that draws until Stop.
func Start(o Options) *Display {
	d := newDisplay(o)
	go func() {
		ticker := time.NewTicker(tick)
		defer ticker.Stop()
		for {
			select {
			case <-ticker.C:
				d.draw()
			case <-d.stop:
				return
			}
		}
	}()
	return d
}

func newDisplay(o Options) *Display {
	d := &Display{options: o, began: o.Now(), stop: make(chan struct{}), stage: &stage{}, gap: firstLogGap}
	d.due = d.began.Add(firstLogGap)
	if d.onTerminal() {
		d.due = d.began.Add(terminalDelay)
	}
	return d
}

func (d *Display) onTerminal() bool { return d.options.Width != nil }

// draw writes the line if one is due. Its errors are ignored: progress must not fail a command.
func (d *Display) draw() {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	now := d.options.Now()
	if d.stopped || d.pauses > 0 || d.midLine || now.Before(d.due) {
		return
	}
	line := d.options.Escape(layout.OneLine(d.text(now)))
	if !d.onTerminal() {
		d.gap = min(2*d.gap, longestLogGap)
		d.due = now.Add(d.gap)
		fmt.Fprintln(d.options.Out, "progress: "+line)
		return
	}
	line = layout.Cut(line, d.options.Width()-1) // A full line would wrap.
	if line != d.drawn {
		d.drawn = line
		fmt.Fprintf(d.options.Out, "\r%s\x1b[K", line)
	}
}

func (d *Display) erase() {
	if d.drawn != "" {
		d.drawn = ""
		fmt.Fprint(d.options.Out, "\r\x1b[K")
	}
}

// Pause takes the line away, and draws nothing until resume is called. It is for times when others use the terminal.
func (d *Display) Pause() (resume func()) {
	if d == nil {
		return func() {}
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.erase()
	d.pauses++
	return sync.OnceFunc(func() {
		d.mutex.Lock()
		defer d.mutex.Unlock()
		d.pauses--
		if d.onTerminal() {
			d.due = d.options.Now().Add(terminalDelay)
		}
	})
}

// Stop takes the line away for good.
func (d *Display) Stop() {
	if d == nil {
		return
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.erase()
	if !d.stopped {
		d.stopped = true
		close(d.stop)
	}
}

// Writer returns a writer for other output, during whose writes the display pauses. sameFile says that w is where the display draws.
// The display then also waits for the end of a line.
func (d *Display) Writer(w io.Writer, sameFile bool) io.Writer {
	if d == nil {
		return w
	}
	return otherOutput{d, w, sameFile}
}

type otherOutput struct {
	display  *Display
	out      io.Writer
	sameFile bool
}

func (o otherOutput) Write(data []byte) (int, error) {
	resume := o.display.Pause()
	defer resume()
	n, err := o.out.Write(data)
	if o.sameFile && n > 0 {
		o.display.mutex.Lock()
		defer o.display.mutex.Unlock()
		o.display.midLine = data[n-1] != '\n'
	}
	return n, err
}
