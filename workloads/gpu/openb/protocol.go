package openb

import (
	"math/rand"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/scheduler/policies"
	"github.com/fauxkube/fauxkube/workloads/gpu/gauges"
)

// Ties is the rule for selecting one of several nodes with equal scores.
type Ties string

// Values of Ties.
const (
	// ByName selects the first node by name. The names are random for each seed. This is the published rule.
	ByName Ties = "name"
	// AtRandom selects a random node, like kube-scheduler.
	AtRandom Ties = "random"
)

// Scene is the input for a seed: the pods in order of arrival, and the named nodes.
type Scene struct {
	// Pods contains the pods in order of arrival.
	Pods []policies.Pod
	// Nodes contains the empty nodes sorted by name.
	Nodes []*policies.Node
	// Workload is the target workload of FGD.
	Workload *policies.Workload
}

// Draw returns the scene for a seed, and the random numbers for policies, which continue the same sequence.
func Draw(t *Trace, seed int64) (*Scene, policies.Draw) {
	r := rand.New(rand.NewSource(seed))
	pods := inOrder(t, r)
	return &Scene{pods, namedNodes(t, r), policies.NewWorkload(Typical(t.Pods))}, r.Intn
}

// Placement is the placement of a pod.
type Placement struct {
	Pod *policies.Pod
	// Node is empty if the pod did not fit on any node.
	Node string
	GPUs []int
}

// Run places the trace's pods with a policy. It returns an error if the policy is unknown.
func Run(t *Trace, policy string, seed int64, ties Ties) (*Result, error) {
	return Follow(t, policy, seed, ties, func(Placement) {})
}

// Follow is like Run, and calls placed for each pod.
func Follow(t *Trace, policy string, seed int64, ties Ties, placed func(Placement)) (*Result, error) {
	scene, draw := Draw(t, seed)
	p, err := policies.New(policy, policies.Env{Workload: scene.Workload, Draw: draw})
	if err != nil {
		return nil, err
	}
	var tie policies.Draw
	if ties == AtRandom {
		tie = rand.New(rand.NewSource(^seed)).Intn // Use separate random numbers, so that the others do not change.
	}
	run, chooser := newRun(t, scene), policies.NewChooser(p, scene.Nodes, tie)
	for i := range scene.Pods {
		pod := &scene.Pods[i]
		node, gpus := chooser.Place(pod)
		if node < 0 {
			placed(Placement{Pod: pod})
		} else {
			placed(Placement{pod, scene.Nodes[node].Name, gpus})
		}
		run.count(pod, node)
	}
	return run.result(), nil
}

// Replay returns the result for placements that were made elsewhere. They must be in order of arrival.
func Replay(t *Trace, seed int64, placements []Placement) *Result {
	scene, _ := Draw(t, seed)
	run := newRun(t, scene)
	for _, p := range placements {
		i := slices.IndexFunc(scene.Nodes, func(n *policies.Node) bool { return n.Name == p.Node })
		if i >= 0 {
			scene.Nodes[i].Place(p.Pod, p.GPUs)
		}
		run.count(p.Pod, i)
	}
	return run.result()
}

func newRun(t *Trace, scene *Scene) *run {
	return &run{gauges: gauges.New(scene.Nodes, scene.Workload), tally: tally{capacity: t.GPUCapacity()}}
}

// run collects the measurements of a run.
type run struct {
	gauges       *gauges.Gauges
	arrived      int64
	pods, failed int
	tally        tally
}

// count updates the measurements after a pod was placed. node is -1 if it did not fit.
func (r *run) count(p *policies.Pod, node int) {
	r.pods++
	r.arrived += p.TotalGPUMilli()
	if node < 0 {
		r.failed++
	} else {
		r.gauges.Placed(node)
	}
	r.tally.add(r.arrived, read(r.gauges))
}

func (r *run) result() *Result {
	result := r.tally.curves()
	result.EndState = EndState{
		Pods: r.pods, Failed: r.failed, UsedGPUMilli: r.gauges.Meter.Used.GPU, UsedCPUMilli: r.gauges.Meter.Used.CPU,
		UsedMemoryBytes: r.gauges.Meter.Used.Memory, UsedNodes: int(r.gauges.Meter.NodesInUse),
	}
	return result
}
