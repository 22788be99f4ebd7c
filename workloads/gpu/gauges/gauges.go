package gauges

import (
	"math"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/cluster/scheduler/policies"
	"github.com/fauxkube/fauxkube/workloads/meter"
	"github.com/fauxkube/fauxkube/workloads/prices"
)

// Gauges measures a set of nodes.
type Gauges struct {
	// Meter has the allocation, the nodes in use, their density and their cost.
	Meter meter.Meter

	nodes    []node
	workload *policies.Workload
	sum      share
	gpuNodes int64
}

type node struct {
	meter.Node
	free *policies.Node
	// gpu is the rate of a single GPU.
	gpu   prices.Rate
	share share
}

// share is a node's contribution to the sums that the meter lacks.
type share struct {
	// level is the utilisation of a node's GPUs in millionths, and square its square.
	level, square int64
	milliwatts    int64
	fragmented    float64
}

const socketMilli = prices.SocketThreads * 1000

// full is the level of a node whose GPUs are completely used.
const full = 1_000_000

// New returns the gauges for a set of empty nodes.
func New(nodes []*policies.Node, workload *policies.Workload) *Gauges {
	g := &Gauges{nodes: make([]node, len(nodes)), workload: workload}
	for i, free := range nodes {
		n := &g.nodes[i]
		n.free, n.gpu, n.Capacity = free, prices.GPU(free.Model), amountsLeft(free)
		n.Rate = n.Capacity.Rate(free.Model)
		if n.Capacity.GPU > 0 {
			g.gpuNodes++
		}
		g.Meter.Count(&n.Node, 1)
		g.changed(n, 0)
	}
	return g
}

func amountsLeft(n *policies.Node) meter.Amounts {
	return meter.Amounts{CPU: n.CPULeft, Memory: n.MemoryLeft, GPU: n.TotalGPULeft()}
}

// Placed must be called after a pod was placed on a node.
func (g *Gauges) Placed(i int) { g.changed(&g.nodes[i], 1) }

// Removed must be called after a pod was removed from a node.
func (g *Gauges) Removed(i int) { g.changed(&g.nodes[i], -1) }

func (g *Gauges) changed(n *node, morePods int64) {
	g.Meter.Count(&n.Node, -1)
	n.Pods, n.Used = n.Pods+morePods, n.Capacity
	n.Used.Add(amountsLeft(n.free), -1)
	g.Meter.Count(&n.Node, 1)

	level := full * n.Used.GPU / max(n.Capacity.GPU, 1)
	now := share{level: level, square: level * level, milliwatts: n.milliwatts(), fragmented: g.workload.Fragmentation(n.free)}
	g.sum.level += now.level - n.share.level
	g.sum.square += now.square - n.share.square
	g.sum.milliwatts += now.milliwatts - n.share.milliwatts
	g.sum.fragmented += now.fragmented - n.share.fragmented
	n.share = now
}

// milliwatts returns the node's power in the model of Lettich et al.
func (n *node) milliwatts() int64 {
	if n.Pods == 0 {
		return 0
	}
	sockets := (n.Capacity.CPU + socketMilli - 1) / socketMilli
	busy := (n.Used.CPU + socketMilli - 1) / socketMilli
	sum := busy*prices.Socket.MaxMilliwatts + (sockets-busy)*prices.Socket.IdleMilliwatts
	for _, left := range n.free.GPULeft {
		if left < gpu.Whole {
			sum += n.gpu.MaxMilliwatts
		} else {
			sum += n.gpu.IdleMilliwatts
		}
	}
	return sum
}

// Fragmented returns the expected amount of free GPU capacity that a pod of the target workload cannot use, in
// thousandths.
func (g *Gauges) Fragmented() float64 { return g.sum.fragmented }

// Imbalance returns the standard deviation of the nodes' GPU utilisation in percentage points.
func (g *Gauges) Imbalance() float64 {
	if g.gpuNodes == 0 {
		return 0
	}
	n := float64(g.gpuNodes)
	mean := float64(g.sum.level) / n
	variance := float64(g.sum.square)/n - float64(mean*mean)
	return math.Sqrt(max(0, variance)) * 100 / full
}

// Kilowatts returns the power of the nodes in use in the model of Lettich et al.
func (g *Gauges) Kilowatts() float64 { return float64(g.sum.milliwatts) / 1e6 }
