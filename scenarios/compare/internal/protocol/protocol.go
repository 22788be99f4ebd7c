// Package protocol runs the published protocol of package openb against the simulated scheduler, without the rest of a cluster.
//
// One pod arrives in each second. If it has no node when the next one arrives, it has failed and is deleted. No pod that has a node leaves.
package protocol

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/policies"
	"github.com/fauxkube/fauxkube/cluster/scheduler/queue"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs/traces"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/gpu/openb"
)

// interval is the time between two arrivals.
const interval = time.Second

// Config configures a run.
type Config struct {
	Trace *openb.Trace
	Seed  uint64
	// Scheduler gets what the trace needs: a plugin that assigns single GPUs, and the typical pods for FGD.
	Scheduler *config.Configuration
	// Started gets the simulation before the scheduler starts.
	Started func(*sim.Simulation)
}

// Run returns the placements in order of arrival. It leaves it to Measure to check them.
func Run(ctx context.Context, c Config) ([]openb.Placement, error) {
	scene, _ := openb.Draw(c.Trace, int64(c.Seed))
	settings, err := schedulerConfig(c.Scheduler, scene)
	if err != nil {
		return nil, err
	}
	r := &run{simulation: sim.New(sim.Config{Seed: c.Seed, NoWatchdog: true}), pods: scene.Pods}
	defer r.simulation.Close()
	c.Started(r.simulation)
	r.scheduler, err = scheduler.StartAlone(r.simulation, settings, nodesOf(scene), r)
	if err != nil {
		return nil, err
	}
	r.simulation.After(interval, r.next)
	r.simulation.StopWhen(func() bool { return ctx.Err() != nil })
	end := time.Duration(len(r.pods)+1) * interval
	err = r.simulation.Run(sim.Time(end))
	return r.placements, cmp.Or(err, ctx.Err())
}

func schedulerConfig(given *config.Configuration, scene *openb.Scene) (s scheduler.Config, err error) {
	base, err := config.Default(config.Options{Workload: scene.Workload.Typical()})
	if err != nil {
		return s, err
	}
	merged, err := given.Over(config.Base{Configuration: base, SharedGPUs: true})
	if err != nil {
		return s, err
	}
	merged.Apply(&s)
	return s, nil
}

func nodesOf(scene *openb.Scene) (nodes []*corev1.Node) {
	for _, n := range scene.Nodes {
		size := jobs.Resources{MilliCPU: n.CPULeft, MemoryBytes: n.MemoryLeft, GPUs: int32(len(n.GPULeft)), GPUModels: n.Model}
		nodes = append(nodes, traces.Node(n.Name, size))
	}
	return nodes
}

// run implements scheduler.Owner.
type run struct {
	simulation *sim.Simulation
	scheduler  *scheduler.Alone
	pods       []policies.Pod
	// placements has an entry for each pod that has arrived. waiting is the last of these pods, until it has a node.
	placements []openb.Placement
	waiting    *corev1.Pod
}

// next deletes the pod that still waits, and creates the next one.
func (r *run) next() {
	if r.waiting != nil {
		r.scheduler.Remove([]*corev1.Pod{r.waiting})
	}
	index := len(r.placements)
	if index == len(r.pods) {
		return
	}
	r.placements = append(r.placements, openb.Placement{Pod: &r.pods[index]})
	r.waiting = r.object(index)
	r.scheduler.Add(nil, []*corev1.Pod{r.waiting})
	r.simulation.After(interval, r.next)
}

// object returns the pod of a job that arrives now. Its restart policy, and the lack of an estimate, tell queues that it never ends.
func (r *run) object(index int) *corev1.Pod {
	p, now := &r.pods[index], r.simulation.Now().Duration()
	t := jobs.PodTemplate(index, &jobs.Job{Name: p.Name, Submit: now - interval, Each: jobs.Resources{
		MilliCPU: p.CPUMilli, MemoryBytes: p.MemoryBytes, GPUs: int32(p.GPUs), GPUMilli: int32(p.GPUMilli), GPUModels: p.Models,
	}})
	t.Namespace, t.Name, t.UID = metav1.NamespaceDefault, jobs.ID(index), types.UID(jobs.ID(index))
	t.CreationTimestamp = api.Time(r.simulation.Start().Add(now))
	t.Spec.SchedulerName, t.Spec.Priority, t.Spec.RestartPolicy = scheduler.DefaultName, new(int32), corev1.RestartPolicyAlways
	return &corev1.Pod{ObjectMeta: t.ObjectMeta, Spec: t.Spec, Status: corev1.PodStatus{Phase: corev1.PodPending}}
}

// Bound records the placement of the waiting pod. All other pods have a node or have been deleted.
func (r *run) Bound(pod *corev1.Pod) {
	last := &r.placements[len(r.placements)-1]
	gpus, err := gpu.Indexes(pod)
	if err != nil {
		r.simulation.Stop(blame("impossible placement of pod %s: %w", last.Pod.Name, err))
	}
	last.Node, last.GPUs, r.waiting = pod.Spec.NodeName, gpus, nil
}

// Evicted ends the run if the pod had a node.
func (r *run) Evicted(pod *corev1.Pod) {
	if pod.Spec.NodeName != "" {
		r.simulation.Stop(blame("the scheduler removed a pod from node %s, but no pod leaves in the protocol", pod.Spec.NodeName))
	}
}

// Idle does nothing, because only the clock brings new pods.
func (*run) Idle() {}

// DemandOf returns nil, because only one pod waits at a time.
func (*run) DemandOf(*corev1.Pod) queue.Demand { return nil }

// blame returns an error that fails the scheduler, and not the comparison.
func blame(format string, args ...any) error {
	return &framework.PluginError{Err: fmt.Errorf(format, args...)}
}

// Measure returns the result of a scheduler's placements, or a *framework.PluginError if one is impossible. A pod that was bound without
// GPUs gets those that a kubelet would choose.
func Measure(t *openb.Trace, seed uint64, placements []openb.Placement) (*openb.Result, error) {
	scene, _ := openb.Draw(t, int64(seed))
	nodes := map[string]*policies.Node{}
	for _, n := range scene.Nodes {
		nodes[n.Name] = n
	}
	for i := range placements {
		p := &placements[i]
		if p.Node == "" {
			continue
		}
		n := nodes[p.Node]
		if n != nil && p.GPUs == nil {
			p.GPUs = gpu.Choose(n.GPULeft, gpu.Request{GPUs: p.Pod.GPUs, Milli: p.Pod.GPUMilli})
		}
		if n == nil || !hasRoom(n, p) {
			return nil, blame("impossible placement: the scheduler placed pod %s on node %q, which has no room for it", p.Pod.Name, p.Node)
		}
		n.Place(p.Pod, p.GPUs)
	}
	return openb.Replay(t, int64(seed), placements), nil
}

func hasRoom(n *policies.Node, p *openb.Placement) bool {
	isFull := func(g int) bool { return g >= len(n.GPULeft) || n.GPULeft[g] < p.Pod.GPUMilli }
	return n.Fits(p.Pod) && len(p.GPUs) == p.Pod.GPUs && !slices.ContainsFunc(p.GPUs, isFull)
}
