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
)

// drain returns a pipe whose content is copied to a writer. The channel is closed after the last write, which is soon after ended is closed.
//
// It pauses between reads, because waking a thread for each line of a log costs both processes more than the line does.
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
		for last := false; !last; {
			timeout := lookEvery
			select {
			case <-ended: // One read gets the rest. Processes that it has started may hold the pipe, so its end may never come.
				last, timeout = true, 0
			default:
			}
			if !isReadable(r, timeout) {
				continue
			}
			n, err := r.Read(buffer)
			if _, _ = to.Write(buffer[:n]); err != nil { // A log that fails does not end the run.
				return
			}
			if pauses && n < outputBytes/8 {
				time.Sleep(drainPause)
			}
		}
	}()
	return w, done, nil
}

// isReadable waits until a pipe has data or has ended.
func isReadable(pipe *os.File, timeout time.Duration) bool {
	for {
		n, err := unix.Poll([]unix.PollFd{{Fd: int32(pipe.Fd()), Events: unix.POLLIN}}, int(timeout.Milliseconds()))
		if !errors.Is(err, unix.EINTR) {
			return n > 0
		}
	}
}
