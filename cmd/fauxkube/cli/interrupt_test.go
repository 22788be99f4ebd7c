package cli

import (
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// endless runs for a simulated year, and evaluates what is expensive at each of many commits.
const endless = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: endless}
spec:
  timeout: 8760h
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: n, count: 2}]}
  steps:
  - {name: up, kubectl: create deployment web --image=a --replicas=2}
  - {name: never, wait: "list('Lease').all(a, list('Lease').all(b, list('Lease').exists(c, c.metadata.name == 'none')))"}
`

// An interrupt ends every verb that runs something, with what there is to say; a second one ends it at once.
func TestInterrupts(t *testing.T) {
	file := filepath.Join(t.TempDir(), "endless.yaml")
	if err := os.WriteFile(file, []byte(endless), 0o600); err != nil {
		t.Fatal(err)
	}
	const hangUp, killed = "the terminal is closed", "the command is killed"
	cases := []struct {
		name, plant string
		args        []string
		signals     int
		status      int
		output      string
	}{
		{"run", "announce", []string{"run", file}, 1, statusInterrupted, "stopped after"},
		{"run in a step that does not end", "stuck", []string{"run", file}, 1, statusInterrupted, "stopped in the middle of a step that did not end"},
		{hangUp, "announce", []string{"run", file}, 1, statusInterrupted, "stopped after"},
		{killed, "announce", []string{"run", file}, 1, -1, ""},
		{"run, twice", "stuck", []string{"run", file}, 2, -1, ""},
		{"test", "stuck", []string{"test", file, "quickstart", "--jobs", "1"}, 1, statusInterrupted, "0 of 2 scenarios held"},
		{"compare", "stuck", []string{"compare", file, "--seeds", "1-2", "--jobs", "1"}, 1, statusInterrupted, "interrupted after 0 of"},
		{"verify", "", []string{"verify", file}, 1, statusInterrupted, ""},
		{"standard input that never comes", "", []string{"run", "-"}, 1, statusInterrupted, ""},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			folder := t.TempDir()
			command := exec.Command("fauxkube", append(c.args, olderResultsIn(t, folder)...)...)
			command.Env = append(os.Environ(), plantVariable+"="+c.plant)
			var out bytes.Buffer
			command.Stdout = &out
			stderr, err := command.StderrPipe()
			if err != nil {
				t.Fatal(err)
			}
			if _, err := command.StdinPipe(); err != nil {
				t.Fatal(err)
			}
			if err := command.Start(); err != nil {
				t.Fatal(err)
			}
			defer time.AfterFunc(time.Minute, func() { _ = command.Process.Kill() }).Stop()
			awaitBegin(t, c.plant, stderr)
			began := time.Now()
			sent := os.Interrupt
			if c.name == hangUp && !signal.Ignored(syscall.SIGHUP) {
				sent = syscall.SIGHUP
			}
			if c.name == killed {
				sent = os.Kill
			}
			for range c.signals {
				if err := command.Process.Signal(sent); err != nil {
					t.Fatal(err)
				}
				time.Sleep(100 * time.Millisecond) // Two signals at once are one.
			}
			said, err := io.ReadAll(stderr)
			if err != nil {
				t.Fatal(err)
			}
			err = command.Wait()
			// A second on a quiet machine; this one runs other tests as well.
			if took := time.Since(began); took > 5*time.Second {
				t.Errorf("it took %v", took)
			}
			var exit *exec.ExitError
			if !errors.As(err, &exit) || exit.ExitCode() != c.status || !strings.Contains(out.String(), c.output) {
				t.Errorf("%v, want status %d and %q; it said\n%s%s", err, c.status, c.output, out.String(), said)
			}
			if c.signals == 2 && exit.Sys().(syscall.WaitStatus).Signal() != syscall.SIGINT {
				t.Errorf("the second signal did not end it: %v", err)
			}
			checkNothingIsLeftOver(t, folder, c.name == killed)
		})
	}
}

// olderResultsIn writes files, and returns the flags that replace them.
func olderResultsIn(t *testing.T, folder string) (words []string) {
	for _, flag := range []string{"json", "junit"} {
		putText(t, filepath.Join(folder, flag), olderOfKind[resultKinds[flag]])
		words = append(words, "--"+flag, filepath.Join(folder, flag))
	}
	return words
}

func checkNothingIsLeftOver(t *testing.T, folder string, mayHaveTemporaries bool) {
	entries, err := os.ReadDir(folder)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		older, isResult := olderOfKind[resultKinds[e.Name()]]
		isOlder := isResult && textAt(filepath.Join(folder, e.Name())) == older
		if strings.HasPrefix(e.Name(), ".") && !mayHaveTemporaries || isOlder {
			t.Errorf("%s is older or temporary, and is still there", e.Name())
		}
	}
}

// awaitBegin returns when the program has said that its simulation is under way; where it has no plant that would, after
// a while.
func awaitBegin(t *testing.T, plant string, stderr io.Reader) {
	if plant == "" {
		time.Sleep(2 * time.Second)
		return
	}
	if _, err := io.ReadFull(stderr, make([]byte, len(announcement))); err != nil {
		t.Fatal(err)
	}
}
