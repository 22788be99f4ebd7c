package compare

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/cluster/scheduler/policies"
	"github.com/fauxkube/fauxkube/scenarios/compare/alone"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs/traces"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/generators"
	"github.com/fauxkube/fauxkube/workloads/gpu/arrivals"
	"github.com/fauxkube/fauxkube/workloads/gpu/openb"
	"github.com/fauxkube/fauxkube/workloads/gpu/synthetic"
)

// Offered loads cut stays to an hour, so that the cluster is as full as it will be after that time; what follows is
// measured for two more.
const (
	longestStay = time.Hour
	offeredFor  = 3 * time.Hour
)

// processes are the arrival processes of offered loads, by name. Bursts come three times as fast as the mean, for two
// minutes of eleven; the day has a weight for each of 24 hours, here compressed into the measured time.
var processes = map[string]func(mean time.Duration) generators.Process{
	"poisson": generators.Poisson,
	"bursty": func(mean time.Duration) generators.Process {
		return generators.Bursty(generators.Phase{Mean: mean * 9 / 5, For: 9 * time.Minute}, generators.Phase{Mean: mean / 3, For: 2 * time.Minute})
	},
	"diurnal": func(mean time.Duration) generators.Process {
		return generators.Diurnal(mean, offeredFor-longestStay, synthetic.HourWeights())
	},
}

// Processes are their names, the default first.
func Processes() []string { return []string{"poisson", "bursty", "diurnal"} }

// made is the row of Kinds for synthetic traces, and what compare does without arguments.
var made = Kind{
	Name: "synthetic",
	About: "GPU pods from a built-in synthetic trace with the statistics of openb. They arrive and leave, keep the GPUs at the " +
		"percentage of --load, and wait if they do not fit. This is the default.",
	Flags:   []string{"load", "process", "nodes", "window", "whole-cluster"},
	Default: Options{Schedulers: []string{"bestfit", "dotprod", "fgd", "firstfit", "gpupacking", "random"}, Loads: []string{"95"}, Nodes: 300},
	Seeds:   "1-10",
	Ties:    []string{string(openb.ByName), string(openb.AtRandom)},
	Known:   SchedulerNames,
	New: func(o Options) (Subject, error) {
		if o.Nodes < 1 || o.Nodes > synthetic.FullNodes {
			return nil, fmt.Errorf("--nodes %d: want a number from 1 to %d, the size of the cluster that the trace is fitted to", o.Nodes, synthetic.FullNodes)
		}
		if len(o.Scenarios) > 0 {
			return nil, fmt.Errorf("compare synthetic takes no scenarios, got %q", strings.Join(o.Scenarios, " "))
		}
		return newOpenbArrivals(o, []*openb.Trace{synthetic.Trace(o.Nodes)})
	},
}

// recordedAndOffered are the loads of real traces unless others are given.
var recordedAndOffered = []string{Recorded, "95"}

// newOpenbArrivals compares on traces of openb's kind, which have their own nodes and metrics.
func newOpenbArrivals(o Options, all []*openb.Trace) (Subject, error) {
	if o.hasRealScheduler() {
		return nil, errSharedGPUs
	}
	o.Schedulers = slices.Clone(o.Schedulers)
	for i, name := range o.Schedulers {
		if name = strings.ToLower(strings.TrimSpace(name)); slices.Contains(policies.Names(), name) {
			o.Schedulers[i] = name
		}
	}
	if o.Process = cmp.Or(o.Process, Processes()[0]); processes[o.Process] == nil {
		return nil, fmt.Errorf("--process %s: want one of %s", o.Process, strings.Join(Processes(), ", "))
	}
	var workloads []*workload
	for _, trace := range all {
		w, err := openbWorkload(trace)
		if err != nil {
			return nil, err
		}
		workloads = append(workloads, w)
	}
	return newArrivals(o, workloads...)
}

