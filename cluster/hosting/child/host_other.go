//go:build !linux

//sim:allow channel it has the signature of drain on Linux

package child

import (
	"errors"
	"io"
	"os"
	"syscall"
	"time"
)

// Built programs need Linux, so Start fails on other systems.

func drain(io.Writer, <-chan struct{}) (*os.File, draining, error) {
	return nil, draining{}, errors.ErrUnsupported
}

func newPipe() (r, w *os.File, err error)                              { return nil, nil, errors.ErrUnsupported }
func attributes() *syscall.SysProcAttr                                 { return nil }
func kill(*os.Process)                                                 {}
func quit(*os.Process)                                                 {}
func usageOf(int) (cpu time.Duration, residentBytes int64, known bool) { return 0, 0, false }
func isAsleep(int) bool                                                { return false }
func hostMemoryBytes() int64                                           { return 0 }
