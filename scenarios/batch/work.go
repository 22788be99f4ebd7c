package batch

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"syscall"
)

// Work is the main loop of a process that Workers has started. It reads jobs from in until its end, and writes their results to out.
func Work[J, R any](ctx context.Context, in io.Reader, out io.Writer, do func(context.Context, J) (R, error)) error {
	signal.Ignore(os.Interrupt, syscall.SIGTERM) // The parent gets them too, and ends its workers.
	ctx = context.WithoutCancel(ctx)             // The result of a cancelled run would look like a failure.
	os.Stdout = os.Stderr                        // What a plugin prints must not get between the results.
	jobs, answers := json.NewDecoder(in), json.NewEncoder(out)
	var heap heapWatch
	for {
		var job J
		if err := jobs.Decode(&job); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		var a answer[R]
		var err error
		a.Result, err = do(ctx, job)
		if err == nil {
			a.Bug = heap.leak()
		} else if !errors.As(err, &a.Bug) {
			a.Error = err.Error()
		}
		if err := answers.Encode(a); err != nil {
			return err
		}
	}
}

const (
	// measureEvery is the number of jobs after which a worker measures its heap.
	measureEvery = 20
	// maxGrowthBytes is by how much the heap may exceed the first measurement.
	maxGrowthBytes = 256 << 20
)

// heapWatch detects memory that finished jobs have not released.
type heapWatch struct {
	jobs       int
	firstBytes uint64
}

// leak must be called after each job. It returns nil if there is no leak.
func (h *heapWatch) leak() *Bug {
	if h.jobs++; h.jobs%measureEvery != 0 {
		return nil
	}
	runtime.GC()
	var now runtime.MemStats
	runtime.ReadMemStats(&now)
	if h.firstBytes == 0 {
		h.firstBytes = now.HeapAlloc
	}
	if now.HeapAlloc <= h.firstBytes+maxGrowthBytes {
		return nil
	}
	return &Bug{Code: CodeMemoryLeak, What: fmt.Sprintf("memory is not given back: %d MiB after %d runs, %d MiB after %d", now.HeapAlloc>>20, h.jobs, h.firstBytes>>20, measureEvery)}
}
