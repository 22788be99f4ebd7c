//go:build long && linux

package built

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/hosting/child"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// distinct returns the distinct results of each habit in five runs.
func distinct(run func(n uint64) string) map[string]map[string]bool {
	all := map[string]map[string]bool{}
	for n := range uint64(5) {
		for line := range strings.Lines(run(n)) {
			habit, result, _ := strings.Cut(strings.TrimSpace(line), " ")
			if all[habit] == nil {
				all[habit] = map[string]bool{}
			}
			all[habit][result] = true
		}
	}
	return all
}

// Each habit must also differ in an ordinary build, or the test would show nothing about it.
func TestHabitsRepeatInABuiltProgramOnly(t *testing.T) {
	installedGo(t)
	file, usual := filepath.Join(t.TempDir(), "built"), filepath.Join(t.TempDir(), "usual")
	must(t, Build(t.Context(), Request{Folder: "testdata/habits", Package: ".", Output: file}))
	must(t, exec.CommandContext(t.Context(), "go", "build", "-C", "testdata/habits", "-o", usual).Run())
	withSeed := func(seed uint64) string {
		var log strings.Builder
		start := &turns.Start{Controller: "habits", Seed: seed, Time: startTime, Args: []string{"habits", "mutex"}}
		process, err := child.Start(start, child.Options{Executable: file, Log: &log})
		must(t, err)
		reply := &turns.Reply{}
		for err == nil && reply.Exit == nil {
			reply, err = process.Step(&turns.Turn{At: reply.Next})
		}
		process.Close()
		must(t, err)
		return log.String()
	}
	repeated, seeded := distinct(func(uint64) string { return withSeed(1) }), distinct(func(n uint64) string { return withSeed(n % 2) })
	without := distinct(func(uint64) string {
		out, err := exec.CommandContext(t.Context(), usual).CombinedOutput()
		must(t, err)
		return string(out)
	})
	if len(repeated["mutex"]) != 1 {
		t.Errorf("the results are %v", repeated)
	}
	for _, habit := range []string{"init", "strings", "pointers", "contexts", "select", "timers", "random", "race"} {
		if len(repeated[habit]) != 1 || len(seeded[habit]) != 2 || len(without[habit]) < 2 {
			t.Errorf("%s: %d results with one seed, %d with two, and %d in an ordinary build",
				habit, len(repeated[habit]), len(seeded[habit]), len(without[habit]))
		}
	}
}
