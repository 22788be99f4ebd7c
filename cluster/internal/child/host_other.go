//go:build !linux

package child

import (
	"math"
	"os"
	"syscall"
	"time"
)

// Other systems have no /proc, so the watchdog only knows how long a turn has lasted. A process ends with its parent when it reads the end
// of its input.

func attributes() *syscall.SysProcAttr { return nil }

func kill(p *os.Process) { _ = p.Kill() } // It fails only if the process has ended.

// quit makes a process print its stacks and exit, or kills it where there is no such signal.
func quit(p *os.Process) {
	if p.Signal(syscall.SIGQUIT) != nil {
		kill(p)
	}
}

func usageOf(int) (cpu time.Duration, residentBytes int64, known bool) { return 0, 0, false }

func isAsleep(int) bool { return false }

func hostMemoryBytes() int64 { return math.MaxInt64 }

func newPipe() (r, w *os.File, err error) { return os.Pipe() }
