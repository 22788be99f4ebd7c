package cli

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/scheduler/adapter"
	"github.com/fauxkube/fauxkube/cluster/scheduler/adapter/example"
	"github.com/fauxkube/fauxkube/sim"
)

// plantVariable makes the program under test misbehave, in the way that its value names.
const plantVariable = "FAUXKUBE_PLANT"

// clockVariable, if it is "fast", makes the commands of a test show their progress at once.
const clockVariable = "FAUXKUBE_TEST_CLOCK"

// testClock stands still, so that a slow machine prints no progress. A fast one gains a minute whenever it is read.
func testClock(fast bool) func() time.Time {
	var readings atomic.Int64
	return func() time.Time {
		if fast {
			readings.Add(1)
		}
		return time.Unix(60*readings.Load(), 0)
	}
}

func TestMain(m *testing.M) {
	progressClock = testClock(os.Getenv(clockVariable) == "fast")
	actAsStandIn()
	testscript.Main(withoutGitHub{m}, map[string]func(){"fauxkube": func() {
		if os.Getenv(plantVariable) == "plugin" {
			os.Exit(Main(WithPlugin(example.Name, adapter.Factory(example.New))))
		}
		a := newApp(os.Stdin, os.Stdout, os.Stderr)
		a.started = plants[os.Getenv(plantVariable)]
		if os.Getenv(plantVariable) == "worker-dies" && len(os.Args) > 1 && os.Args[1] == huntWorkerVerb {
			fmt.Fprintln(os.Stderr, "fatal error: runtime: out of memory\n\ngoroutine 1 [running]:")
			os.Exit(2)
		}
		if os.Getenv(plantVariable) == "same-size" {
			a.placed = labelWithProcessors
		}
		os.Exit(a.main(os.Args[1:]))
	}, "widgets": func() {
		if err := foreign.RegisterProgram("example.com/widgets", filepath.Join(os.Getenv("PROGRAMS"), "widgets")); err != nil {
			panic(err)
		}
		os.Exit(Main())
	}})
}

// withoutGitHub keeps the commands of the tests from writing annotations and summaries if the tests run on GitHub Actions.
type withoutGitHub struct{ *testing.M }

func (m withoutGitHub) Run() int {
	if err := errors.Join(os.Unsetenv(actionsVariable), os.Unsetenv(stepSummaryVariable)); err != nil {
		panic(err)
	}
	return m.M.Run()
}

// plants are the bugs that the scripts ask for, each 5 s after the start.
var plants = map[string]func(*sim.Simulation){
	"panic": func(s *sim.Simulation) {
		s.World().After(5*time.Second, func() { panic("the planted panic") })
	},
	"task-panic": func(s *sim.Simulation) {
		s.World().Go("planted", func(t *sim.Task) {
			t.Sleep(5 * time.Second)
			panic("the planted panic")
		})
	},
	"livelock": func(s *sim.Simulation) {
		var again func()
		again = func() { s.World().After(0, again) }
		s.World().After(5*time.Second, again)
	},
	"wall-clock": func(s *sim.Simulation) {
		planted := s.Kind("planted.fact", nil)
		s.World().After(5*time.Second, func() { s.Observe(planted, uint64(time.Now().UnixNano()), 0) })
	},
	"interrupt": interrupt,
	"interrupt-seed-3": func(s *sim.Simulation) {
		if s.Seed() == 3 {
			interrupt(s)
		}
	},
	"announce": func(s *sim.Simulation) {
		s.World().After(5*time.Second, func() { fmt.Fprint(os.Stderr, announcement) })
	},
	"stuck": func(s *sim.Simulation) {
		s.World().After(5*time.Second, func() {
			fmt.Fprint(os.Stderr, announcement)
			time.Sleep(time.Hour)
		})
	},
	"pause": func(s *sim.Simulation) {
		s.World().After(5*time.Second, func() { time.Sleep(300 * time.Millisecond) })
	},
	"slow": func(s *sim.Simulation) {
		s.World().After(5*time.Second, func() { time.Sleep(2 * time.Second) })
	},
}

