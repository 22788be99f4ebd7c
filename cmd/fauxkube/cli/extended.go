package cli

import (
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
)

// invocation returns the words that start this program again, given its first argument. What go run builds does not stay.
func invocation(name string) []string {
	info, ok := debug.ReadBuildInfo()
	if !ok || !strings.Contains(filepath.ToSlash(name), "/go-build") || info.Path == "command-line-arguments" {
		return []string{name}
	}
	words := []string{"go", "run"}
	for _, s := range info.Settings {
		if s.Key == "-tags" || s.Key == "-ldflags" {
			words = append(words, s.Key+"="+s.Value)
		}
	}
	return append(words, info.Path)
}

// cpuMeter divides the CPU time of a run between Fauxkube and real controllers.
type cpuMeter struct {
	// number is that of the run, or 0 if another was under way at its beginning.
	number uint64
	began  time.Duration
}

// The system measures the process as a whole, so Fauxkube's time is known only for a run that had no other beside it.
var runsBegun, runsEnded atomic.Uint64

func startMeter() cpuMeter {
	m := cpuMeter{runsBegun.Add(1), processCPU()}
	if m.number != runsEnded.Load()+1 {
		m.number = 0
	}
	return m
}

func (cpuMeter) stop() { runsEnded.Add(1) }

// report sets the figures of a run that has been closed.
func (m cpuMeter) report(run *scenarios.Execution, host *reports.Host) {
	host.ControllerCPUSeconds = run.Cluster().Containers().ControllerCPU().Seconds()
	if host.ControllerCPUSeconds > 0 && m.number == runsBegun.Load() {
		host.CPUSeconds = (processCPU() - m.began).Seconds()
	}
}
