package accuracy

import (
	"math"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports/statistics"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Factors say how much longer than in the default cost table operations take, by the first part of their rows' names.
type Factors map[string]float64

// MeasuredMachine are the factors of the machine in testdata. They come from the clusters in Fitting alone (`make refit`).
// That of the scheduler is the ratio of its fitted rows to those of the default table, with which TestCalibrationThousandNodes in
// package cluster gets the CPU time that was recorded on the default table's machine.
var MeasuredMachine = Factors{"apiserver": 1.05, "etcd": 1.25, "client": .6, "scheduler": 2.2}

// measuredWake is the row host.wake of that machine, a virtual one. Of 300, 500 and 600 microseconds, it gave the smallest errors in Fitting.
const measuredWake = 500 * time.Microsecond

// Loopback is how long a message takes to another program on the same machine.
const Loopback = 20 * time.Microsecond

// usualProbe is how long the probe takes on the machine for which the factors hold.
const usualProbe = 200 * time.Microsecond

// sensitivity is the power of the probe's time with which the programs' CPU time grows. It is the slope of a regression of the
// logarithms over the repetitions of each load in Fitting.
const sensitivity = 1.5

// slowdown returns how much longer than usual the programs' work took during a real load, by the probe.
func slowdown(r Result) float64 {
	return math.Pow(r.Seconds[Probe]/r.Calls[Probe]/usualProbe.Seconds(), sensitivity)
}

// speed returns the speed of the machine during a real load, by the probe and the time that the hypervisor took. It does not
// depend on what the load itself took.
func speed(r Result) float64 { return (1 - r.Seconds[Stolen]/r.Window) / slowdown(r) }

// Speeds returns the median speed of the machine during each load of a cluster.
func Speeds(c Cluster, recordings []Recording) map[string]float64 {
	speeds := map[string]float64{}
	for _, l := range c.Loads {
		if one := (Case{Real: realRuns(c, l, recordings)}); len(one.Real) > 0 {
			speeds[l.Name] = one.real(speed)
		}
	}
	return speeds
}

// Costs returns the cost table of the machine of the recordings, which must be those for fitting. Without factors, only its disk differs
// from the default table.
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
	if f != nil {
		costs["host.wake"] = host.Cost{Fixed: measuredWake}
	}
	var p50, p99 []float64
	for _, r := range fitting {
		p50, p99 = append(p50, r.FsyncP50), append(p99, r.FsyncP99)
	}
	costs["etcd.fsync"] = host.Cost{Dist: sim.LogNormal(times(time.Millisecond, statistics.Median(p50)),
		times(time.Millisecond, statistics.Median(p99)))}
	return costs
}

func times(d time.Duration, factor float64) time.Duration {
	return time.Duration(math.Round(float64(d) * factor))
}
