package built

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/child"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// program is the file of a built program.
type program string

func TestABuiltProgram(t *testing.T) {
	installedGo(t)
	p := program(filepath.Join(t.TempDir(), "program"))
	flags := []string{"-ldflags", "-X main.version=v7"}
	must(t, buildAlone(t, Request{Folder: "testdata/program", Package: ".", Output: string(p), Flags: flags}))
	t.Run("shows the behaviour of each edit", p.testEdits)
	t.Run("ends as a process does", p.testEnds)
	t.Run("is heard up to its end, and no longer", p.testLastOutputs)
	t.Run("runs nothing after its end if the simulation is slow", p.testSlowEnd)
	t.Run("runs its goroutines in an order that the host does not change", p.testOrder)
	t.Run("signals only itself", p.testSignals)
	t.Run("is delayed at its locks", p.testDelays)
	t.Run("is blamed for a hang in the goroutine that has the turn", p.testHangs)
	t.Run("is told from other files", p.testMarker)
	t.Run("removes its folder if the simulation dies", p.testCleanup)
	t.Run("has the user's linker flags", func(t *testing.T) {
		if _, printed := p.run(t, "version", nil); printed != "v7\n" {
			t.Errorf("it prints %q", printed)
		}
	})
	t.Run("does not run by itself", func(t *testing.T) {
		c := exec.CommandContext(t.Context(), string(p), "version")
		if out, err := c.CombinedOutput(); c.ProcessState.ExitCode() != 2 || bytes.Count(out, []byte("\n")) != 1 || !bytes.Contains(out, []byte("--program")) {
			t.Errorf("%v: %s", err, out)
		}
	})
}

var startTime = time.Date(2001, 1, 1, 0, 0, 0, 0, time.UTC)

// run gives the program ten turns and then a final one. It returns its breakdowns and exit, and what it has printed.
func (p program) run(t *testing.T, actions string, final *turns.Turn) (outcome, printed string) {
	t.Helper()
	var log strings.Builder
	start := &turns.Start{Controller: "operator", Seed: 1, Time: startTime, Args: strings.Fields("operator " + actions)}
	process, err := child.Start(start, child.Options{Executable: string(p), Log: &log})
	must(t, err)
	defer process.Close()
	var seen []string
	for i := range 11 {
		var turn turns.Turn
		if i == 10 && final != nil {
			turn = *final
		}
		turn.At = time.Duration(i) * 1010 * time.Millisecond
		reply, err := process.Step(&turn)
		must(t, err)
		for _, b := range reply.Breakdowns {
			if b.Failure == turns.GaveUp {
				continue
			}
			seen = append(seen, strings.TrimSpace(fmt.Sprint(b.Failure, " ", b.Reason)))
		}
		if reply.Exit != nil {
			seen = append(seen, fmt.Sprint("exit ", reply.Exit.Code))
			break
		}
	}
	return strings.Join(seen, ", "), log.String()
}

func (p program) testEdits(t *testing.T) {
	outcome, printed := p.run(t, "edits", nil)
	if outcome != "exit 0" || strings.Contains(printed, ": false") || !strings.Contains(printed, ": true") {
		t.Errorf("%s:\n%s", outcome, printed)
	}
	if _, again := p.run(t, "edits", nil); again != printed {
		t.Errorf("two processes differ:\n%s\n%s", printed, again)
	}
}

