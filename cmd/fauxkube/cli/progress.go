package cli

import (
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/progress"
	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// progressClock is the clock of the display. Tests replace it.
var progressClock = time.Now

// startProgress gives a command's context an observer that shows its progress on standard error.
func (a *app) startProgress(c *cobra.Command) {
	row := rowOf(c)
	if c.Hidden || isQuiet(c) || !row.mayTakeLong() {
		return
	}
	o := progress.Options{Out: a.err.file, Now: progressClock, Escape: func(line string) string {
		return string(new(textFilter).apply([]byte(line)))
	}}
	if isTerminal(a.err.file) {
		o.Width = a.err.width
	}
	a.progress = progress.Start(o)
	a.data.through = a.progress.Writer(a.data.file, isSameFile(a.data.file, a.err.file))
	a.err.through = a.progress.Writer(a.err.file, true)
	a.in = pausingReader{a.in, a.progress}
	c.SetContext(batch.WithObserver(c.Context(), a.progress))
	a.progress.Begin(batch.Stage{Name: "preparing"})
}

// pausingReader draws no progress over what a user types.
type pausingReader struct {
	in       io.Reader
	progress *progress.Display
}

func (r pausingReader) Read(p []byte) (int, error) {
	resume := r.progress.Pause()
	defer resume()
	return r.in.Read(p)
}

func isSameFile(a, b *os.File) bool {
	first, err := a.Stat()
	if err != nil {
		return false
	}
	second, err := b.Stat()
	return err == nil && os.SameFile(first, second)
}

// isTerminal tells whether escape sequences make sense there.
func isTerminal(f *os.File) bool {
	return term.IsTerminal(int(f.Fd())) && os.Getenv("TERM") != "dumb"
}

// wantsColor follows https://no-color.org.
func wantsColor(f *os.File) bool { return os.Getenv("NO_COLOR") == "" && isTerminal(f) }
