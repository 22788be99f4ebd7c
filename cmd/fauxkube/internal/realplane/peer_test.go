//go:build long && linux

package realplane

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"syscall"
	"testing"
	"time"
)

var (
	peerProgram = flag.String("program", "", "the build of fauxkube that TestPeer measures")
	peerOnly    = flag.String("only", "", "an expression that chooses the workloads of TestPeer by name")
)

const repository = "../../../.."

// usage is what one side took for a workload.
type usage struct {
	cpu, elapsed time.Duration
	peakBytes    int64
}

// peerResult has the figures of a workload that had the right outcome on both sides.
type peerResult struct {
	workload                       string
	real, simulated, allHeartbeats usage
}

// TestPeer prints a table. It fails if a workload has the wrong outcome, and never because of a figure.
func TestPeer(t *testing.T) {
	programs := os.Getenv(programsVariable)
	if programs == "" || *peerProgram == "" {
		t.Skip("measures only for make bench-peer")
	}
	chosen := chooseWorkloads(t)
	// Fauxkube runs first. Linux reports at least the parent's peak memory for a child, and this process grows while it acts as kubelets.
	results := make([]peerResult, len(chosen))
	for i, w := range chosen {
		results[i] = peerResult{workload: w.name, simulated: simulate(t, w), allHeartbeats: simulate(t, w, "--all-heartbeats")}
	}
	var verified []peerResult
	for i, w := range chosen {
		t.Run(w.name, func(t *testing.T) {
			p := startPeerPlane(t, programs)
			results[i].real = p.measure(func() { w.run(p) })
			check(t, p.poll("the outcome is right", func() error { return w.verify(p) }))
			verified = append(verified, results[i])
		})
	}
	fmt.Print(peerTable(verified))
}

func chooseWorkloads(t *testing.T) []peerWorkload {
	t.Helper()
	only, err := regexp.Compile(*peerOnly)
	check(t, err)
	var names []string
	for _, w := range peerWorkloads {
		names = append(names, w.name)
	}
	chosen := slices.DeleteFunc(slices.Clone(peerWorkloads), func(w peerWorkload) bool { return !only.MatchString(w.name) })
	if len(chosen) == 0 {
		t.Fatalf("%q matches none of the workloads %v", *peerOnly, names)
	}
	return chosen
}

// simulate returns the run with the median processor time of three, because a single short run varies much.
func simulate(t *testing.T, w peerWorkload, flags ...string) usage {
	t.Helper()
	runs := make([]usage, 3)
	for i := range runs {
		runs[i] = simulateOnce(t, w, flags)
	}
	slices.SortFunc(runs, func(a, b usage) int { return cmp.Compare(a.cpu, b.cpu) })
	return runs[len(runs)/2]
}

// simulateOnce measures the whole process that runs the workload's scenario. The scenario's expectations verify the outcome.
func simulateOnce(t *testing.T, w peerWorkload, flags []string) usage {
	t.Helper()
	program, err := filepath.Abs(*peerProgram)
	check(t, err)
	file := "cmd/internal/speed/scenarios/peer/" + w.name + ".yaml"
	c := exec.CommandContext(t.Context(), program, append([]string{"run", file}, flags...)...)
	c.Dir = repository
	c.Env = []string{"HOME=" + t.TempDir()} // Neither side gets GOGC or GOMAXPROCS.
	began := time.Now()
	output, err := c.CombinedOutput()
	elapsed := time.Since(began)
	if err != nil {
		t.Fatalf("%v: %v\n%s", c, err, output)
	}
	s := c.ProcessState
	peakKibibytes := int64(s.SysUsage().(*syscall.Rusage).Maxrss) //nolint:unconvert // It is an int32 on some processors.
	return usage{cpu: s.UserTime() + s.SystemTime(), elapsed: elapsed, peakBytes: peakKibibytes << 10}
}
