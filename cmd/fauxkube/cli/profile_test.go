package cli

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The runs of hunt and verify happen in other processes. The functions are those that only these processes call.
func TestCPUProfileCoversWorkers(t *testing.T) {
	for _, c := range []struct{ line, function string }{
		{"hunt quickstart --seeds 1-4 --jobs 2", `hunt\.\(\*Trial\)\.Run`},
		{"verify quickstart --seeds 1-2", `cli\.\(\*app\)\.simulate`},
	} {
		t.Run(c.line, func(t *testing.T) {
			folder := t.TempDir()
			path := filepath.Join(folder, "cpu.prof")
			command := exec.CommandContext(t.Context(), "fauxkube", append(strings.Fields(c.line), "--cpuprofile", path)...)
			command.Dir = folder
			if output, err := command.CombinedOutput(); err != nil {
				t.Fatalf("%v\n%s", err, output)
			}
			top, err := exec.CommandContext(t.Context(), "go", "tool", "pprof", "-top", "-focus", c.function, path).CombinedOutput()
			if err != nil || !strings.Contains(string(top), "sim.(*Simulation).Run") {
				t.Errorf("no samples in the simulation: %v\n%s", err, top)
			}
		})
	}
}
