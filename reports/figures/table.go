package figures

import (
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
)

const lower, higher = catalogue.Lower, catalogue.Higher

// Table has all figures. Stored JSON has them in this order, so new rows belong at the end. Only tests may change it.
var Table = []Figure{
	// Families of figures that most runs have (runs.go).
	{Name: "convergence after each step and repair", Declared: true, In: OfRuns, Read: convergence},
	{
		Name: reports.Unavailability, Title: "unavailability of replicas", Unit: Seconds, Better: lower, Least: catalogue.LeastConvergence,
		Main: true, Driver: WithPods, Total: reports.Unavailability, Editions: []int{1}, In: OfRuns, Read: unavailability,
	},
	{
		Name: "stages of a pod's start", Unit: Seconds, Better: lower, Least: catalogue.LeastLatency,
		OfControlPlane: true, Part: true, Driver: WithPods, Editions: []int{1, 2}, In: OfRuns, Read: starts,
	},
	{
		Name: "latencies", Unit: Seconds, Better: lower, Least: catalogue.LeastLatency,
		OfControlPlane: true, Editions: []int{1}, In: OfRuns, Read: latencies,
	},
	{Name: "API requests of each client", Unit: Requests, Better: lower, Grows: true, Editions: []int{1}, In: OfRuns, Read: requests},
	{Name: "CPU time of each component", Unit: Seconds, Better: lower, Grows: true, Editions: []int{1}, In: OfRuns, Read: cpu},
	{Name: "the scenario's measures", Declared: true, IsMeasure: true, Editions: []int{1}, In: OfRuns, Read: measures},
	{Name: "times of expectations", Unit: Seconds, Declared: true, In: OfRuns, Read: expectations},

	// Requests to applications (service.go).
	{Name: "requests of each step", Better: lower, Declared: true, In: OfRuns, Read: traffic},
	{Name: "work of each application", Better: lower, Declared: true, In: OfRuns, Read: applications},
	{Name: catalogue.LostRequests, In: Autoscalers | Measures, Read: single(lostRequests)},

	// What comparisons store in another form than the rows above (comparisons.go).
	{Name: catalogue.Unavailability, In: Comparisons, Read: unavailabilityOrZero},
	{Name: catalogue.PodStartup, In: Schedulers, Read: latenciesInMilliseconds},

	// Node autoscalers.
	{
		Name: catalogue.NodeCost, NameInRuns: "cost of nodes", Unit: "$", Better: lower, Main: true, Declared: true, Driver: WithNodes,
		In: OfRuns | Autoscalers, Read: autoscaled(func(a *reports.Autoscaling) float64 { return a.CostDollars }),
	},
	{
		Name: "node hours", Unit: "h", Better: lower, Declared: true, Driver: WithNodes,
		In: OfRuns, Read: autoscaled(func(a *reports.Autoscaling) float64 { return a.NodeHours }),
	},
	{
		Name: "unavailability with the autoscaler", Unit: Seconds, Better: lower, Least: catalogue.LeastConvergence,
		Declared: true, Driver: WithPods, Total: reports.Unavailability, Editions: []int{2},
		In: OfRuns, Read: autoscaled(func(a *reports.Autoscaling) float64 { return a.UnavailabilitySeconds }),
	},
	{
		Name: catalogue.Shortfall, NameInRuns: "shortfall of replicas", Unit: Seconds, Better: lower, Least: catalogue.LeastConvergence,
		Declared: true, Driver: WithPods, Total: reports.Unavailability, Editions: []int{2},
		In: OfRuns | Autoscalers, Read: autoscaled(func(a *reports.Autoscaling) float64 { return a.ShortfallSeconds }),
	},
	{
		Name: "peak of nodes", Better: lower, Least: 1, Declared: true, Driver: WithNodes,
		In: OfRuns, Read: autoscaled(func(a *reports.Autoscaling) float64 { return float64(a.PeakNodes) }),
	},
	{
		Name: "nodes launched", Better: lower, Least: 1, Declared: true, Driver: WithPods,
		In: OfRuns, Read: autoscaled(func(a *reports.Autoscaling) float64 { return float64(a.Launched) }),
	},
	{
		Name: "nodes interrupted", Better: lower, Least: 1, Declared: true, Driver: WithNodes,
		In: OfRuns, Read: autoscaled(func(a *reports.Autoscaling) float64 { return float64(a.Interrupted) }),
	},
	{
		Name: "failed launches", Better: lower, Least: 1, Declared: true,
		In: OfRuns, Read: autoscaled(func(a *reports.Autoscaling) float64 { return float64(a.FailedLaunches) }),
	},
	{
		Name: "evicted_pods", NameInRuns: "pods evicted", Better: lower, Least: 1, Declared: true, Driver: WithPods,
		In: OfRuns | Autoscalers, Read: autoscaled(func(a *reports.Autoscaling) float64 { return float64(a.EvictedPods) }),
	},
	{
		Name: catalogue.NodeChurn,
		In:   Autoscalers | Measures, Read: autoscaled(func(a *reports.Autoscaling) float64 { return float64(a.Launched + a.Terminated) }),
	},

	// Tables of jobs, etcd alone, how much was tested, and metered programs (service.go).
	{
		Name: "times of each table of jobs", Unit: Seconds, Better: lower, Least: catalogue.LeastConvergence, Declared: true,
		In: OfRuns, Read: replayedJobs,
	},
	{
		Name: "share of lost requests to etcd", Unit: Percent, Better: lower, Least: 100 * LeastErrors,
		Main: true, Declared: true, Loss: true, In: OfRuns, Read: underStoreLoad(lostShare),
	},
	{
		Name: "elections of etcd", Better: lower, Least: 1, Declared: true,
		In: OfRuns, Read: underStoreLoad(func(l *reports.StoreLoad) float64 { return float64(len(l.Elections)) }),
	},
	{
		Name: "expired leases of etcd", Better: lower, Least: 1, Declared: true,
		In: OfRuns, Read: underStoreLoad(func(l *reports.StoreLoad) float64 { return float64(l.Expiries) }),
	},
	{Name: "judged shares of checks and expectations", Unit: Percent, Better: higher, Optional: true, In: OfRuns, Read: judgedShares},
	{Name: "missed faults of each step", Better: lower, Optional: true, Total: "schedules", In: OfRuns, Read: missedFaults},
	{Name: "counts of each metered program", Better: lower, Driver: WithPods, In: OfRuns, Read: meters},
}