func (p program) testEnds(t *testing.T) {
	last, sigterm := &turns.Turn{Last: true}, &turns.Turn{Inputs: []turns.Input{{Kind: turns.Terminate}}}
	for _, c := range []struct {
		actions string
		final   *turns.Turn
		want    string
	}{
		{"leave", nil, "exit 0"},
		{"exit", nil, "exit 7"},
		{"await", sigterm, "exit 0"},
		{"await exit", sigterm, "exit 7"},
		{"block", sigterm, "exit 2"},
		{"ignore block", sigterm, ""},
		{"leave await", last, ""},
		{"leave block", last, ""},
		{"await exit", last, ""},
		{"fatal fatal block", last, ""},
		{"contend contend contend await", last, ""},
		{"await block", last, "hung Stuck"},
		{"multiply await", last, "multiplied main.block"},
		{"multiply fatal block", last, "multiplied main.block"},
		{"deadlock await", last, "hung Deadlock"},
		{"deadlock block", last, "hung Deadlock"},
		{"deadlock await exit", last, "hung Deadlock"},
		{"deadlock await block", last, "hung Deadlock"},
		{"deadlock fatal block", last, "lingered"},
		{"crash", nil, "panicked work.Crash, exit 2"},
		{"serve await", last, "panicked work.Crash"},
		{"serve2 await", last, "panicked work.Crash"},
		{"label deadlock await", last, "hung Deadlock"},
		{"recover abort await", last, ""},
	} {
		if got, printed := p.run(t, c.actions, c.final); got != c.want {
			t.Errorf("%s: got %q, want %q\n%s", c.actions, got, c.want, printed)
		}
	}
}

func (p program) testHangs(t *testing.T) {
	t.Parallel()
	for action, reason := range map[string]string{"spin": turns.HangLoop, "stall": turns.HangSystemCall} {
		t.Run(action, func(t *testing.T) {
			t.Parallel()
			start := &turns.Start{Controller: "operator", Seed: 1, Time: startTime, Args: []string{"operator", action}}
			process, err := child.Start(start, child.Options{Executable: string(p), Patience: 500 * time.Millisecond})
			must(t, err)
			defer process.Close()
			_, err = process.Step(&turns.Turn{})
			must(t, err)
			reply, err := process.Step(&turns.Turn{At: 2 * time.Second})
			must(t, err)
			found := reply.Breakdowns
			if len(found) != 1 || found[0].Reason != reason || !strings.Contains(fmt.Sprint(found[0].Stack), "main."+action+" ") {
				t.Errorf("got %+v, want %s in main.%s", found, reason, action)
			}
		})
	}
}

func (p program) testCleanup(t *testing.T) {
	folder := filepath.Join(t.TempDir(), turns.FolderPrefix+"1")
	must(t, os.MkdirAll(filepath.Join(folder, turns.RootFolder, "tmp"), 0o700))
	var input bytes.Buffer
	must(t, turns.Send(turns.NewPipe(nil, &input), &turns.Start{Time: startTime}))
	c := exec.CommandContext(t.Context(), string(p))
	c.Env = []string{turns.Variable + "=operator", turns.FolderVariable + "=" + folder, "GODEBUG=asynctimerchan=0"}
	c.Dir, c.Stdin, c.Stdout, c.Stderr = filepath.Join(folder, turns.RootFolder), &input, io.Discard, t.Output()
	must(t, c.Run())
	if _, err := os.Stat(folder); err == nil {
		t.Error("the folder is still there")
	}
}

func (p program) testMarker(t *testing.T) {
	must(t, Check(string(p)))
	data, err := os.ReadFile(string(p))
	must(t, err)
	file := func(content []byte, mode os.FileMode) string {
		path := filepath.Join(t.TempDir(), "file")
		must(t, os.WriteFile(path, content, mode))
		return path
	}
	self, err := os.Executable() // It has the guest's sources and the marker's text.
	must(t, err)
	own := []byte(marker(turns.Version))
	for _, path := range []string{self, t.TempDir(), file(nil, 0o700), file(append([]byte("#!/bin/sh\n# "), own...), 0o700)} {
		wantError(t, Check(path), "not a program from fauxkube build")
	}
	wantError(t, Check(string(p)+"-missing"), "no such file")
	wantError(t, Check(file(data, 0o600)), "not executable")
	wantError(t, Check(file(data[:len(data)/2], 0o700)), "build")
	wantError(t, Check(file(bytes.Replace(data, own, []byte(marker(strings.Repeat("0", len(turns.Version)))), 1), 0o700)), "another version")
	const machineAt = 18 // e_machine in the ELF header
	data[machineAt]++
	wantError(t, Check(file(data, 0o700)), "another architecture")
}
