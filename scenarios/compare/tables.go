package compare

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"hash/fnv"
	"path/filepath"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/cluster/scheduler/policies"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs/traces"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
	"github.com/fauxkube/fauxkube/workloads/gpu/arrivals"
	"github.com/fauxkube/fauxkube/workloads/gpu/openb"
)

// Tables is the kind of comparison in which Options.Trace is a file with a table of jobs.
var Tables = Kind{
	About: "a table of jobs: SWF, the output of Slurm's sacct, or CSV. The nodes are those of --cluster, or else the trace's own. Only the " +
		"scheduler is simulated, unless --whole-cluster is given. Each run lasts until the work is done. See fauxkube help jobs.",
	Flags: []string{
		"trace", "columns", "window", "load", "vary", "node-mtbf", "node-repair", "whole-cluster", "cluster", "set", "kubernetes-version",
	},
	Default: Options{Schedulers: []string{"default", "fcfs", "easy", "sjf"}, Loads: []string{""}},
	Seeds:   "1-10",
	Ties:    []string{"upstream", "random", "name"},
	Known:   SchedulerNames,
	New:     newTable,
}

// workload is a table of jobs with the nodes on which they run.
type workload struct {
	table *jobs.Table
	// inputs is a hash of what was read.
	inputs string
	// given is the workload on the nodes that the user gave, if this one has another number of them.
	given *workload
	// read reads the table again for other nodes, because their sizes decide how wide jobs are split.
	read    func(nodes []*corev1.Node) (*jobs.Table, error)
	columns columns
	// cluster has the user's nodes and settings, and scheduler is its scheduler. Both may be nil.
	cluster   *scenarios.Scenario
	scheduler *config.Configuration
	costTable string
	gpuDriver string
	// autoscaled is true if an autoscaler may add nodes to the cluster.
	autoscaled bool
	// typical is the workload by which fragmentation is measured.
	typical []policies.TypicalPod
	// openb and its pods are nil unless the comparison is one of openb or synthetic.
	openb *openb.Trace
	pods  []arrivals.Job
}

const smallestCluster = `give --cluster a file such as

  cluster:
    nodePools:
    - {name: gpu, count: 4, capacity: {cpu: 96, memory: 768Gi, nvidia.com/gpu: 8}}`

func newTable(o Options) (_ Subject, err error) {
	if err := cmp.Or(checkTableSettings(&o), o.checkFailures()); err != nil {
		return nil, err
	}
	w, reading := &workload{}, traces.Options{}
	if reading.Columns, err = readMapping(o.Columns); err != nil {
		return nil, err
	}
	if o.Cluster != nil || len(o.Settings) > 0 || o.WholeCluster {
		if err := w.useCluster(&o); err != nil {
			return nil, err
		}
	}
	var assumed []string
	if o.Cluster != nil {
		if reading.Nodes, assumed, err = w.clusterNodes(); err != nil {
			return nil, err
		}
		if err := jobs.CheckNodes(reading.Nodes); err != nil {
			return nil, jobs.InNodeFile(o.Cluster, err)
		}
	}
	w.read = func(nodes []*corev1.Node) (*jobs.Table, error) {
		table, err := traces.ReadFile(o.Trace, traces.Options{Columns: reading.Columns, Nodes: nodes})
		if err == nil && !o.WholeCluster {
			table.Assumptions = append(table.Assumptions, assumed...)
		}
		return table, err
	}
	if w.table, err = w.read(reading.Nodes); err != nil {
		return nil, err
	}
	if err := w.findNodes(o.Trace, reading.Nodes); err != nil {
		return nil, err
	}
	if err := jobs.CheckGPUs(w.table.Jobs, w.table.Nodes, w.gpuDriver); err != nil {
		return nil, fmt.Errorf("%s: %w", o.Trace, err)
	}
	if err := jobs.CheckLabel(w.table.Jobs, w.table.Nodes); err != nil {
		return nil, fmt.Errorf("%s: %w", o.Trace, err)
	}
	if !o.WholeCluster && !o.anySize && len(o.Vary) == 0 && !slices.Contains(jobs.NeverFit(w.table.Jobs, w.table.Nodes), false) {
		return nil, fmt.Errorf("%s: no job fits the cluster (%s): %s; check the units of the columns, and the nodes' capacity", o.Trace, w.size(), asks(&w.table.Jobs[0]))
	}
	w.inputs += tableHash(w.table)
	w.columns = columnsOf(w.table)
	return newArrivals(o, w)
}

// checkTableSettings refuses the values of --set that would have no effect.
func checkTableSettings(o *Options) error {
	for _, text := range o.Settings {
		begins := func(prefixes ...string) bool {
			return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(text, p) })
		}
		ofNodes := begins("nodes=", "spec.cluster.nodePools", "pool.")
		ofDecisions := begins("scheduler.") && !begins("scheduler.kube-api-", "scheduler.leader-elect")
		if ofNodes && o.Cluster == nil {
			return fmt.Errorf("--set %s cannot change a trace's own nodes: %s", text, smallestCluster)
		}
		if !ofNodes && !ofDecisions && !o.WholeCluster {
			return fmt.Errorf("--set %s has no effect while only the scheduler is simulated: add --whole-cluster", text)
		}
	}
	return nil
}