func openbWorkload(trace *openb.Trace) (w *workload, err error) {
	t := &jobs.Table{Name: scenarioName(trace.Name), Format: traces.OpenbFormat, Nodes: openbNodes(trace.Nodes), Assumptions: trace.Notes}
	w = &workload{table: t, inputs: hash(trace), openb: trace, typical: openb.Typical(trace.Pods)}
	if foreign.RegisteredControlPlane().Any() {
		w.inputs += inputsHash(nil, nil)
	}
	if w.pods, err = trace.Jobs(); err != nil {
		return nil, err
	}
	for i := range w.pods {
		t.Jobs = append(t.Jobs, openbJob(&w.pods[i]))
	}
	slices.SortStableFunc(t.Jobs, func(a, b jobs.Job) int { return cmp.Or(cmp.Compare(a.Submit, b.Submit), cmp.Compare(a.Name, b.Name)) })
	for i := range slices.Backward(t.Jobs) {
		t.Jobs[i].Submit -= t.Jobs[0].Submit
	}
	return w, nil
}

func openbJob(j *arrivals.Job) jobs.Job {
	p := &j.Pod
	return jobs.Job{Name: p.Name, Submit: j.Arrives, Duration: j.Stays, Members: 1, Each: jobs.Resources{
		MilliCPU: p.CPUMilli, MemoryBytes: p.MemoryBytes, GPUs: int32(p.GPUs), GPUMilli: int32(p.GPUMilli), GPUModels: p.Models,
	}}
}

func openbNodes(of []policies.Node) (nodes []*corev1.Node) {
	for i := range of {
		n := &of[i]
		nodes = append(nodes, traces.Node(n.Name, jobs.Resources{MilliCPU: n.CPULeft, MemoryBytes: n.MemoryLeft, GPUs: int32(len(n.GPULeft)), GPUModels: n.Model}))
	}
	return nodes
}

// renamedNodes gives nodes a random order by name, because names break ties.
func renamedNodes(of []policies.Node, draws *sim.Stream) []*corev1.Node {
	nodes := make([]policies.Node, len(of))
	for i, position := range draws.Permutation(purposeOrder, len(of)) {
		nodes[position] = of[i]
		nodes[position].Name = fmt.Sprintf("%05d-%s", position, of[i].Name)
	}
	return openbNodes(nodes)
}

// offered reports whether pods are drawn from the trace, and come by an arrival process.
func (t *timeline) offered() bool { return t.openb != nil && t.load > 0 }

func (t *timeline) source(o *Options) (arrivals.Source, error) {
	return arrivals.Offered(t.pods, t.openb.Nodes, t.load, longestStay, processes[o.Process])
}

func (t *timeline) describeOffered(o *Options) error {
	if o.Window > 0 {
		return fmt.Errorf("--window is for recorded times, such as --load x1: at --load %g, each seed draws pods from the whole trace", t.load)
	}
	t.about = fmt.Sprintf("%s, %s arrivals ask for %g %% of the GPUs, stay up to %g h; measured for %g h once the cluster has filled",
		t.size(), o.Process, t.load, longestStay.Hours(), (offeredFor - longestStay).Hours())
	_, err := t.source(o)
	return err
}

func (t *timeline) drawOffered(s *sim.Simulation, o *Options) (all []jobs.Job, err error) {
	source, err := t.source(o)
	for draws := s.Stream("arrivals"); err == nil; {
		j, _ := source.Next(draws, s.Now().Duration())
		if j.Arrives > offeredFor {
			break
		}
		all, err = append(all, openbJob(&j)), s.Run(sim.Time(j.Arrives))
	}
	return all, err
}

func (t *timeline) warmUp() time.Duration {
	if t.offered() {
		return longestStay
	}
	return 0
}

// gauges returns the time over which allocation and the like are averaged, or nil if they are not measured. It is the same for all
// candidates. Faster times end with the last arrival, since what stayed for months would outlast all the rest.
func (t *timeline) gauges(all []jobs.Job) *alone.Window {
	if t.openb == nil {
		return nil
	}
	w := &alone.Window{WarmUp: t.warmUp(), Typical: t.typical}
	if t.offered() {
		w.Until = offeredFor
	} else if t.speed > 1 {
		w.Until = max(all[len(all)-1].Submit, time.Second)
	}
	return w
}

const purposeOrder sim.Purpose = 0
