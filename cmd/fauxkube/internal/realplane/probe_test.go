//go:build long && linux

package realplane

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// probe measures how fast the machine is. The speed of a virtual machine changes within seconds, mostly because its neighbours
// use the same caches and memory. So the probe looks up keys in a map that is larger than a core's own cache.
type probe struct{ nanos, calls atomic.Int64 }

const (
	probeKeys    = 100_000
	probeLookups = 150
	// probePause keeps the probe's work under 2 % of a core.
	probePause = 15 * time.Millisecond
	// longestProbe bounds the weight of a probe that was interrupted.
	longestProbe = 500 * time.Microsecond
)

// run probes until the context ends.
func (p *probe) run(ctx context.Context) {
	runtime.LockOSThread()
	keys, positions := make([]string, probeKeys), map[string]int{}
	for i := range keys {
		keys[i] = fmt.Sprint("node-", i*7919)
		positions[keys[i]] = i
	}
	for at := 0; ctx.Err() == nil; time.Sleep(probePause) {
		began := threadTime()
		for range probeLookups {
			at = (positions[keys[at]]*31 + 7919) % probeKeys
		}
		p.nanos.Add(int64(min(threadTime()-began, longestProbe)))
		p.calls.Add(1)
	}
}

// threadTime returns the CPU time of the calling thread.
func threadTime() time.Duration {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t) // The clock exists.
	return time.Duration(t.Nano())
}

// stolenSeconds returns the time for which the hypervisor has kept a core from running, as the mean of all cores.
func stolenSeconds() (float64, error) {
	const column, ticksPerSecond = 8, 100
	text, err := os.ReadFile("/proc/stat")
	if err != nil {
		return 0, err
	}
	ticks, err := strconv.ParseFloat(strings.Fields(string(text))[column], 64)
	return ticks / ticksPerSecond / float64(runtime.NumCPU()), err
}