func readMapping(name string) (*traces.Mapping, error) {
	if m := traces.Shipped(name); m != nil || name == "" {
		return m, nil
	}
	data, err := format.ReadFile(name)
	if err != nil {
		return nil, fmt.Errorf("--columns %w; want a file, or one of %s", err, strings.Join(traces.ShippedNames(), ", "))
	}
	return traces.ParseMapping(name, data)
}

func (w *workload) useCluster(o *Options) error {
	w.cluster = scenarioOfTable(&jobs.Table{}, o.Cluster, jobs.Failures{})
	w.cluster.Spec.Steps = nil
	for _, text := range o.Settings {
		if err := compose.Set(w.cluster, ofDescribedPool(w.cluster, text)); err != nil {
			return err
		}
	}
	files := map[string][]byte{}
	s, err := planning.SchedulingOf(planning.Remember(w.cluster, files))
	if err != nil {
		return err
	}
	w.scheduler, w.inputs = s.Scheduler, inputsHash(slices.Concat(w.cluster.Source, format.Encode(w.cluster)), files)
	w.gpuDriver = s.GPUDriver
	if o.defaultTies {
		o.Ties = cmp.Or(w.cluster.Spec.Cluster.Scheduler.Ties, o.Ties)
	}
	if o.WholeCluster {
		w.costTable = s.CostTable.String()
	}
	return nil
}

func (w *workload) findNodes(file string, given []*corev1.Node) error {
	switch t := w.table; {
	case len(given) > 0:
		t.Nodes = given
	case t.Format == traces.OpenbFormat:
		nodes, err := openb.LoadNodes(filepath.Dir(file))
		if err != nil {
			return fmt.Errorf("the nodes of %s: %w; for other nodes, %s", file, err, smallestCluster)
		}
		t.Nodes = openbNodes(nodes)
	case len(t.Nodes) == 0:
		return fmt.Errorf("%s does not say which nodes there are: %s", file, smallestCluster)
	}
	return nil
}

func tableHash(t *jobs.Table) string {
	h := fnv.New64a()
	for _, n := range t.Nodes {
		fmt.Fprintln(h, n.Name, n.Labels, traces.SizeOf(n))
	}
	var row []byte
	for i := range t.Jobs {
		j := &t.Jobs[i]
		row = row[:0]
		for _, n := range []int64{
			int64(j.Submit), int64(j.Duration), int64(j.Estimate), int64(j.Members), int64(j.Priority),
			j.Each.MilliCPU, j.Each.MemoryBytes, int64(j.Each.GPUs), int64(j.Each.GPUMilli),
		} {
			row = binary.AppendVarint(row, n)
		}
		for _, text := range []string{j.Name, j.Queue, j.Each.GPUModels} {
			row = append(append(row, text...), 0)
		}
		if j.Recovery != (jobs.Recovery{}) || j.Slowdown != (jobs.Slowdown{}) {
			row = fmt.Append(row, j.Recovery, j.Slowdown)
		}
		_, _ = h.Write(row) // Never fails.
	}
	return fmt.Sprintf("%016x", h.Sum64())
}

// capacity returns the sum of the nodes' resources.
func (w *workload) capacity() (sum jobs.Resources) {
	for _, n := range w.table.Nodes {
		s := traces.SizeOf(n)
		sum.MilliCPU, sum.MemoryBytes, sum.GPUs = sum.MilliCPU+s.MilliCPU, sum.MemoryBytes+s.MemoryBytes, sum.GPUs+s.GPUs
	}
	return sum
}

func (w *workload) size() string {
	c, nodes := w.capacity(), units.Count(len(w.table.Nodes), "node")
	if c.GPUs == 0 {
		return nodes + ", " + units.Count(int(c.MilliCPU/1000), "core")
	}
	return nodes + ", " + units.Count(int(c.GPUs), "GPU")
}

// recordedLoad is loadOnNodes for the nodes that the user gave, so that jobs come equally fast at all sizes of a cluster.
func (w *workload) recordedLoad() float64 { return cmp.Or(w.given, w).loadOnNodes() }

// loadOnNodes returns the percentage of the scarcest resource that the jobs ask for between the first submission and the last.
func (w *workload) loadOnNodes() float64 {
	var cpu, memory, gpus float64
	all, c := w.table.Jobs, w.capacity()
	for i, never := range jobs.NeverFit(all, w.table.Nodes) {
		if j := &all[i]; !never {
			held := float64(j.Members) * j.Duration.Seconds()
			cpu += held * float64(j.Each.MilliCPU) / float64(max(c.MilliCPU, 1))
			memory += held * float64(j.Each.MemoryBytes) / float64(max(c.MemoryBytes, 1))
			gpus += held * float64(j.Each.GPUs) * float64(j.Each.GPUMilli) / gpu.Whole / float64(max(c.GPUs, 1))
		}
	}
	return 100 * max(cpu, memory, gpus) / all[len(all)-1].Submit.Seconds()
}

func asks(j *jobs.Job) string {
	return strings.TrimSpace(fmt.Sprintf("job %q asks for %s with cpus %g, memory %.4g GiB, gpus %g %s",
		j.Name, units.Count(int(j.Members), "member"),
		float64(j.Each.MilliCPU)/1000, float64(j.Each.MemoryBytes)/(1<<30), float64(j.Each.Amounts().GPU)/gpu.Whole, j.Each.GPUModels))
}
