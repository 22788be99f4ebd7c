package accuracy

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Factors say how much longer than in the default cost table operations take, by the first part of their rows' names.
type Factors map[string]float64

// MeasuredMachine are the factors of the machine in testdata. They come from the clusters in Fitting alone (`make refit`).
// That of the scheduler is the ratio of its fitted rows to those of the default table, with which TestCalibrationThousandNodes in
// package cluster gets the CPU time that was recorded on the default table's machine.
var MeasuredMachine = Factors{"apiserver": 1.15, "etcd": 2.26, "client": 1.25, "scheduler": 1.8}

// MeasuredLoopback is how long a message takes to another program on that machine, a virtual one, until that program is awake. Of
// 20, 150 and 300 microseconds, it gave the smallest errors in Fitting.
const MeasuredLoopback = 300 * time.Microsecond

// Costs returns the cost table of the machine of the recordings, which must be those for fitting.
func (f Factors) Costs(fitting []Recording) map[string]host.Cost {
	costs := cluster.DefaultCosts()
	for name, cost := range costs {
		group, operation, _ := strings.Cut(name, ".")
		if operation == "background" {
			cost.PerUnit = 0 // Without heartbeats, an idle control plane took the same CPU time with 100 and with 3000 nodes.
		} else if factor := f[group]; factor > 0 {
			cost.Fixed, cost.PerUnit = times(cost.Fixed, factor), times(cost.PerUnit, factor)
		}
		costs[name] = cost
	}
	var p50, p99 []float64
	for _, r := range fitting {
		p50, p99 = append(p50, r.FsyncP50), append(p99, r.FsyncP99)
	}
	costs["etcd.fsync"] = host.Cost{Dist: sim.LogNormal(times(time.Millisecond, median(p50)), times(time.Millisecond, median(p99)))}
	return costs
}

func times(d time.Duration, factor float64) time.Duration {
	return time.Duration(math.Round(float64(d) * factor))
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}
