package cli

import (
	"bytes"
	"compress/gzip"
	"io"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The runs of hunt and verify happen in other processes. The functions are those that only these processes call.
func TestCPUProfileCoversWorkers(t *testing.T) {
	for _, c := range []struct{ line, function string }{
		{"hunt quickstart --seeds 1-2 --jobs 2", "trials.(*Trial).Run"},
		{"verify quickstart --seeds 1-2", "cli.(*app).simulate"},
	} {
		t.Run(c.line, func(t *testing.T) {
			folder := t.TempDir()
			path := filepath.Join(folder, "cpu.prof")
			command := exec.CommandContext(t.Context(), "fauxkube", append(strings.Fields(c.line), "--cpuprofile", path)...)
			command.Dir = folder
			if output, err := command.CombinedOutput(); err != nil {
				t.Fatalf("%v\n%s", err, output)
			}
			if !bytes.Contains(unzipped(t, path), []byte(c.function)) { // A profile names only the functions of its samples.
				t.Errorf("no sample has %s", c.function)
			}
			if !longScripts { // The go command must build pprof first.
				return
			}
			focus := regexp.QuoteMeta(c.function)
			top, err := exec.CommandContext(t.Context(), "go", "tool", "pprof", "-top", "-focus", focus, path).CombinedOutput()
			if err != nil || !strings.Contains(string(top), "sim.(*Simulation).Run") {
				t.Errorf("no samples in the simulation: %v\n%s", err, top)
			}
		})
	}
}

func unzipped(t *testing.T, path string) []byte {
	t.Helper()
	r, err := gzip.NewReader(bytes.NewReader(read(t, path)))
	if err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	return data
}
