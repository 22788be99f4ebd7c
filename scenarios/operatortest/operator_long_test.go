//go:build long && linux

package operatortest_test

import (
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/scenarios"
)

func TestTheBuiltOperator(t *testing.T) {
	file := filepath.Join(t.TempDir(), "manager")
	must(t, foreign.Build(t.Context(), foreign.BuildRequest{Package: "./testdata/wiki", Output: file}))
	must(t, foreign.RegisterProgram("wiki-operator", file))
	t.Run("leads again after a restart, and answers its webhook", testRestart)
	t.Run("gives one digest", testDigests)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func load(t *testing.T, path string) *scenarios.Scenario {
	t.Helper()
	all, err := scenarios.Load(path)
	must(t, err)
	return all[0]
}

func testRestart(t *testing.T) {
	run, err := scenarios.Start(load(t, "testdata/restart.yaml"), scenarios.Options{Seed: 1})
	must(t, err)
	defer run.Close()
	must(t, run.RunUntil(t.Context(), scenarios.End()))

	pod, err := run.Kubectl(t.Context(), "get pods -n wiki-system -o name")
	must(t, err)
	leases, err := run.Kubectl(t.Context(), "get leases -n wiki-system")
	must(t, err)
	if name := strings.TrimPrefix(pod, "pod/"); !strings.Contains(leases, " "+name+"_") {
		t.Errorf("pod %s is not the leader:\n%s", name, leases)
	}
	if starts := len(run.Cluster().Containers().ControllerStarts()); starts != 2 {
		t.Errorf("the operator has started %d times, want 2", starts)
	}
	if report := run.Report(); !report.Held() {
		t.Error(report.Findings())
	}

	var refusal error
	must(t, run.Perform(`kubectl: patch wiki c --type=merge -p '{"spec":{"host":"z.example.com"}}'`, func(_ string, err error) { refusal = err }))
	must(t, run.Simulation().Run(run.Simulation().Now().Add(10*time.Second)))
	if refusal == nil || !strings.Contains(refusal.Error(), "spec.host cannot be changed") {
		t.Errorf("the webhook has not refused another host name: %v", refusal)
	}
}

// GOMAXPROCS is that of the simulation. A controller's process always has 1. The runs that go side by side load the machine for each other.
func testDigests(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	for _, path := range []string{"wiki/scenario.yaml", "testdata/restart.yaml"} {
		digests := make([]string, 60)
		for half := range 2 {
			runtime.GOMAXPROCS(1 + half)
			var all sync.WaitGroup
			for own := range slices.Chunk(digests[30*half:][:30], 5) {
				s := load(t, path)
				all.Go(func() {
					for i := range own {
						report, err := scenarios.Run(t.Context(), s, scenarios.Options{Seed: 1})
						if err != nil || !report.Held() {
							t.Errorf("the run has not held: %v", err)
							return
						}
						own[i] = report.Digest
					}
				})
			}
			all.Wait()
		}
		if digests = slices.Compact(digests); len(digests) != 1 {
			t.Errorf("%s has the digests %v, want one", path, digests)
		}
	}
}
