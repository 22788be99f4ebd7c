//go:build unix

package main

import (
	"os"
	"runtime"
	"syscall"
)

func peakBytes(s *os.ProcessState) int64 {
	peak := int64(s.SysUsage().(*syscall.Rusage).Maxrss) // It is an int32 on some systems.
	if runtime.GOOS == "darwin" {
		return peak
	}
	return peak * 1024
}
