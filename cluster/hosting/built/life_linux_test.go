package built

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/child"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// finish gives the program turns until it ends. It returns the last reply, and what was printed.
func (p program) finish(t *testing.T, actions string, env []string, first ...turns.Input) (*turns.Reply, string) {
	t.Helper()
	var log strings.Builder
	start := &turns.Start{Controller: "server", Seed: 1, Time: startTime, Args: strings.Fields("server " + actions), Env: env}
	process, err := child.Start(start, child.Options{Executable: string(p), Log: &log})
	must(t, err)
	reply, err := process.Step(&turns.Turn{Inputs: first})
	for err == nil && reply.Exit == nil && reply.Next != turns.Never {
		reply, err = process.Step(&turns.Turn{At: reply.Next})
	}
	process.Close()
	must(t, err)
	return reply, log.String()
}

func (p program) testLastOutputs(t *testing.T) {
	for actions, code := range map[string]int32{"assert": 0, "assert exit": 7, "assert crash": 2} {
		reply, printed := p.finish(t, actions, nil)
		if reply.Exit.Code != code || len(reply.Outputs) != 1 || !strings.Contains(string(reply.Outputs[0].Body), "before") {
			t.Errorf("%s: got %+v with %+v", actions, reply.Exit, reply.Outputs)
		}
		if strings.Contains(printed, `"after"`) {
			t.Errorf("%s: a goroutine ran after the end", actions)
		}
	}
}

func (p program) testOrder(t *testing.T) {
	for _, action := range []string{"allocate", "collect"} {
		if _, kept := p.finish(t, action, nil); kept != "true" {
			t.Errorf("%s: the goroutine keeps its turn: %s", action, kept)
		}
	}
	_, lowest := p.finish(t, "lowest", nil)
	_, highest := p.finish(t, "highest", nil)
	if lowest != highest || !strings.Contains(lowest, "ab") {
		t.Errorf("selects choose %s, and with other addresses %s", lowest, highest)
	}
	_, up := p.finish(t, "up", nil)
	_, down := p.finish(t, "down", nil)
	if up != down || !strings.Contains(up, "aa") {
		t.Errorf("after DeepEqual, maps have the order %s, and with other addresses %s", up, down)
	}
}

// testSlowEnd lets the program's time slice end while it waits for the simulation.
func (p program) testSlowEnd(t *testing.T) {
	for range 10 {
		var log strings.Builder
		start := &turns.Start{Controller: "server", Seed: 1, Time: startTime, Args: []string{"server", "race", "assert"}}
		process, err := child.Start(start, child.Options{Executable: string(p), Log: &log})
		must(t, err)
		_, err = process.Step(&turns.Turn{})
		time.Sleep(20 * time.Millisecond)
		process.Close()
		must(t, err)
		if strings.Contains(log.String(), `"after"`) {
			t.Fatal("a goroutine ran after the end")
		}
	}
}

func (p program) testDelays(t *testing.T) {
	begin, end := turns.LockDelay{ID: 1, Percent: 50, Longest: time.Millisecond}.Input(), turns.LockDelay{ID: 1}.Input()
	_, delayed := p.finish(t, "race", nil, begin)
	_, again := p.finish(t, "race", nil, begin)
	_, lifted := p.finish(t, "race", nil, begin, end)
	if delayed == "20" || again != delayed || lifted != "20" {
		t.Errorf("of 20 updates, %s and %s remain with delays, and %s without", delayed, again, lifted)
	}
}

// isolatedVariable has the path of the program, in a test process with a PID namespace of its own.
const isolatedVariable = "FAUXKUBE_TEST_ISOLATED"

func (p program) testSignals(t *testing.T) {
	isolate := []string{"--map-root-user", "--pid", "--fork", "--kill-child", "--mount-proc"}
	if out, err := exec.CommandContext(t.Context(), "unshare", append(isolate, "true")...).CombinedOutput(); err != nil {
		t.Skipf("there is no PID namespace: %v: %s", err, out)
	}
	c := exec.CommandContext(t.Context(), "unshare", append(isolate, os.Args[0], "-test.v", "-test.run=^TestSignalsInANamespace$")...)
	c.Env = append(c.Environ(), isolatedVariable+"="+string(p))
	if out, err := c.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS") {
		t.Errorf("%v: %s", err, out)
	}
}

func TestSignalsInANamespace(t *testing.T) {
	p := program(os.Getenv(isolatedVariable))
	if p == "" || os.Getpid() != 1 {
		t.Skip("TestABuiltProgram runs this test in a PID namespace of its own")
	}
	bystander := exec.CommandContext(t.Context(), "sleep", "600")
	must(t, bystander.Start())
	_, printed := p.finish(t, "signals", []string{fmt.Sprint("BYSTANDER=", bystander.Process.Pid)})
	if want := "4\nos: process already finished\n" + strings.Repeat("true true\n", 3); printed != want {
		t.Errorf("got %q, want %q", printed, want)
	}
	if outcome, _ := p.run(t, "hangup block", nil); outcome != "exit 2" {
		t.Errorf("a signal without a handler leads to %q", outcome)
	}
	must(t, bystander.Process.Signal(syscall.SIGTERM))
	wantError(t, bystander.Wait(), syscall.SIGTERM.String())
}

func TestCgoIsRefused(t *testing.T) {
	installedGo(t)
	const module = "module example.com/server\ngo 1.26\n"
	direct := map[string]string{"go.mod": module, "main.go": "package main\nimport \"C\"\nfunc main() {}\n"}
	wantError(t, buildAndRun(t, ".", direct), "package example.com/server needs cgo")
	imported := map[string]string{
		"go.mod": module, "main.go": "package main\nimport _ \"example.com/server/db\"\nfunc main() {}\n",
		"db/c.go": "package db\nimport \"C\"\nfunc open() {}\n", "db/db.go": "package db\nfunc init() { open() }\n",
	}
	wantError(t, buildAndRun(t, ".", imported), "package example.com/server/db needs cgo")
}
