package child_test

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/built"
	"github.com/fauxkube/fauxkube/cluster/hosting/child"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// folder has the program faulty, which runs the function that its argument names. A test's child process gets it from its parent.
var folder = os.Getenv(folderVariable)

const folderVariable = "TEST_PROGRAM_FOLDER"

func TestMain(m *testing.M) {
	if folder != "" {
		os.Exit(m.Run())
	}
	var err error
	if folder, err = os.MkdirTemp("", "faulty"); err != nil {
		panic(err)
	}
	errBuild = buildFaulty()
	m.Run()
	if err := os.RemoveAll(folder); err != nil {
		panic(err)
	}
}

var errBuild error

// buildFaulty waits while the tests of package built build. With an empty cache, both would compile the standard library.
func buildFaulty() error {
	lock, err := os.Open("../built")
	if err != nil {
		return err
	}
	defer lock.Close()
	_ = syscall.Flock(int(lock.Fd()), syscall.LOCK_EX) // The lock only saves time.
	return built.Build(context.Background(), built.Request{Folder: "testdata/faulty", Package: ".", Output: folder + "/faulty"})
}

func start(t testing.TB, fault string, o child.Options) *child.Process {
	t.Helper()
	if errors.Is(errBuild, errors.ErrUnsupported) {
		t.Skip(errBuild)
	} else if errBuild != nil {
		t.Fatal(errBuild)
	}
	o.Executable = folder + "/faulty"
	p, err := child.Start(&turns.Start{Controller: "faulty", Args: []string{"faulty", fault}}, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	return p
}

// run gives a controller 100 turns and the last one, or fewer if it exits.
func run(t *testing.T, p *child.Process) (all []turns.Breakdown, exit *turns.Exit) {
	t.Helper()
	for n := 0; n <= 100 && exit == nil; n++ {
		r, err := p.Step(&turns.Turn{At: time.Duration(n) * time.Second, Last: n == 100})
		if err != nil {
			t.Fatal(err)
		}
		found := slices.DeleteFunc(r.Breakdowns, func(b turns.Breakdown) bool { return b.Failure == turns.GaveUp })
		all, exit = append(all, found...), r.Exit
	}
	return all, exit
}

func TestBreakdownsAreToldApart(t *testing.T) {
	for fault, want := range map[string]struct {
		failure                turns.Failure
		reason, message, stack string
	}{
		"panic":     {turns.Panicked, "main.dereference", "panicked: runtime error: invalid memory address", "main.dereference (main.go:"},
		"recovered": {turns.Panicked, "main.recovers.func1", "panicked and recovered: no widget at 0x?", "main.recovers"},
		"fatal":     {turns.Crashed, "main.unlocks", "had a fatal error: sync: unlock of unlocked mutex", "main.unlocks"},
		"recursion": {turns.Crashed, "main.recurses", "had a fatal error: stack overflow", "main.recurses"},
		"multiply":  {turns.Multiplied, "main.multiplies.func1", "99 wait", "main.multiplies.func1"},
		"stuck":     {turns.Hung, turns.HangStuck, "waits in main.isStuck.func1", "main.isStuck.func1"},
		"sleeps":    {turns.Lingered, "", "slept in main.sleeps", ""},
	} {
		t.Run(fault, func(t *testing.T) {
			t.Parallel()
			var o child.Options
			if want.failure == turns.Hung {
				o.Patience = time.Second
			}
			all, _ := run(t, start(t, fault, o))
			if len(all) != 1 {
				t.Fatalf("breakdowns: %+v, want one", all)
			}
			got, stack := all[0], strings.Join(all[0].Stack, "\n")
			if got.Failure != want.failure || got.Reason != want.reason || !strings.Contains(got.Message, want.message) ||
				!strings.Contains(stack, want.stack) {
				t.Errorf("got %+v, want %+v", got, want)
			}
			if strings.Contains(stack, "0x") || strings.Contains(stack, "guest.") {
				t.Errorf("the stack has addresses or machinery:\n%s", stack)
			}
		})
	}
}

func TestGoroutinesOfQueuesCanMultiply(t *testing.T) {
	all, _ := run(t, start(t, "queues", child.Options{}))
	if !slices.ContainsFunc(all, func(b turns.Breakdown) bool { return b.Failure == turns.Multiplied && b.Goroutines == 99 }) {
		t.Errorf("breakdowns: %+v, want 99 goroutines at one place", all)
	}
}

func TestGoroutinesAreCountedBeforeSIGTERMEndsThem(t *testing.T) {
	p := start(t, "multiply", child.Options{})
	var r *turns.Reply
	for n := range 101 {
		turn := &turns.Turn{At: time.Duration(n) * time.Second}
		if n == 100 {
			turn.Inputs = []turns.Input{{Kind: turns.Terminate}}
		}
		var err error
		if r, err = p.Step(turn); err != nil {
			t.Fatal(err)
		}
	}
	if r.Exit == nil || len(r.Breakdowns) != 1 || r.Breakdowns[0].Goroutines != 99 {
		t.Errorf("reply: %+v, want an exit and 99 goroutines", r)
	}
}

func TestOrdinaryEndsAreNoBreakdowns(t *testing.T) {
	for fault, want := range map[string]turns.Exit{
		"tidy": {}, "pools": {}, "exit": {Code: 2, Message: "lost the lease"},
		"flag": {Code: 2, Message: "flag provided but not defined: -leader-election"},
	} {
		all, exit := run(t, start(t, fault, child.Options{}))
		if len(all) > 0 || (exit == nil) != (want.Code == 0) || exit != nil && *exit != want {
			t.Errorf("%s: breakdowns %+v, exit %+v, want none and %+v", fault, all, exit, want)
		}
	}
}

func TestAProcessThatTheHostKillsSaysSo(t *testing.T) {
	p := start(t, "tidy", child.Options{})
	if err := syscall.Kill(p.ID(), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if all, _ := run(t, p); len(all) != 1 || all[0].Failure != turns.Killed || !strings.Contains(all[0].Message, "killed on the host") {
		t.Errorf("breakdowns: %+v", all)
	}
}

func TestAProgramThatDoesNotGreetGetsOneError(t *testing.T) {
	other := &turns.Start{Controller: "other", Args: []string{"other", "-test.run=^$"}, Env: []string{folderVariable + "=" + folder}}
	_, err := child.Start(other, child.Options{Executable: "/proc/self/exe"})
	if err == nil || !strings.Contains(err.Error(), "build it again") || strings.Contains(err.Error(), "\n") {
		t.Errorf("error: %v", err)
	}
}

func BenchmarkTurn(b *testing.B) {
	p := start(b, "ticks", child.Options{})
	var at time.Duration
	for b.Loop() {
		r, err := p.Step(&turns.Turn{At: at})
		if err != nil || r.Exit != nil || r.Next != at+time.Second {
			b.Fatalf("reply %+v, error %v", r, err)
		}
		at = r.Next
	}
}
