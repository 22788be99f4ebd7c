package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"github.com/fauxkube/fauxkube/scenarios/hunt"
)

// huntWorkers run trials in processes of their own, one at a time each: a run that breaks down, does not end or needs all memory is a
// finding, and the hunt goes on.
type huntWorkers struct {
	count   int
	idle    []*huntWorker
	mutex   sync.Mutex
	timeout time.Duration // of one trial, on this machine
}

// huntWorker is a process with its pipes.
type huntWorker struct {
	command *exec.Cmd
	in      io.WriteCloser
	encoder *json.Encoder
	decoder *json.Decoder
	errors  *tail
}

// trialTimeout is how long a run may take on this machine. Ordinary ones take seconds.
const trialTimeout = 5 * time.Minute

func newHuntWorkers(n int) *huntWorkers {
	if n == 0 {
		n = runtime.GOMAXPROCS(0)
	}
	return &huntWorkers{count: n, timeout: trialTimeout}
}

// Run implements hunt.Runner.
func (w *huntWorkers) Run(ctx context.Context, next func() *hunt.Trial, done func(*hunt.Trial, *hunt.Result)) error {
	var group errgroup.Group
	var turn sync.Mutex // of next and done
	for range w.count {
		group.Go(func() error {
			for {
				turn.Lock()
				t := next()
				turn.Unlock()
				if t == nil || ctx.Err() != nil {
					return context.Cause(ctx)
				}
				began := time.Now()
				r, err := w.try(ctx, t)
				if err == nil && r.Finding != nil && r.Finding.What == workerKilled { // The trial may have nothing to do with it.
					r, err = w.try(ctx, t)
				}
				if err != nil {
					return err
				}
				r.Host = time.Since(began).Seconds()
				turn.Lock()
				done(t, r)
				turn.Unlock()
			}
		})
	}
	return group.Wait()
}

const workerKilled = "a worker was killed, perhaps for lack of memory"

// try has a process run a trial. What the process dies of is the result.
func (w *huntWorkers) try(ctx context.Context, t *hunt.Trial) (*hunt.Result, error) {
	p, err := w.take()
	if err != nil {
		return nil, err
	}
	timer := time.AfterFunc(w.timeout, func() { _ = p.command.Process.Kill() })
	stop := context.AfterFunc(ctx, func() { _ = p.command.Process.Kill() })
	result := &hunt.Result{}
	err = p.encoder.Encode(t)
	if err == nil {
		err = p.decoder.Decode(result)
	}
	inTime := timer.Stop()
	stop()
	if err == nil && inTime { // Otherwise the process is being killed.
		w.mutex.Lock()
		w.idle = append(w.idle, p)
		w.mutex.Unlock()
		return result, nil
	}
	_ = p.in.Close()
	_ = p.command.Wait()
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	if !inTime {
		return &hunt.Result{Finding: &hunt.Finding{Class: hunt.Livelock, What: fmt.Sprintf("a run does not end within %v", w.timeout)}}, nil
	}
	said := p.errors.String()
	if said == "" {
		said = workerKilled + "\n" + p.command.ProcessState.String()
	}
	first, _, _ := strings.Cut(strings.TrimSpace(said), "\n")
	return &hunt.Result{Finding: &hunt.Finding{Class: hunt.Crash, What: first, Message: said}}, nil
}

// take returns an idle process, or starts one.
func (w *huntWorkers) take() (*huntWorker, error) {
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
	p := &huntWorker{command: exec.Command(program, huntWorkerVerb), errors: &tail{}}
	p.command.Args[0] = os.Args[0]
	p.command.Env = append(os.Environ(), "GOMAXPROCS=1")
	p.command.Stderr = p.errors
	if p.in, err = p.command.StdinPipe(); err != nil {
		return nil, err
	}
	out, err := p.command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := p.command.Start(); err != nil {
		return nil, fmt.Errorf("a worker cannot be started: %w", err)
	}
	p.encoder, p.decoder = json.NewEncoder(p.in), json.NewDecoder(out)
	return p, nil
}

// close ends all processes.
func (w *huntWorkers) close() {
	for _, p := range w.idle {
		_ = p.in.Close()
		_ = p.command.Wait()
	}
	w.idle = nil
}

// tail keeps the beginning of what a process says: a panic's message comes before its stacks.
type tail struct{ text strings.Builder }

const mostWords = 16 << 10

func (t *tail) Write(data []byte) (int, error) {
	if room := mostWords - t.text.Len(); room > 0 {
		t.text.Write(data[:min(room, len(data))])
	}
	return len(data), nil
}

func (t *tail) String() string { return t.text.String() }

// huntWorkerVerb is the hidden verb by which hunt starts its processes.
const huntWorkerVerb = "hunt-worker"

func (a *app) huntWorkerCommand() *cobra.Command {
	return &cobra.Command{
		Use: huntWorkerVerb, Hidden: true, Args: exactly(0, "nothing after it"),
		RunE: func(c *cobra.Command, _ []string) error { return a.huntWorker(c.Context()) },
	}
}

const (
	// collectEvery is after how many trials a worker measures what it still holds.
	collectEvery = 20
	// mostGrowth is how much more than after the first trials that may be.
	mostGrowth = 256 << 20
)

// huntWorker reads trials from standard input and writes their results to standard output.
func (a *app) huntWorker(ctx context.Context) error {
	signal.Ignore(os.Interrupt, syscall.SIGTERM) // The parent gets them too, and ends its workers.
	ctx = context.WithoutCancel(ctx)             // The result of a cancelled run would be a finding.
	in, out := json.NewDecoder(a.in), json.NewEncoder(a.data)
	var first uint64
	for n := 1; ; n++ {
		var t hunt.Trial
		if err := in.Decode(&t); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		r := t.Run(ctx)
		if n%collectEvery == 0 {
			runtime.GC()
			var now runtime.MemStats
			runtime.ReadMemStats(&now)
			if first == 0 {
				first = now.HeapAlloc
			}
			if now.HeapAlloc > first+mostGrowth && r.Finding == nil {
				r.Finding = &hunt.Finding{Class: hunt.Crash, What: "memory is not given back", Message: fmt.Sprintf("%d MiB after %d runs, %d MiB after %d", now.HeapAlloc>>20, n, first>>20, collectEvery)}
			}
		}
		if err := out.Encode(r); err != nil {
			return err
		}
	}
}
