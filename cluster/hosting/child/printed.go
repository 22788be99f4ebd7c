//sim:allow channel it says when a pipe has been read

package child

import (
	"io"
	"os"
	"sync"
)

// draining is the copying of what a process prints to a pipe.
type draining struct {
	// done is closed after the last write.
	done <-chan struct{}
	// catchUp copies at once what is in the pipe.
	catchUp func() int
}

// heldOutput keeps what a built program prints until its turn ends.
type heldOutput struct {
	to    io.Writer
	mutex sync.Mutex
	data  []byte
}

// heldBytes is how much of one turn's output is kept at least. A program may print in an endless loop.
const heldBytes = 16 << 20

func (h *heldOutput) Write(data []byte) (int, error) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	if len(h.data) > 2*heldBytes {
		h.data = append(h.data[:0], h.data[len(h.data)-heldBytes:]...)
	}
	h.data = append(h.data, data...)
	return len(data), nil
}

func (h *heldOutput) release() {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	if len(h.data) > 0 {
		_, _ = h.to.Write(h.data) // A log that fails does not end the run.
		h.data = h.data[:0]
	}
}

// openOutput returns the file to which the process prints. That is a pipe, as in a container.
func (p *Process) openOutput() (w *os.File, err error) {
	if p.log.copy != nil {
		p.held = &heldOutput{to: p.log.copy}
		p.log.copy = p.held
	}
	w, p.draining, err = drain(&p.log, p.ended)
	return w, err
}

// passOutput gives Options.Log all that the process has printed so far.
func (p *Process) passOutput() {
	if p.held != nil {
		p.draining.catchUp()
		p.held.release()
	}
}
