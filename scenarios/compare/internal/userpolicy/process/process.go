// Package process runs a program that answers each line on its standard input with a line on its standard output. It uses the host's
// clock, but only to give up on a program, so the results of a program that works do not depend on it.
package process

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"time"
)

const (
	// maxLineBytes is enough to start a million jobs at once, and tailBytes for a traceback of Python.
	maxLineBytes = 64 << 20
	tailBytes    = 2000
	// grace is the time that a program has to end by itself after its input was closed.
	grace = 2 * time.Second
)

// Process is a running program.
type Process struct {
	command  *exec.Cmd
	in       *os.File
	lines    *bufio.Scanner
	stderr   tail
	patience time.Duration
	kill     context.CancelFunc
	ended    chan struct{}
}

// Start starts a program, which has patience for each answer. It is killed when ctx ends. The caller must call Close.
func Start(ctx context.Context, words []string, patience time.Duration) (*Process, error) {
	stdin, in, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	out, stdout, err := os.Pipe()
	if err != nil {
		return nil, errors.Join(err, stdin.Close(), in.Close())
	}
	defer closeAll(stdin, stdout)
	ctx, kill := context.WithCancel(ctx)
	context.AfterFunc(ctx, func() { closeAll(in, out) })
	c := exec.CommandContext(ctx, words[0], words[1:]...)
	p := &Process{command: c, in: in, lines: bufio.NewScanner(out), patience: patience, kill: kill, ended: make(chan struct{})}
	p.lines.Buffer(nil, maxLineBytes)
	c.Stdin, c.Stdout, c.Stderr, c.SysProcAttr, c.WaitDelay = stdin, stdout, &p.stderr, attributes(), grace
	c.Cancel = func() error { return killGroup(c.Process) }
	// Otherwise Python holds its answers back, and orders sets differently in each run.
	c.Env = append([]string{"PYTHONUNBUFFERED=1", "PYTHONHASHSEED=0"}, os.Environ()...)
	started := make(chan error)
	go p.run(started)
	if err := <-started; err != nil {
		kill()
		return nil, err
	}
	return p, nil
}

func closeAll(pipes ...*os.File) {
	for _, pipe := range pipes {
		_ = pipe.Close() // A pipe has nothing to flush.
	}
}

func (p *Process) run(started chan<- error) {
	runtime.LockOSThread() // Linux kills the program when the thread that started it ends.
	defer runtime.UnlockOSThread()
	defer close(p.ended)
	err := p.command.Start()
	if started <- err; err == nil {
		_ = p.command.Wait()             // ProcessState says how it ended.
		_ = killGroup(p.command.Process) // It fails if the program has left no process behind.
	}
}

// Ask sends a line and returns the answer, which is valid until the next call.
func (p *Process) Ask(line []byte) ([]byte, error) {
	timer := time.AfterFunc(p.patience, p.kill)
	_, _ = p.in.Write(append(line, '\n')) // If the program has ended, its output says more than this error.
	answered := p.lines.Scan()
	switch {
	case !timer.Stop():
		return nil, fmt.Errorf("no answer within %v: write one line for each message, and flush the output", p.patience)
	case answered:
		return p.lines.Bytes(), nil
	case errors.Is(p.lines.Err(), bufio.ErrTooLong):
		return nil, fmt.Errorf("the answer is longer than %d MiB", maxLineBytes>>20)
	}
	p.Close()
	return nil, fmt.Errorf("it ended without an answer (%v)", p.command.ProcessState)
}

// Close ends the program and the processes that it has started, and returns the end of its standard error. It may be called again.
func (p *Process) Close() (stderr string) {
	closeAll(p.in)
	timer := time.AfterFunc(grace, p.kill)
	<-p.ended
	timer.Stop()
	p.kill()
	return strings.TrimSpace(strings.ToValidUTF8(string(p.stderr), ""))
}

// tail keeps the last tailBytes that were written.
type tail []byte

func (t *tail) Write(data []byte) (int, error) {
	all := append(*t, data...)
	*t = all[max(len(all)-tailBytes, 0):]
	return len(data), nil
}
