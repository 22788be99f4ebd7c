package batch

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"time"
)

// Workers runs jobs in other processes of this program, one job at a time in each. A job that has a fatal error, does not end or uses
// all memory is then a *Bug, and the batch goes on. Jobs and results are sent as JSON.
type Workers[J, R any] struct {
	// Args are the arguments with which this program calls Work.
	Args []string
	// Timeout is how long one job may take on the host. 0 means five minutes; ordinary runs take seconds.
	Timeout time.Duration

	mutex sync.Mutex
	idle  []*worker
}

const defaultTimeout = 5 * time.Minute

// siteSignal is the Site of a worker that died without a message.
const siteSignal = "signal"

// worker is a process with its pipes.
type worker struct {
	command *exec.Cmd
	in      io.WriteCloser
	out     *json.Decoder
	stderr  limitedBuffer
}

// answer is what a worker sends for a job.
type answer[R any] struct {
	Result R      `json:"result"`
	Error  string `json:"error,omitempty"`
	Bug    *Bug   `json:"bug,omitempty"`
}

// Do runs a job in an idle or a new process. It is meant to be Pool.Do. With a Bug of CodeMemoryLeak, the result is valid too.
func (w *Workers[J, R]) Do(ctx context.Context, job J) (R, error) {
	result, err := w.try(ctx, job)
	if bug := new(Bug); errors.As(err, &bug) && bug.Site == siteSignal { // Another process may have used up the memory.
		return w.try(ctx, job)
	}
	return result, err
}

func (w *Workers[J, R]) try(ctx context.Context, job J) (none R, err error) {
	p, err := w.take()
	if err != nil {
		return none, fmt.Errorf("a worker cannot be started: %w", err)
	}
	timeout := w.Timeout
	if timeout == 0 {
		timeout = defaultTimeout
	}
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	stopKilling := context.AfterFunc(limited, func() { _ = p.command.Process.Kill() }) // It fails only if the process has ended.
	var a answer[R]
	if err = json.NewEncoder(p.in).Encode(job); err == nil {
		err = p.out.Decode(&a)
	}
	killed := !stopKilling()
	if err == nil && !killed {
		w.release(p)
		return a.Result, a.err()
	}
	garbled := errors.As(err, new(*json.SyntaxError)) || errors.As(err, new(*json.UnmarshalTypeError))
	if garbled {
		_ = p.command.Process.Kill() // It may be blocked on output that nobody reads.
	}
	p.close()
	switch {
	case ctx.Err() != nil:
		return none, context.Cause(ctx)
	case garbled:
		return none, fmt.Errorf("a worker has written something other than results to its standard output: %w", err)
	case killed:
		return none, &Bug{Code: CodeHang, What: fmt.Sprintf("a run does not end within %v", timeout)}
	}
	return none, p.causeOfDeath()
}

func (a *answer[R]) err() error {
	switch {
	case a.Bug != nil:
		return a.Bug
	case a.Error != "":
		return errors.New(a.Error)
	}
	return nil
}

// take returns an idle process, or starts one.
func (w *Workers[J, R]) take() (*worker, error) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if n := len(w.idle); n > 0 {
		p := w.idle[n-1]
		w.idle = w.idle[:n-1]
		return p, nil
	}
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	p := &worker{command: exec.Command(program, w.Args...)}
	p.command.Args[0] = os.Args[0]
	p.command.Env = append(os.Environ(), "GOMAXPROCS=1")
	p.command.Stderr = &p.stderr
	if p.in, err = p.command.StdinPipe(); err != nil {
		return nil, err
	}
	out, err := p.command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	p.out = json.NewDecoder(out)
	return p, p.command.Start()
}

func (w *Workers[J, R]) release(p *worker) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.idle = append(w.idle, p)
}

// Close ends all processes. No job may be running.
func (w *Workers[J, R]) Close() {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	for _, p := range w.idle {
		p.close()
	}
	w.idle = nil
}

// close waits until the process has ended, which it does at the end of its input.
func (p *worker) close() {
	_ = p.in.Close()
	_ = p.command.Wait() // causeOfDeath reads the exit status.
}

func (p *worker) causeOfDeath() *Bug {
	output := strings.TrimSpace(p.stderr.text.String())
	if output == "" {
		return &Bug{Code: CodeWorkerDied, Site: siteSignal, What: "a worker was killed, perhaps for lack of memory: " + p.command.ProcessState.String()}
	}
	first, _, _ := strings.Cut(output, "\n")
	return &Bug{Code: CodeWorkerDied, Site: cmp.Or(panicSite(output), firstFunction(output)), What: first, Stack: output}
}

// firstFunction returns the first function outside of the runtime in the output of a fatal error, which has no panic.
func firstFunction(output string) string {
	_, stacks, _ := strings.Cut(output, "\ngoroutine ")
	_, stack, _ := strings.Cut(stacks, "\n")
	return panicSite("panic()\n" + stack)
}

// limitedBuffer keeps the beginning of a process's output. The message of a fatal error comes before its stacks.
type limitedBuffer struct{ text strings.Builder }

const maxStderrBytes = 16 << 10

func (b *limitedBuffer) Write(data []byte) (int, error) {
	b.text.Write(data[:min(maxStderrBytes-b.text.Len(), len(data))])
	return len(data), nil
}
