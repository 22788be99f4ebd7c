package compare

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/scheduler/policies"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/workloads/gpu/openb"
)

// Openb compares schedulers by the published protocol on openb traces.
type Openb struct {
	options Options
	traces  []*openb.Trace
	// candidates are those that run in the simulated scheduler, by name.
	candidates map[string]*resolved
}

// Bound is named like a scheduler and is the most that any could do: openb.UpperBound.
const Bound = "upperbound"

// published is the row of Kinds.
var published = Kind{
	Name: "openb",
	About: "the protocol of \"Beware of Fragmentation\" (USENIX ATC 2023) on traces of a cluster with 6212 GPUs. Pods arrive one " +
		"by one until they have asked for 1.3 times the GPUs. A pod that does not fit fails, and no pod leaves. --trace names the folder " +
		"data/csv of github.com/hkust-adsl/kubernetes-scheduler-simulator. " +
		"Any scheduler can run, except an installed one, which needs --arrivals. " +
		"With --arrivals, pods arrive and leave at their recorded times, and wait if they do not fit; --load instead sends enough " +
		"pods to keep that percentage of the GPUs busy. With --whole-cluster, the pods go through API server, etcd, scheduler and " +
		"kubelets, which takes half a minute of processor time for each run of the protocol. " +
		"There, the built-in policies must choose the same nodes as without it.",
	Flags:   []string{"trace", "pods", "arrivals", "load", "process", "window", "whole-cluster"},
	Default: Options{Schedulers: policies.Names(), Pods: []string{"openb_pod_list_default.csv"}},
	Seeds:   "42-51",
	Ties:    []string{string(openb.ByName), string(openb.AtRandom)},
	Known:   func() []string { return append(SchedulerNames(), Bound) },
	New:     func(o Options) (Subject, error) { return newOpenb(o) },
}

// newOpenb reads the traces and checks everything that can be wrong.
func newOpenb(o Options) (Subject, error) {
	switch {
	case len(o.Scenarios) > 0:
		return nil, fmt.Errorf("compare openb takes no scenarios, got %q: --pods names what it runs", strings.Join(o.Scenarios, " "))
	case o.Trace == "":
		return nil, errors.New("compare openb requires --trace FOLDER: where the openb traces are; see `fauxkube compare --help` for where they come from")
	case o.hasRealScheduler():
		return nil, errSharedGPUs
	case foreign.RegisteredControlPlane().Any() && !o.Arrivals:
		return nil, errors.New("--control-plane has no effect on the protocol, which has no controllers: add --arrivals --whole-cluster")
	case o.hasInstalled && !o.Arrivals:
		return nil, errors.New("an installed scheduler needs --arrivals: the protocol runs only in the simulated scheduler")
	case len(o.Pods) == 0:
		return nil, errors.New("name at least one list of pods")
	}
	traces, err := loadTraces(&o)
	switch {
	case err != nil:
		return nil, err
	case o.Arrivals && len(o.Loads) == 0:
		o.Loads = recordedAndOffered
		fallthrough
	case o.Arrivals:
		return newOpenbArrivals(o, traces)
	case o.Window != 0:
		return nil, errors.New("--window is for --arrivals: the protocol uses all pods")
	case len(o.Loads) > 0 || o.Process != "":
		return nil, errors.New("--load and --process are for --arrivals: in the protocol nothing departs")
	}
	o.Schedulers = o.protocolNames()
	if err := o.check(); err != nil {
		return nil, err
	}
	if len(o.Schedulers) == 1 && o.Schedulers[0] == Bound {
		return nil, errors.New("name at least one scheduler")
	}
	candidates, err := o.protocolCandidates()
	if err != nil {
		return nil, err
	}
	return &Openb{options: o, traces: traces, candidates: candidates}, nil
}

// loadTraces reads each list of pods with the nodes.
func loadTraces(o *Options) (traces []*openb.Trace, err error) {
	for i, pods := range o.Pods {
		if slices.ContainsFunc(o.Pods[:i], func(other string) bool { return scenarioName(other) == scenarioName(pods) }) {
			return nil, fmt.Errorf("pods %s are named twice", pods)
		}
		trace, err := openb.Load(o.Trace, pods)
		if err != nil {
			return nil, err
		}
		traces = append(traces, trace)
	}
	return traces, nil
}

// scenarioName is a pod list's file without folder and extension.
func scenarioName(pods string) string { return strings.TrimSuffix(filepath.Base(pods), ".csv") }

// tieRules say the rules as people would.
var tieRules = map[openb.Ties]string{
	openb.ByName:   "name (the first node by name; names are drawn per seed)",
	openb.AtRandom: "random (one of them is drawn, as kube-scheduler does)",
}

