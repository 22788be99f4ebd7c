package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strconv"
	"sync"
	"syscall"

	"golang.org/x/term"

	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios/batch/outfile"
)

// stream is the output of a command. It keeps the first write error, so that commands need not check for errors, but still fail
// if their output could not be written.
type stream struct {
	file *os.File
	// through, if not nil, writes to the file, and keeps progress out of the way.
	through io.Writer
	err     error
	// closed is called when the reader has closed the pipe.
	closed func()
}

// Write implements io.Writer.
func (s *stream) Write(data []byte) (int, error) {
	if s.err != nil {
		return 0, s.err
	}
	n, err := cmp.Or[io.Writer](s.through, s.file).Write(data)
	if err != nil {
		s.fail(err)
	}
	return n, s.err
}

func (s *stream) fail(err error) {
	s.err = fmt.Errorf("standard output cannot be written: %w", outfile.Reason(err))
	if s.closedPipe() && s.closed != nil {
		s.closed()
	}
}

// closedPipe reports whether the reader has gone, as head does after its lines. That is nothing to complain about.
func (s *stream) closedPipe() bool { return errors.Is(s.err, syscall.EPIPE) }

// close ends standard output. Some systems tell only then that a disk is full.
func (s *stream) close() {
	if err := s.file.Close(); err != nil && s.err == nil {
		s.fail(err)
	}
}

// screen writes text for people to a stream. All text on standard output and standard error goes through a screen, so that nothing from
// a user's files can act as an escape sequence or a workflow command. Data for programs is written to the stream itself.
type screen struct {
	*stream
	mutex  sync.Mutex
	filter textFilter
}

// Write implements io.Writer.
func (s *screen) Write(text []byte) (int, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if _, err := s.stream.Write(s.filter.apply(text)); err != nil {
		return 0, err
	}
	return len(text), nil
}

// useColor reports whether a report should have colors. If so, the screen lets them pass from now on.
func (s *screen) useColor() bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.filter.colors = wantsColor(s.file)
	return s.filter.colors
}

// document returns the writer for YAML, JSON and the like that a command prints. Pipes and files get the exact bytes.
func (a *app) document() io.Writer {
	if term.IsTerminal(int(a.data.file.Fd())) {
		return a.out
	}
	return a.data
}

// The widths that text is laid out for where no terminal says how wide it is.
const (
	defaultWidth = 100
	minWidth     = 80
	maxWidth     = 120
)

// width is how many columns there are: the terminal's; elsewhere those of COLUMNS, within reason.
func (s *screen) width() int {
	if width, _, err := term.GetSize(int(s.file.Fd())); err == nil && width > 0 {
		return max(width, minWidth/2)
	}
	if width, err := strconv.Atoi(os.Getenv("COLUMNS")); err == nil {
		return min(max(width, minWidth), maxWidth)
	}
	return defaultWidth
}

// layout is how reports are laid out here.
func (a *app) layout(quiet, verbose bool) sheet.Screen {
	return sheet.Screen{Width: a.out.width(), Color: a.out.useColor(), Quiet: quiet, Verbose: verbose}
}

// keepClosedPipes lets writes to a pipe without a reader fail, where Go would end the program: files are still written.
func keepClosedPipes() { signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) }

// isStandardOutput reports whether a name leads to where standard output goes. Devices can be written side by side.
func (a *app) isStandardOutput(path string) bool {
	if path == standardOutput || path == "/dev/stdout" {
		return true
	}
	info, err := os.Stat(path)
	if err != nil || info.Mode()&os.ModeDevice != 0 {
		return false
	}
	out, err := a.data.file.Stat()
	return err == nil && os.SameFile(info, out)
}

// printSheet prints a sheet as --quiet and --verbose say.
func printSheet(a *app, s *sheet.Sheet) error {
	return s.WriteTerminal(a.out, a.layout(isQuiet(a.command), isVerbose(a.command)))
}
