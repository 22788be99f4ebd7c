//sim:allow goroutine a watchdog runs beside each process
//sim:allow channel it is told when the process has ended

// Package child runs a built program in a process of its own, as a turns.Guest.
//
// Each start of a container is a new process, so it has fresh global variables, and a fatal error ends only that container.
//
// Files: watchdog.go (hangs and memory), folder.go (its files), host_*.go (what the system says about a process), tail.go and drain_linux.go (its
// output), and death.go (why it has ended).
package child

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/traceback"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/cluster/hosting/volumes"
)

// Options say how a process is started.
type Options struct {
	// Executable is the file of the program.
	Executable string
	// Log, if not nil, gets what the controller has printed, at the end of each turn.
	Log io.Writer
	// Patience is how much CPU time a turn may take. It may be blocked for 30 % of that. 0 means what the environment says, or 10 s.
	Patience time.Duration
	// CPU, if not nil, is increased by the CPU time of the process when that has ended.
	CPU *time.Duration
	// Mounts are those of the container. It may be nil.
	Mounts *volumes.Session
}

// Process is a running controller.
type Process struct {
	command  *exec.Cmd
	in, out  *os.File
	pipe     *turns.Pipe
	log      tail
	folder   *folder
	mounts   *volumes.Session
	watchdog watchdog
	cpu      *time.Duration
	ended    chan struct{}
	// draining copies what the process prints. held is nil without a log.
	draining draining
	held     *heldOutput
	closed   bool
}

// Start starts a process. The controller begins to run in the first turn.
func Start(s *turns.Start, o Options) (*Process, error) {
	p := &Process{cpu: o.CPU, ended: make(chan struct{})}
	p.log = tail{copy: o.Log, watchdog: &p.watchdog}
	var err error
	if p.watchdog.limits, err = readLimits(o.Patience); err != nil {
		return nil, err
	}
	p.mounts = cmp.Or(o.Mounts, &volumes.Session{})
	s = p.mounts.Begin(s)
	if p.folder, err = newFolder(s, p.mounts); err != nil {
		return nil, fmt.Errorf("the files of controller %s cannot be written: %w", s.Controller, err)
	}
	if err := p.start(s, o.Executable); err != nil {
		p.mounts.End()
		p.folder.remove()
		return nil, fmt.Errorf("the process of controller %s cannot be started: %w", s.Controller, err)
	}
	p.watchdog.turn.Add(1)
	defer p.watchdog.turn.Add(1)
	if err = p.pipe.AwaitGreeting(io.Discard); err == nil {
		err = turns.Send(p.pipe, s)
	}
	if err != nil {
		p.wait()
		return nil, p.neverGreeted(s.Controller)
	}
	return p, nil
}

// neverGreeted explains a process that has ended without a greeting.
func (p *Process) neverGreeted(controller string) error {
	exit := p.lastReply().Exit
	what := cmp.Or(exit.Message, "exited")
	switch exit.Failure {
	case turns.Killed:
		return fmt.Errorf("the process of controller %s %s", controller, what)
	case turns.Hung:
		what = "did something else"
	case "":
		what = fmt.Sprintf("exited with code %d", exit.Code)
		if line := traceback.Message(p.log.firstLine()); line != "" {
			what += " (" + line + ")"
		}
	}
	const text = "%s, the program of %s, %s before it reached main: build it again with fauxkube build"
	return fmt.Errorf(text, p.command.Path, controller, what)
}

func (p *Process) start(s *turns.Start, executable string) error {
	stderr, err := p.openOutput()
	if err != nil {
		return err
	}
	defer func() { _ = stderr.Close() }() // The process has its own copy.
	theirIn, out, err := newPipe()
	if err != nil {
		return err
	}
	in, theirOut, err := newPipe()
	if err != nil {
		return errors.Join(err, theirIn.Close(), out.Close())
	}
	p.command = &exec.Cmd{Path: executable, Args: s.Args, Dir: p.folder.root(), Stdin: theirIn, Stdout: theirOut, Stderr: stderr, SysProcAttr: attributes()}
	p.command.Env = slices.Concat(p.folder.environment(s), []string{
		turns.Variable + "=" + s.Controller, "GOMAXPROCS=1", "GODEBUG=randautoseed=0,randseednop=0,asynctimerchan=0", "GOTRACEBACK=single",
	})
	started := make(chan error)
	go p.attend(started)
	if err := errors.Join(<-started, theirIn.Close(), theirOut.Close()); err != nil {
		return errors.Join(err, in.Close(), out.Close())
	}
	p.in, p.out, p.pipe = in, out, turns.NewPipe(watched{turns.End{File: in}, &p.watchdog}, watched{turns.End{File: out}, &p.watchdog})
	return nil
}

// attend starts the process and watches it. It keeps its thread, because the process ends with that.
func (p *Process) attend(started chan<- error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	err := p.command.Start()
	if started <- err; err != nil {
		return
	}
	go func() {
		defer close(p.ended)
		_ = p.command.Wait()    // lastReply reads the exit status.
		kill(p.command.Process) // Processes that it has started may hold its pipes.
	}()
	p.watchdog.watch(p.command.Process, p.ended)
}

// Step implements turns.Guest.
func (p *Process) Step(t *turns.Turn) (reply *turns.Reply, err error) {
	if p.closed {
		return &turns.Reply{Exit: &turns.Exit{}}, nil
	}
	t = p.mounts.BeforeTurn(t)
	p.watchdog.last.Store(t.Last)
	p.watchdog.turn.Add(1)
	if err = turns.Send(p.pipe, t); err == nil {
		reply, err = turns.Receive[turns.Reply](p.pipe)
	}
	if err != nil {
		p.wait()
		return p.lastReply(), nil
	}
	if reply.Exit != nil && reply.Exit.Failure == turns.Dying {
		p.wait()
		end := p.lastReply()
		reply.Exit = end.Exit
		reply.Breakdowns = append(reply.Breakdowns, end.Breakdowns...)
		return reply, nil
	}
	p.watchdog.turn.Add(1)
	p.passOutput()
	p.mounts.AfterTurn()
	return reply, nil
}

// Close implements turns.Guest.
func (p *Process) Close() {
	if p.closed {
		return
	}
	_ = p.command.Process.Kill() // It fails only if the process has ended.
	p.wait()
}

// wait waits for the end of the process, which the watchdog enforces during a turn.
func (p *Process) wait() {
	p.closed = true
	<-p.ended
	<-p.draining.done
	_, _ = p.in.Close(), p.out.Close() // They are pipes.
	p.passOutput()
	p.mounts.End()
	p.folder.remove()
	if p.cpu != nil {
		*p.cpu += p.command.ProcessState.UserTime() + p.command.ProcessState.SystemTime()
	}
}
