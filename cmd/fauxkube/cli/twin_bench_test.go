//go:build unix

package cli

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// These benchmarks run the program in a process of its own, because peak memory can be measured only for a whole process.

// BenchmarkTwin reads a synthetic cluster, models it, and starts the twin until a scenario's steps could begin.
func BenchmarkTwin(b *testing.B) {
	program := buildProgram(b)
	for _, input := range []struct{ name, flag string }{{"import", "-import"}, {"kubectl", "-import=false"}} {
		for _, nodes := range []int{50, 500} {
			b.Run(input.name+"/"+strconv.Itoa(nodes), func(b *testing.B) {
				measureProgram(b, program, "kube-system", "get", "namespaces", "--at", "0s", "--cluster", syntheticCluster(b, nodes, input.flag))
			})
		}
	}
}

// BenchmarkClusterDrill drills a synthetic cluster of 50 nodes on two cores.
func BenchmarkClusterDrill(b *testing.B) {
	measureProgram(b, buildProgram(b), "deployment/shop/checkout", "drill", "--verbose", "--cluster", syntheticCluster(b, 50, "-import"))
}

func goCommand(b *testing.B, stdout *os.File, args ...string) {
	b.Helper()
	c := exec.Command("go", args...)
	c.Dir, c.Stdout, c.Stderr = repository, stdout, os.Stderr
	if err := c.Run(); err != nil {
		b.Fatal(err)
	}
}

func buildProgram(b *testing.B) string {
	b.Helper()
	path := filepath.Join(b.TempDir(), "fauxkube")
	goCommand(b, os.Stdout, "build", "-o", path, "./cmd/fauxkube")
	return path
}

// syntheticCluster returns the path of a dump with 30 pods for each node.
func syntheticCluster(b *testing.B, nodes int, flag string) string {
	b.Helper()
	file, err := os.Create(filepath.Join(b.TempDir(), "cluster"))
	if err != nil {
		b.Fatal(err)
	}
	const writer = "./scenarios/dump/twin/synthetic/write"
	goCommand(b, file, "run", writer, "-nodes", strconv.Itoa(nodes), "-pods", strconv.Itoa(30*nodes), flag)
	if err := file.Close(); err != nil {
		b.Fatal(err)
	}
	return file.Name()
}

// measureProgram reports the processor time and peak memory of a command on two cores. The command must come to a verdict and print want.
func measureProgram(b *testing.B, program, want string, args ...string) {
	b.Helper()
	var cpu time.Duration
	var peakBytes int64
	for b.Loop() {
		c := exec.Command(program, args...)
		c.Env = append(os.Environ(), "GOMAXPROCS=2")
		output, err := c.CombinedOutput()
		if !slices.Contains([]int{0, 1}, c.ProcessState.ExitCode()) || !bytes.Contains(output, []byte(want)) {
			b.Fatalf("fauxkube %s: %v\n%s", strings.Join(args, " "), err, output)
		}
		peak := int64(c.ProcessState.SysUsage().(*syscall.Rusage).Maxrss) // It is an int32 on some systems.
		if runtime.GOOS != "darwin" {
			peak *= 1024
		}
		cpu, peakBytes = cpu+c.ProcessState.UserTime()+c.ProcessState.SystemTime(), max(peakBytes, peak)
	}
	b.ReportMetric(cpu.Seconds()/float64(b.N), "cpu_s/op")
	b.ReportMetric(float64(peakBytes)/1e6, "peak_MB")
}
