//sim:allow goroutine one copies what a process prints
//sim:allow channel it says when it has ended
//sim:allow select it looks whether the process has ended
//sim:allow clock it pauses between reads

package child

import (
	"errors"
	"io"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// outputBytes is the capacity of the pipe for what a process prints. No logger fills it during drainPause.
	outputBytes = 256 << 10
	drainPause  = 5 * time.Millisecond
	// While the pipe is empty, the pauses grow from shortestPause to longestPause.
	shortestPause, longestPause = 100 * time.Microsecond, 20 * time.Millisecond
)

// drain returns a pipe whose content is copied to a writer. The channel is closed after the last write, which is soon after ended is closed.
//
// It pauses between reads, because waking a thread for each line of a log costs both processes more than the line does. It never waits
// in a system call, which would keep the simulation from its processor until Go's runtime notices.
func drain(to io.Writer, ended <-chan struct{}) (*os.File, <-chan struct{}, error) {
	r, w, err := newPipe()
	if err != nil {
		return nil, nil, err
	}
	_, err = unix.FcntlInt(r.Fd(), unix.F_SETPIPE_SZ, outputBytes)
	pauses, done := err == nil, make(chan struct{})
	go func() {
		defer close(done)
		defer func() { _ = r.Close() }() // It was only read.
		buffer := make([]byte, outputBytes)
		pause, silence := time.NewTimer(0), time.Duration(0)
		for last := false; !last; {
			select {
			case <-ended: // One read gets the rest. Processes that it has started may hold the pipe, so its end may never come.
				last = true
			case <-pause.C:
			}
			if !isReadable(r) {
				silence = min(2*silence+shortestPause, longestPause)
				pause.Reset(silence)
				continue
			}
			n, err := r.Read(buffer)
			if _, _ = to.Write(buffer[:n]); err != nil { // A log that fails does not end the run.
				return
			}
			if silence = 0; pauses && n < outputBytes/8 {
				pause.Reset(drainPause)
			} else {
				pause.Reset(0)
			}
		}
	}()
	return w, done, nil
}

// isReadable reports whether a pipe has data or has ended.
func isReadable(pipe *os.File) bool {
	for {
		n, err := unix.Poll([]unix.PollFd{{Fd: int32(pipe.Fd()), Events: unix.POLLIN}}, 0)
		if !errors.Is(err, unix.EINTR) {
			return n > 0
		}
	}
}