// Header implements Subject.
func (s *Openb) Header() comparison.Header {
	h := comparison.Header{
		Version: comparison.Version, Subject: s.subject(), Ties: tieRules[openb.Ties(s.options.Ties)],
		HostCost:   "a run's CPU time by its decisions, measures included",
		Schedulers: s.options.Schedulers, Seeds: s.options.Seeds, Details: s.details(),
	}
	if len(s.candidates) > 0 && !s.options.WholeCluster {
		h.HostCost += "; only the built-in policies run without the rest of the scheduler"
	}
	if slices.Contains(h.Schedulers, Bound) {
		h.Bounds = []string{Bound}
	}
	level := "placements alone"
	if s.options.WholeCluster {
		level = "whole cluster"
	}
	for i, t := range s.traces {
		size := fmt.Sprintf("%d nodes, %d GPUs, %d pods", len(t.Nodes), t.GPUCapacity()/gpu.Whole, len(t.Pods))
		h.Scenarios = append(h.Scenarios, comparison.Scenario{
			Name:  scenarioName(s.options.Pods[i]),
			About: strings.Join(append([]string{size}, t.Notes...), "; "),
			Hash:  hash(t),
			Level: level, Varies: "which pods of the trace arrive, and their order",
		})
	}
	return h
}

func (s *Openb) subject() string {
	if s.options.WholeCluster {
		return "openb protocol through a whole simulated cluster"
	}
	return "openb protocol"
}

// hash covers all that was read of a trace.
func hash(t *openb.Trace) string {
	h := fnv.New64a()
	for i := range t.Nodes {
		n := &t.Nodes[i]
		fmt.Fprintf(h, "%q %d %d %d %q\n", n.Name, n.CPULeft, n.MemoryLeft, n.GPULeft, n.Model)
	}
	for i := range t.Pods {
		p := &t.Pods[i]
		fmt.Fprintf(h, "%q %d %d %d %d %q\n", p.Name, p.CPUMilli, p.MemoryBytes, p.GPUs, p.GPUMilli, p.Models)
	}
	return fmt.Sprintf("%016x", h.Sum64())
}

// The points of the published table, those at which nodes in use tell policies apart, and where verdicts are about.
var (
	publishedPoints = []float64{80, 90, 95, 100, 110, 120, 130}
	earlyPoints     = []float64{10, 25, 50, 75, 100}
	judgedAt        = 100.0
	judgedEarly     = 50.0
)

// arrivedAxis is what curves run along, allocation the metric that decides.
const (
	arrivedAxis = "% arrived"
	allocation  = "allocation"
)

// Metrics implements Subject. The end state's names are those of the published protocol's results.
func (s *Openb) Metrics() []comparison.Metric {
	all := s.protocolMetrics()
	if s.options.WholeCluster {
		all = append(all, wholeMetrics...)
	}
	return guarded(all)
}

func (s *Openb) protocolMetrics() (all []comparison.Metric) {
	for _, name := range []string{allocation, "fragmentation", nodesUsed, "packing_density", "imbalance", power, costPerHour} {
		m := ofGPUTrace(name)
		m.At, m.Axis, m.JudgedAt, m.Chart = earlyPoints, arrivedAxis, &judgedEarly, true
		if name == allocation || name == "fragmentation" {
			m.At, m.JudgedAt = publishedPoints, &judgedAt
		}
		all = append(all, m)
	}
	find(all, costPerHour).Title += " at assumed prices"
	return append(all, listed("failed", "pods", "used_gpu_milli", "used_cpu_milli", "used_mem_bytes")...)
}

// Run implements Subject.
func (s *Openb) Run(ctx context.Context, c Cell) (comparison.Run, error) {
	i := slices.IndexFunc(s.options.Pods, func(pods string) bool { return scenarioName(pods) == c.Scenario })
	run := comparison.Run{Scheduler: c.Scheduler, Scenario: c.Scenario, Seed: c.Seed}
	if s.candidates[c.Scheduler] != nil {
		return s.runCandidate(ctx, s.traces[i], run)
	}
	if c.Scheduler == Bound {
		most := openb.UpperBound(s.traces[i], int64(c.Seed), int(judgedAt))
		run.Measures = []catalogue.Measure{{Metric: allocation, At: &judgedAt, Value: most}}
		return run, nil
	}
	if s.options.WholeCluster {
		return s.runWhole(ctx, s.traces[i], run)
	}
	r, err := openb.Run(s.traces[i], c.Scheduler, int64(c.Seed), openb.Ties(s.options.Ties))
	if err != nil {
		return comparison.Run{}, err
	}
	run.Decisions, run.Measures = r.Pods, measures(r)
	return run, nil
}

// measures are the curves and the end state.
func measures(r *openb.Result) []catalogue.Measure {
	var all []catalogue.Measure
	for _, curve := range []struct {
		metric string
		values *openb.Curve
	}{
		{allocation, &r.Allocated}, {"fragmentation", &r.Fragmented}, {"nodes_used", &r.Nodes}, {"packing_density", &r.Density},
		{"imbalance", &r.Imbalance}, {"power_kilowatts", &r.Kilowatts}, {"cost_dollars_per_hour", &r.DollarsPerHour},
	} {
		for percent, value := range curve.values {
			if at := float64(percent); !math.IsNaN(value) {
				all = append(all, catalogue.Measure{Metric: curve.metric, At: &at, Value: value})
			}
		}
	}
	for _, end := range []struct {
		metric string
		value  int64
	}{
		{"pods", int64(r.Pods)}, {"failed", int64(r.Failed)}, {"used_gpu_milli", r.UsedGPUMilli},
		{"used_cpu_milli", r.UsedCPUMilli}, {"used_mem_bytes", r.UsedMemoryBytes},
	} {
		all = append(all, catalogue.Measure{Metric: end.metric, Value: float64(end.value)})
	}
	return all
}
