package cli

import (
	"time"

	"golang.org/x/sys/unix"
)

// hostClock is the CPU time of the calling thread: what runs beside it does not count.
func hostClock() time.Duration {
	var t unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t); err != nil {
		panic(err)
	}
	return time.Duration(t.Nano())
}
