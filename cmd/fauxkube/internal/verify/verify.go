// Package verify checks that a run repeats. It starts this program twice, and compares the two processes step by step.
package verify

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/sim/lockstep"
)

// Compare runs two processes with the same arguments and each with its GOMAXPROCS. The error is a *lockstep.Difference if they differ, and
// a *batch.Bug with the label if one breaks down.
func Compare(ctx context.Context, words []string, gomaxprocs [2]int, label batch.Label) (lockstep.Result, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var children [2]*child
	for i, processors := range gomaxprocs {
		c, err := startChild(ctx, words, i, processors)
		if err != nil {
			return lockstep.Result{}, err
		}
		defer c.end(stop)
		children[i] = c
	}
	result, err := lockstep.Compare(children[0].side, children[1].side)
	if err == nil || ctx.Err() != nil || errors.As(err, new(*lockstep.Difference)) {
		return result, err
	}
	return result, brokeOff(children, label, err, stop)
}

// child is one of the two processes.
type child struct {
	side    lockstep.Side
	command *exec.Cmd
	in      io.Closer
	errors  childErrors
}

func startChild(ctx context.Context, words []string, index, processors int) (*child, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	c := &child{command: exec.CommandContext(ctx, program, words...)}
	c.command.Args[0] = os.Args[0]
	c.command.Env = append(os.Environ(), "GOMAXPROCS="+strconv.Itoa(processors))
	c.errors.report = batch.ObserverOf(ctx).Run()
	c.command.Stderr = &c.errors
	in, err := c.command.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := c.command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := c.command.Start(); err != nil {
		return nil, fmt.Errorf("the second process cannot be started: %w", err)
	}
	c.in = in
	c.side = lockstep.Side{Name: fmt.Sprintf("process %d, GOMAXPROCS=%d", index+1, processors), In: in, Out: out}
	return c, nil
}

// end waits for a child that has nothing left to say.
func (c *child) end(stop context.CancelFunc) {
	stop()
	_ = c.in.Close()
	_ = c.command.Wait()
}

// brokeOff explains a comparison that came to no end with what the children said.
func brokeOff(children [2]*child, label batch.Label, err error, stop context.CancelFunc) error {
	b := &batch.Bug{Label: label, Code: batch.CodeWorkerDied, What: err.Error()}
	// Whoever broke down is given the time to say why. The other one only misses its parent.
	defer time.AfterFunc(lastWords, stop).Stop()
	for _, c := range children {
		_ = c.in.Close()
		_ = c.command.Wait()
		if said := c.errors.String(); b.Stack == "" || strings.Contains(b.Stack, lockstep.ParentGone) {
			b.Stack = said
		}
	}
	return b
}

// lastWords is how long a child that broke down may take to say so.
const lastWords = 10 * time.Second