// interrupt sends SIGINT to the program.
func interrupt(s *sim.Simulation) {
	s.World().After(5*time.Second, func() {
		self, err := os.FindProcess(os.Getpid())
		if err == nil {
			err = self.Signal(os.Interrupt)
		}
		if err != nil {
			panic(err)
		}
		time.Sleep(200 * time.Millisecond) // Until the signal has arrived.
	})
}

// announcement is what a plant says when a simulation is under way.
const announcement = "under way\n"

// labelWithProcessors creates an object that differs between the processes of verify, though not in size.
func labelWithProcessors(c *cluster.Cluster) {
	c.Kubectl().Process().Go("planted", func(t *sim.Task) {
		object := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{
			Namespace: "default", Name: "planted", Labels: map[string]string{"processors": os.Getenv("GOMAXPROCS")},
		}}
		for {
			if _, err := client.Create(t, c.Kubectl(), api.ConfigMaps, object); err == nil {
				return
			}
			t.Sleep(time.Second)
		}
	})
}

// longScripts is the condition [long] of scripts, and makes other tests do more. The build tag long sets it.
var longScripts bool

// generating is true under `make generate`. Tests then rewrite golden files, and the generated parts and samples of the manual.
var generating = os.Getenv("UPDATE_SCRIPTS") != ""

// The scripts are the specification of the command line: every verb, every kind of bad input, with exit status and
// message. `exits N command...` runs a command and wants that status. `json FILE EXPRESSION` wants a jq expression to be true.
// Check the result of a simulation by its codes and numbers. Package screens checks the wording, with stored results.
//
// The condition [built:NAME] builds a program of cluster/foreign/testdata/operators as $PROGRAMS/NAME, and is false where that is not
// supported. The command widgets is fauxkube with the program widgets for the image example.com/widgets.
func TestScripts(t *testing.T) {
	folder, builds := t.TempDir(), map[string]func() error{}
	for _, name := range []string{"widgets", "inside"} {
		r := foreign.BuildRequest{Folder: "../../../cluster/foreign/testdata/operators", Package: "./" + name}
		r.Output = filepath.Join(folder, name)
		builds["built:"+name] = sync.OnceValue(func() error { return foreign.Build(t.Context(), r) })
	}
	params := scriptsIn("testdata/script", "PROGRAMS="+folder)
	other := params.Condition
	params.Condition = func(name string) (bool, error) {
		build := builds[name]
		if build == nil {
			return other(name)
		}
		if runtime.GOOS != "linux" || errors.Is(build(), errors.ErrUnsupported) {
			return false, nil
		}
		return true, build()
	}
	testscript.Run(t, params)
}

func scriptsIn(folder string, variables ...string) testscript.Params {
	return testscript.Params{
		Dir: folder,
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits": func(ts *testscript.TestScript, neg bool, args []string) {
				if neg || len(args) < 2 {
					ts.Fatalf("usage: exits STATUS command...")
				}
				wanted, err := strconv.Atoi(args[0])
				ts.Check(err)
				if got := exitStatus(ts.Exec(args[1], args[2:]...)); got != fmt.Sprint(wanted) {
					ts.Fatalf("exit status %s, want %d", got, wanted)
				}
			},
			"json": checkJSON,
		},
		Condition: func(name string) (bool, error) {
			if name != "long" {
				return false, fmt.Errorf("unknown condition %q", name)
			}
			return longScripts, nil
		},
		Setup: func(e *testscript.Env) error {
			e.Vars = append(e.Vars, variables...)
			e.Setenv("GOGC", "400") // As Main does for a small heap.
			e.Setenv("TMPDIR", e.WorkDir)
			e.Setenv("GITHUB_STEP_SUMMARY", "")
			testdata, err := filepath.Abs("testdata")
			e.Setenv("TESTDATA", testdata)
			return err
		},
		UpdateScripts: generating,
	}
}

func exitStatus(err error) string {
	var exit *exec.ExitError
	switch {
	case err == nil:
		return "0"
	case errors.As(err, &exit):
		return fmt.Sprint(exit.ExitCode())
	}
	return err.Error()
}
